package org.quorate;

import java.time.Instant;

/**
 * The result of updating the certificates of a node.
 *
 * @param isNewAuthority whether the cluster's certificate authority was replaced
 * @param isNewCertificate whether the node's certificate was replaced
 * @param expires when the node's certificate expires
 * @param fingerprint SHA-256 of the node's certificate
 */
public record CertificateReport(
        boolean isNewAuthority, boolean isNewCertificate, Instant expires, String fingerprint) {}

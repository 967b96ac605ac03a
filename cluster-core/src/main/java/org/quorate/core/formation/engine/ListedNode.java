package org.quorate.core.formation.engine;

import org.quorate.NodeId;

/** A node of the configuration. {@code key} is the fingerprint of its public key, or empty if that is not known. */
public record ListedNode(NodeId id, String name, String key) {}

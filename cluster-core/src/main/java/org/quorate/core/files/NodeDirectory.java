package org.quorate.core.files;

import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.cert.X509Certificate;
import java.time.Clock;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.quorate.ClusterConfig;
import org.quorate.ClusterException;
import org.quorate.ClusterException.Code;
import org.quorate.JoinInfo;
import org.quorate.NodeConfig;
import org.quorate.NodeId;
import org.quorate.core.config.ConfSection;
import org.quorate.core.config.ConfSection.ConfKey;
import org.quorate.core.config.CorosyncConf;
import org.quorate.core.config.LocalHost;
import org.quorate.core.pki.CommonName;
import org.quorate.core.pki.Fingerprint;
import org.quorate.core.pki.Identity;
import org.quorate.core.pki.Pem;

/**
 * Reads and checks the directory of a node: {@code corosync.conf}, {@code authkey}, {@code node.pem}, {@code node.key},
 * {@code ca/}. Changes nothing. Every method blocks. Thread-safe.
 */
public final class NodeDirectory {
    /** Keys of the totem section that are secret, or useless on other hosts. */
    private static final Set<String> NOT_SHARED = Set.of("key", "keyfile");

    /** Digests of the last certificates and keys that matched. A start checks them twice, and signatures are slow. */
    private static volatile String lastMatching = "";

    private final Path directory;

    private NodeDirectory(Path directory) {
        this.directory = directory;
    }

    /** Returns the directory at {@code path}, which need not exist. */
    public static NodeDirectory at(Path path) {
        return new NodeDirectory(path.toAbsolutePath());
    }

    /** Returns the path of the configuration. */
    public Path confFile() {
        return directory.resolve(NodeFiles.CONF);
    }

    /** Returns whether the directory contains a node of a cluster, that is, a configuration. */
    public boolean isInCluster() {
        return NodeFiles.isThere(directory, NodeFiles.CONF);
    }

    /** Returns whether the node has a certificate, which identifies it. */
    public boolean hasCertificate() {
        return NodeFiles.isThere(directory, NodeFiles.NODE_CERTIFICATE);
    }

    /** Returns whether the creation of a cluster was interrupted here. */
    public boolean isHalfWritten() {
        return !isInCluster() && NodeFiles.isThere(directory, NodeFiles.PENDING);
    }

    /**
     * Checks that everything a node needs exists, is valid, and is closed to other users, and returns the
     * configuration.
     *
     * @throws ClusterException with {@link Code#NOT_IN_CLUSTER} if there is no cluster here; with
     * {@link Code#DATA_DIR_UNUSABLE}, {@link Code#KEY_UNUSABLE} or {@link Code#CONFIGURATION_INVALID} and the
     * remedy for other problems
     */
    public CorosyncConf readWhole() {
        Ownership.checkDirectory(directory);
        checkInCluster();
        for (String each : NodeFiles.SECRETS) Ownership.checkSecret(directory.resolve(each));
        CorosyncConf conf = ConfFile.read(confFile());
        conf.toClusterConfig();
        Arrays.fill(ConfFile.key(conf), (byte) 0);
        checkIdentity();
        return conf;
    }

    /** Returns whether a join is in progress here or was interrupted. */
    public boolean isJoinPending() {
        return NodeFiles.isThere(directory, NodeFiles.JOIN_PENDING);
    }

    void checkInCluster() {
        if (isJoinPending())
            throw unusable("contains an unfinished join; start the node or join again, which undoes it");
        if (isHalfWritten())
            throw unusable(
                    "is incomplete, because the creation of a cluster was interrupted; create the cluster again or"
                            + " remove the directory");
        if (!isInCluster())
            throw new ClusterException(
                    Code.NOT_IN_CLUSTER,
                    "the data directory " + directory + " contains no cluster (no " + NodeFiles.CONF
                            + "); create one with createIfAbsent or 'quorate create', or join one with joinIfAbsent or"
                            + " 'quorate add'");
    }

    /** Checks the certificates. A directory that was set up by hand may have none. */
    private void checkIdentity() {
        List<String> all = List.of(NodeFiles.NODE_CERTIFICATE, NodeFiles.NODE_KEY, NodeFiles.CA_CERTIFICATE);
        List<String> missing =
                all.stream().filter(name -> !NodeFiles.isThere(directory, name)).toList();
        if (missing.size() == all.size()) return;
        if (!missing.isEmpty())
            throw unusable("lacks " + String.join(" and ", missing) + remedy(missing.get(missing.size() - 1)));
        X509Certificate authority = certificate(NodeFiles.CA_CERTIFICATE);
        X509Certificate own = certificate(NodeFiles.NODE_CERTIFICATE);
        String present = Fingerprint.of(authority)
                + Fingerprint.of(own)
                + digest(key(NodeFiles.NODE_KEY))
                + authorityKey().map(NodeDirectory::digest).orElse("");
        if (present.equals(lastMatching)) return;
        if (!belong(own.getPublicKey(), key(NodeFiles.NODE_KEY)))
            throw unusable("has a " + NodeFiles.NODE_CERTIFICATE + " that does not match the key " + NodeFiles.NODE_KEY
                    + remedy(NodeFiles.NODE_CERTIFICATE));
        if (!isSignedBy(own, authority))
            throw unusable("has a " + NodeFiles.NODE_CERTIFICATE + " that was not signed by " + NodeFiles.CA_CERTIFICATE
                    + remedy(NodeFiles.NODE_CERTIFICATE));
        if (NodeFiles.isThere(directory, NodeFiles.CA_KEY)) {
            if (!belong(authority.getPublicKey(), key(NodeFiles.CA_KEY)))
                throw unusable("has a " + NodeFiles.CA_CERTIFICATE + " that does not match the key " + NodeFiles.CA_KEY
                        + remedy(NodeFiles.CA_CERTIFICATE));
        }
        lastMatching = present;
    }

    private static String digest(PrivateKey key) {
        byte[] encoded = key.getEncoded();
        try {
            return Digests.of(encoded);
        } finally {
            Arrays.fill(encoded, (byte) 0);
        }
    }

    /**
     * Returns this node's ID: the node that the certificate names, or without a certificate, the node with an address
     * of {@code host}.
     *
     * @throws ClusterException with {@link Code#NODE_NOT_LISTED} if the configuration does not list this node
     */
    public NodeId self(CorosyncConf conf, LocalHost host) {
        String name = hasCertificate() ? CommonName.of(certificate(NodeFiles.NODE_CERTIFICATE)) : "";
        if (name.isEmpty()) return conf.localNode(host);
        ClusterConfig config = conf.toClusterConfig();
        return config.nodes().stream()
                .filter(node -> node.name().equals(name))
                .map(NodeConfig::id)
                .findFirst()
                .orElseThrow(() -> new ClusterException(
                        Code.NODE_NOT_LISTED,
                        confFile() + ": the certificate in the directory belongs to " + name
                                + ", but the configuration lists "
                                + config.nodes().stream()
                                        .map(NodeConfig::displayName)
                                        .collect(Collectors.joining(", "))
                                + "; add the node to the configuration"));
    }

    /** Returns problems that do not prevent the node from running. */
    public List<String> warnings(Clock clock) {
        if (!hasCertificate()) return List.of();
        Instant end = certificate(NodeFiles.NODE_CERTIFICATE).getNotAfter().toInstant();
        if (end.isAfter(clock.instant().plus(Identity.LAST_DAYS))) return List.of();
        return List.of(directory.resolve(NodeFiles.NODE_CERTIFICATE) + ": this certificate expires on " + end
                + "; renew it with renewCertificate or 'quorate updatecerts'");
    }

    /**
     * Returns the information that another host needs to join through this node.
     *
     * @throws ClusterException if the node is incomplete or has no certificate
     */
    public JoinInfo joinInfo(LocalHost host) {
        CorosyncConf conf = readWhole();
        if (!hasCertificate())
            throw unusable(
                    "has no certificate to identify this node; create one with prepare or 'quorate updatecerts'");
        NodeId self = self(conf, host);
        NodeConfig node = conf.toClusterConfig().node(self).orElseThrow();
        TreeMap<String, String> totem = new TreeMap<>();
        TreeMap<Integer, SortedMap<String, String>> interfaces = new TreeMap<>();
        for (ConfSection section : conf.tree().sections("totem")) {
            values(section, totem);
            for (ConfSection link : section.sections("interface")) {
                int number = Integer.parseInt(
                        link.key("linknumber").map(ConfKey::value).orElse("0"));
                values(link, interfaces.computeIfAbsent(number, n -> new TreeMap<>()));
            }
        }
        return new JoinInfo(
                node.addresses().values().iterator().next(),
                Fingerprint.of(certificate(NodeFiles.NODE_CERTIFICATE)),
                Optional.of(node.name()).filter(name -> !name.isEmpty()),
                node.addresses(),
                totem,
                interfaces);
    }

    private static void values(ConfSection section, SortedMap<String, String> values) {
        for (ConfKey key : section.keys()) if (!NOT_SHARED.contains(key.name())) values.put(key.name(), key.value());
    }

    public static boolean isSignedBy(X509Certificate certificate, X509Certificate authority) {
        try {
            certificate.verify(authority.getPublicKey());
            return true;
        } catch (GeneralSecurityException foreign) {
            return false;
        }
    }

    /** Returns whether the two keys form a pair. */
    public static boolean belong(PublicKey open, PrivateKey secret) {
        byte[] probe = {1, 2, 3};
        try {
            Signature signature =
                    Signature.getInstance(secret.getAlgorithm().equals("RSA") ? "SHA256withRSA" : "SHA256withECDSA");
            signature.initSign(secret);
            signature.update(probe);
            byte[] signed = signature.sign();
            signature.initVerify(open);
            signature.update(probe);
            return signature.verify(signed);
        } catch (GeneralSecurityException foreign) {
            return false;
        }
    }

    X509Certificate certificate(String name) {
        try {
            return Pem.certificate(NodeFiles.read(directory, name));
        } catch (IOException | GeneralSecurityException damaged) {
            throw unusable("has a damaged " + name + remedy(name));
        }
    }

    PrivateKey key(String name) {
        byte[] text = {};
        try {
            text = NodeFiles.read(directory, name);
            return Pem.key(text);
        } catch (IOException | GeneralSecurityException damaged) {
            throw unusable("has a damaged or unreadable " + name + remedy(name));
        } finally {
            Arrays.fill(text, (byte) 0);
        }
    }

    /** Returns the certificate and key of the node. Throws a {@link ClusterException} if one is missing or damaged. */
    public Identity identity() {
        return new Identity(certificate(NodeFiles.NODE_CERTIFICATE), key(NodeFiles.NODE_KEY));
    }

    /** Returns the certificate of the node as PEM. Throws a {@link ClusterException} if it is missing or damaged. */
    public String certificate() {
        return Pem.string(certificate(NodeFiles.NODE_CERTIFICATE));
    }

    /** Returns the private key of the node, from which its join port derives a secret. */
    public PrivateKey nodeKey() {
        return key(NodeFiles.NODE_KEY);
    }

    /** Returns the certificate of the cluster's authority. Throws a {@link ClusterException} if it is missing or damaged. */
    public X509Certificate authority() {
        return certificate(NodeFiles.CA_CERTIFICATE);
    }

    /** Returns the key of the cluster's authority; empty if this node cannot sign certificates. */
    public Optional<PrivateKey> authorityKey() {
        return NodeFiles.isThere(directory, NodeFiles.CA_KEY) ? Optional.of(key(NodeFiles.CA_KEY)) : Optional.empty();
    }

    /** The files in which certificates are replaced while the node runs. */
    public List<Path> certificateFiles() {
        return List.of(directory.resolve(NodeFiles.NODE_CERTIFICATE), directory.resolve(NodeFiles.CA_CERTIFICATE));
    }

    private static String remedy(String name) {
        if (name.startsWith("ca/")) return "; restore the directory ca from a backup or copy it from another node";
        return "; replace it with prepare or 'quorate updatecerts'";
    }

    private ClusterException unusable(String what) {
        return new ClusterException(Code.DATA_DIR_UNUSABLE, "the data directory " + directory + " " + what);
    }
}

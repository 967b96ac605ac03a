package org.quorate.core.files;

import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.quorate.ClusterConfig;
import org.quorate.core.config.CorosyncConf;

/**
 * The configuration in a data directory at one moment. Read it once for each step and pass it on, so that all decisions
 * of the step rest on the same files. Immutable.
 *
 * @param conf corosync.conf
 * @param rosterText the content of {@code roster.json}; empty if there is no such file
 * @param roster the same, parsed; without certificates if there is no file
 * @param keyId {@link Digests#ofKey} of the cluster key
 */
public record StoredConfig(CorosyncConf conf, String rosterText, Roster roster, String keyId) {
    /** A configuration and the cluster key that was read with it. The receiver wipes the array. */
    public record WithKey(StoredConfig config, byte[] key) {}

    /** Returns the content of corosync.conf. */
    public String text() {
        return conf.text();
    }

    /** Returns the settings in corosync.conf. */
    public ClusterConfig settings() {
        return conf.toClusterConfig();
    }

    /** Returns the {@code config_version}. */
    public long version() {
        return settings().configVersion();
    }

    /** Returns the SHA-256 of corosync.conf and its roster. */
    public String digest() {
        return Digests.of(text() + "\0" + rosterText);
    }

    /** Returns whether corosync.conf was edited by hand since the last change of the cluster. */
    public boolean isEdited() {
        return !rosterText.isEmpty() && !roster.digest().equals(Digests.of(text()));
    }

    /**
     * Returns the {@linkplain Roster.Entry#key keys} of the members by node name. A signature of the cluster's
     * authority does not prove membership, because every node can sign.
     */
    public SortedMap<String, String> keys() {
        TreeMap<String, String> all = new TreeMap<>();
        roster.nodes().values().forEach(entry -> all.put(entry.name(), entry.key()));
        return all;
    }

    /**
     * Returns the fingerprints of removed nodes' keys, or of their certificates if an older version removed them. Does
     * not contain the key of a node that has joined again with it.
     */
    public List<String> revoked() {
        List<String> revoked = new ArrayList<>(roster.revoked());
        if (!revoked.isEmpty()) revoked.removeAll(keys().values());
        return revoked;
    }
}

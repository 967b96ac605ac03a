package org.quorate.core.node;

import java.nio.file.Path;
import org.jspecify.annotations.NullMarked;
import org.quorate.core.config.CorosyncConf;
import org.quorate.core.files.ConfFile;
import org.quorate.core.runtime.loop.ConfigurationSource;

/** A corosync.conf that another program keeps current, and a key file that it does not name. */
@NullMarked
final class FollowedConf implements ConfigurationSource {
    private final Path file;
    private final Path keyFile;

    FollowedConf(Path file, Path keyFile) {
        this.file = file;
        this.keyFile = keyFile;
    }

    /** Returns the key for {@code conf}; empty if packets are not authenticated. The caller wipes it. Blocks. */
    byte[] key(CorosyncConf conf) {
        return conf.needsKey() ? ConfFile.readKey(keyFile) : new byte[0];
    }

    @Override
    public boolean followsCluster() {
        return true;
    }

    @Override
    public Fresh read() {
        CorosyncConf conf = ConfFile.read(file);
        return new Fresh(ConfFileSource.reloaded(conf, file), key(conf));
    }
}

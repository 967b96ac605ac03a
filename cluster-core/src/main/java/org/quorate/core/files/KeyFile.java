package org.quorate.core.files;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import org.quorate.ClusterException;
import org.quorate.ClusterException.Code;
import org.quorate.core.system.FileProblem;

/** Creates key files for clusters that are configured by hand. Source: corosync-keygen(8), pvecm.md 2 keygen. */
public final class KeyFile {
    private KeyFile() {}

    /**
     * Writes {@code key} to a new file that only its owner can read, and creates the directories above it.
     *
     * @throws ClusterException with {@link Code#KEY_UNUSABLE} if the file exists or cannot be written
     */
    public static void write(Path file, byte[] key) {
        if (Files.exists(file, LinkOption.NOFOLLOW_LINKS))
            throw new ClusterException(
                    Code.KEY_UNUSABLE,
                    file + " already exists; replacing it would cut off the nodes that use it, so name another file");
        try {
            new DurableFiles(HostDisk.of(file)).replace(file, key, NodeFiles.SECRET);
        } catch (IOException refused) {
            throw new ClusterException(
                    Code.KEY_UNUSABLE,
                    "cannot write " + file + " (" + FileProblem.withFile(refused) + "); check its directory",
                    refused);
        }
    }
}

package org.quorate.core.runtime.state;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Arrays;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.quorate.core.files.DurableFiles;
import org.quorate.core.files.HostDisk;
import org.quorate.core.formats.Samples;

/** The files with the ring id and the quorum state keep their recorded bytes. The samples omit the zeros at the end. */
class StateSamplesTest {
    private static final int USED_BYTES = 64;
    private static final byte[] RING = {26, 0, 0, 0, 0, 0, 0, 0};
    private static final byte[] VOTES = {3, 0, 0, 0};

    @Test
    void slots(@TempDir Path written, @TempDir Path read) throws IOException {
        try (StateSlots slots = open(written)) {
            slots.write("ringid_1", RING);
            slots.write("ev_tracking", VOTES);
        }
        Samples samples = Samples.of("ring-state", 1);
        for (String name : StateSlots.FILES) {
            samples.assertWritten(name, Arrays.copyOf(Files.readAllBytes(written.resolve(name)), USED_BYTES));
            Files.write(read.resolve(name), Arrays.copyOf(samples.bytes(name), 16_384));
        }
        try (StateSlots slots = open(read)) {
            assertThat(slots.values()).containsEntry("ringid_1", RING).containsEntry("ev_tracking", VOTES);
        }
    }

    private static StateSlots open(Path directory) throws IOException {
        return new StateSlots(
                directory, new DurableFiles(HostDisk.of(directory)), PosixFilePermissions.fromString("rw-------"));
    }
}

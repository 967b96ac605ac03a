package org.quorate.core.files;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Nodes that start together may share the directories above their own. */
class DurableFilesTest {
    @TempDir
    Path top;

    @Test
    void aDirectoryThatAnotherNodeHasJustCreatedIsUsed() throws IOException {
        Disk real = HostDisk.of(top);
        Disk overtaken = (Disk) Proxy.newProxyInstance(
                Disk.class.getClassLoader(), new Class<?>[] {Disk.class}, (disk, method, arguments) -> {
                    if (method.getName().equals("createDirectory")) Files.createDirectory((Path) arguments[0]);
                    try {
                        return method.invoke(real, arguments);
                    } catch (InvocationTargetException thrown) {
                        throw thrown.getCause();
                    }
                });

        new DurableFiles(overtaken).createDirectories(top.resolve("nodes/1"));

        assertThat(top.resolve("nodes/1")).isDirectory();
    }

    @Test
    void aFileInItsPlaceIsRefused() throws IOException {
        Files.createFile(top.resolve("nodes"));

        assertThatThrownBy(() -> new DurableFiles(HostDisk.of(top)).createDirectories(top.resolve("nodes/1")))
                .isInstanceOf(FileAlreadyExistsException.class);
    }
}

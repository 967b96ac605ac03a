package org.quorate.core.runtime.state;

import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.io.TempDir;
import org.quorate.NodeId;
import org.quorate.internal.StateStore;
import org.quorate.internal.StateStoreContract;

/** A folder keeps every promise of a store. */
class FileStateStoreContractTest extends StateStoreContract {
    @TempDir
    private Path folder;

    @Override
    protected StateStore open() {
        return FileStateStore.open(folder, NodeId.of(1), Duration.ZERO);
    }
}

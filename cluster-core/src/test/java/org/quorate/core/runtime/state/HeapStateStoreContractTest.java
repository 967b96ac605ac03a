package org.quorate.core.runtime.state;

import org.quorate.internal.StateStore;
import org.quorate.internal.StateStoreContract;

/** The heap keeps every promise of a store within one process. */
class HeapStateStoreContractTest extends StateStoreContract {
    private final HeapStateStore store = new HeapStateStore();

    @Override
    protected StateStore open() {
        return store;
    }

    @Override
    protected boolean isExclusive() {
        return false;
    }
}

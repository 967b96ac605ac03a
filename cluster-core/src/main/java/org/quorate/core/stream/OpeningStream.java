package org.quorate.core.stream;

import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.quorate.ClusterException;
import org.quorate.ClusterException.Code;
import org.quorate.NodeStream;
import org.quorate.core.runtime.callback.Handover;

/** A stream on its way to the caller of {@code open}. It is aborted if nobody collects it. Thread-safe. */
final class OpeningStream implements Handover.Giver {
    final Handover<NodeStream> handover;
    private volatile @Nullable FramedStream stream;

    OpeningStream(BooleanSupplier inCallback, Executor threads) {
        handover = new Handover<>(this, inCallback, threads, Handover.GRACE);
    }

    void deliver(FramedStream opened) {
        stream = opened;
        handover.deliver(opened);
    }

    @Override
    public boolean isSettled() {
        FramedStream opened = stream;
        return opened == null || opened.isUsed() || opened.isClosing();
    }

    @Override
    public ClusterException tooLate() {
        return new ClusterException(
                Code.TIMEOUT,
                "closed " + stream + ", because its caller had stopped waiting and did not collect it; cancel a future"
                        + " that is no longer wanted, or look at it within " + Handover.GRACE.toSeconds() + " s");
    }

    @Override
    public void takeBack() {
        FramedStream opened = stream;
        if (opened != null) opened.abort("the caller has stopped waiting for it");
    }
}

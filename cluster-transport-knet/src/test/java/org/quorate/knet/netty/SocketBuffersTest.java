package org.quorate.knet.netty;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class SocketBuffersTest {
    private final SocketBuffers buffers = new SocketBuffers(100);

    @Test
    void aReleasedBufferIsUsedAgainEmptyAndLargeEnough() {
        ByteBuf first = buffers.take(10).writeLong(1);
        first.release();
        ByteBuf second = buffers.take(5000);
        assertThat(second).isSameAs(first);
        assertThat(second.readableBytes()).isZero();
        assertThat(second.writableBytes()).isGreaterThanOrEqualTo(5000);
    }

    @Test
    void aSliceThatWaitsForTheKernelIsNotOverwritten() {
        ByteBuf run = buffers.take(8).writeLong(1);
        ByteBuf slice = run.retainedSlice();
        run.release();
        buffers.take(8).writeLong(2);
        assertThat(slice.readLong()).isEqualTo(1);
    }

    @Test
    void onlyAFewAreKeptAndNoneAfterTheEnd() {
        List<ByteBuf> taken = Stream.generate(() -> buffers.take(8)).limit(20).toList();
        taken.forEach(ByteBuf::release);
        assertThat(taken).filteredOn(each -> each.refCnt() > 0).hasSize(SocketBuffers.KEPT);

        ByteBuf inUse = buffers.take(8);
        buffers.close();
        assertThat(inUse.release()).isTrue();
        assertThat(taken).allMatch(each -> each.refCnt() == 0);
        assertThat(buffers.take(8).release()).isTrue();
    }
}

package org.quorate.knet.netty;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.embedded.EmbeddedChannel;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.quorate.spi.EventLoop;

class NettyLoopTest {
    private static final long HOUR = TimeUnit.HOURS.toNanos(1);

    private final EmbeddedChannel netty = new EmbeddedChannel();
    private final AtomicInteger fired = new AtomicInteger();
    private final EventLoop.Alarm alarm =
            new NettyLoop(netty.eventLoop(), failure -> {}).newAlarm(fired::incrementAndGet);

    @Test
    void anAlarmThatIsPutOffDoesNotWakeTheThreadAtItsFormerTime() {
        alarm.setAt(HOUR);
        alarm.setAt(3 * HOUR);
        assertThat(netty.runScheduledPendingTasks()).isGreaterThan(2 * HOUR);
    }

    @Test
    void aCancelledAlarmLeavesNoWakeUpAndCanBeSetAgain() {
        alarm.setAt(HOUR);
        alarm.setAt(Long.MAX_VALUE);
        assertThat(netty.runScheduledPendingTasks()).isNegative();

        alarm.setAt(0);
        netty.runPendingTasks();
        assertThat(fired).hasValue(1);
    }
}

package org.quorate.core.lease;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.quorate.LockOptions;

/** What happens between the terms of a leader. */
@Timeout(120)
class ElectionTest {
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @SuppressWarnings("NullAway") // nobody asks for the holders
    void aLeaderThatResignsPausesAndLeavesNothingBehind(boolean closesItsLease) {
        CompletableFuture<Void> nodeClosed = new CompletableFuture<>();
        AtomicInteger terms = new AtomicInteger();
        long begin = System.nanoTime();
        try (LeaseLab lab = new LeaseLab();
                Election election =
                        new Election("a", new Campaign(() -> granted(lab), lab.workers), null, nodeClosed)) {
            election.campaign(lease -> {
                terms.incrementAndGet();
                if (closesItsLease) lease.close();
            });
            await().forever().until(() -> terms.get() > (closesItsLease ? 1 : 2));

            // a slow machine only makes the terms rarer
            assertThat(terms.longValue()).isLessThanOrEqualTo(1 + (System.nanoTime() - begin) / 1_000_000_000L);
            assertThat(nodeClosed.getNumberOfDependents()).isOne();
        }
    }

    private static LocalLease granted(LeaseLab lab) {
        LocalLease lease = lab.grant(LockOptions.DEFAULT);
        lease.granted.complete(lease);
        return lease;
    }
}

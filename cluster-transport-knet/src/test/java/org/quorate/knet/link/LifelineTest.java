package org.quorate.knet.link;

import static org.assertj.core.api.Assertions.assertThat;
import static org.quorate.knet.link.LifelineEvent.BROKEN;
import static org.quorate.knet.link.LifelineEvent.CLOSED;
import static org.quorate.knet.link.LifelineEvent.OPENED;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.quorate.NodeId;

/** Node 1 notices the end of node 2 by TCP alone: the network reports no errors. */
class LifelineTest {
    private static final String GONE = "peer 2 gone";

    private final ChangeLab lab = new ChangeLab(new SplittableRandom(1));
    private final List<Runnable> answers = new ArrayList<>();
    private ChangeLab.Node one;
    private ChangeLab.Node two;
    private boolean listens = true;
    private int attempts;
    private int probesToLose;

    private void start(int links) {
        one = lab.new Node(1, ChangeLab.ofPair(1, links)) {
            @Override
            public void openLifeline(int local, InetSocketAddress peer) {
                attempts++;
                if (listens) answers.add(() -> report(local, OPENED));
            }

            @Override
            public void probePort(int local, InetSocketAddress peer) {
                if (probesToLose-- > 0) return;
                if (listens) answers.add(() -> engine.hostAnswered(lab.nowNanos, own(local), peer));
                else answers.add(() -> refuse(local));
            }

            @Override
            public void peerGone(NodeId peer) {
                events.add(GONE);
            }
        };
        two = lab.new Node(2, ChangeLab.ofPair(2, links));
        run(12_000);
        one.taken();
    }

    private static InetAddress own(int link) {
        return ChangeLab.address(1, link, 0).getAddress();
    }

    private void report(int link, LifelineEvent event) {
        one.engine.lifelineChanged(lab.nowNanos, own(link), ChangeLab.address(2, link, 0), event);
    }

    private void refuse(int link) {
        one.engine.portRefused(lab.nowNanos, own(link), ChangeLab.address(2, link, 0));
    }

    private void run(int millis) {
        for (int i = 0; i < millis; i += 5) {
            List<Runnable> due = List.copyOf(answers);
            answers.clear();
            due.forEach(Runnable::run);
            lab.run(5);
        }
    }

    /** From now on node 2 is silent and its ports refuse, be it ended or paused behind a firewall. */
    private void silenceAndRefuse() {
        lab.kill(2);
        lab.run(5);
        listens = false;
    }

    private void assertNotGone() {
        run(5000);
        assertThat(one.taken()).doesNotContain(GONE).noneMatch(said -> said.contains("no process listens"));
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3})
    void anEndedProcessIsGoneWithinAFifthOfASecond(int links) {
        start(links);
        silenceAndRefuse();
        for (int link = 0; link < links; link++) report(link, CLOSED);
        run(170);
        assertThat(one.taken()).hasSize(links + 2).endsWith(GONE);
        run(5000);
        assertThat(one.taken()).isEmpty();
    }

    @Test
    void packetsThatAreReadLateAndLostProbesOnlyDelayThat() {
        start(1);
        lab.delayNanos = 30 * ChangeLab.MILLI;
        two.send(1);
        silenceAndRefuse();
        probesToLose = 2;
        report(0, CLOSED);
        run(300);
        assertThat(one.taken()).endsWith(GONE);
    }

    @Test
    void aPeerThatNeverListensIsNotGoneAndIsRarelyTried() {
        listens = false;
        start(1);
        run(600_000);
        assertThat(attempts).isEqualTo(12);
        silenceAndRefuse();
        refuse(0);
        report(0, CLOSED);
        assertNotGone();
    }

    @Test
    void aPausedProcessBehindAFirewallThatResetsIsNotGone() {
        start(1);
        silenceAndRefuse();
        report(0, BROKEN);
        refuse(0);
        assertNotGone();
    }

    @Test
    void aRefusalEndsTheTrustInAConnection() {
        start(1);
        silenceAndRefuse();
        refuse(0);
        report(0, CLOSED);
        assertNotGone();
    }

    @Test
    void aPausedProcessWhosePortAcceptsIsNotGone() {
        start(1);
        lab.kill(2);
        report(0, CLOSED);
        assertNotGone();
    }

    @Test
    void aPeerThatAnswersKeepsItsLinkWhateverTcpSays() {
        start(1);
        listens = false;
        report(0, CLOSED);
        run(5000);
        assertThat(one.taken()).isEmpty();
    }

    @Test
    void oneClosedLinkOfTwoIsNotTheProcess() {
        start(2);
        silenceAndRefuse();
        report(0, CLOSED);
        run(500);
        assertThat(one.taken()).singleElement().asString().startsWith("link 2/0 down");
    }

    @Test
    void aConnectionIsForgottenWhenItsLinkGoesDown() {
        start(1);
        silenceAndRefuse();
        run(3000);
        lab.new Node(2, ChangeLab.ofPair(2, 1));
        run(5000);
        assertThat(one.links().get(0).isUp()).isTrue();
        lab.kill(2);
        report(0, CLOSED);
        assertNotGone();
    }

    @Test
    void aConnectionIsReplacedEveryTwoMinutesAndSoonAfterAReset() {
        start(1);
        run(600_000);
        assertThat(attempts).isEqualTo(6);
        report(0, BROKEN);
        run(2500);
        assertThat(attempts).isEqualTo(7);
    }

    @Test
    void aProgramThatClosesEachConnectionIsTriedLessAndLess() {
        start(1);
        for (int i = 0; i < 3000; i++) {
            report(0, CLOSED);
            run(100);
        }
        assertThat(attempts).isLessThan(10);
        assertThat(one.taken()).isEmpty();
    }
}

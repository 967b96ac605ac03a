package org.quorate.core.protocol.group;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.quorate.ClusterException.Code;
import org.quorate.GroupChange;
import org.quorate.GroupMember;
import org.quorate.NodeId;
import org.quorate.RingId;
import org.quorate.core.protocol.effect.NodeEffect;
import org.quorate.core.protocol.service.ServiceEffect;
import org.quorate.core.protocol.sync.SyncEffect;
import org.quorate.core.protocol.wire.CpgMcast;
import org.quorate.core.protocol.wire.CpgMessage;
import org.quorate.core.protocol.wire.CpgPartial;
import org.quorate.core.protocol.wire.Downlist;
import org.quorate.core.protocol.wire.GroupName;
import org.quorate.core.protocol.wire.JoinList;
import org.quorate.core.protocol.wire.Parsed;
import org.quorate.core.protocol.wire.ProcJoin;
import org.quorate.core.protocol.wire.ProcLeave;
import org.quorate.core.protocol.wire.ServiceHeader;

/** Who is in a group, and what its members hear: cpg.md sections 2 to 4, seen from node 1 with process id 10. */
class GroupServiceTest {
    private static final GroupName G = GroupName.of("g");
    private static final GroupMember ME = new GroupMember(NodeId.of(1), 10);
    private static final GroupMember OTHER = new GroupMember(NodeId.of(2), 20);

    private final GroupService service = new GroupService(1, 10, 1000);
    /** The effects, and in place of each {@link ServiceEffect.Pass} the one that it passes. */
    private final List<Object> out = new ArrayList<>();

    @Test
    void theOwnJoinIsTheFirstThingAMemberSees() {
        hear(2, new ProcJoin(G, 20));
        assertThat(out).isEmpty();
        service.join("g", 0, this::collect);
        assertThat(sent()).containsExactly(new ProcJoin(G, 10));
        assertThat(service.refuse("g", 0)).isNull();
        hear(1, new ProcJoin(G, 10));
        assertThat(out).containsExactly(changed(List.of(ME, OTHER), List.of(ME), List.of(), GroupChange.Reason.JOIN));
    }

    /** Somebody who joined {@code g} hears nothing of the C programs in {@code g} plus NUL, and would wonder why. */
    @Test
    void warnsOnceIfTheSameNameWithANulHasMembersToo() {
        join();
        hear(2, new ProcJoin(GroupName.of("g\0"), 20));
        assertThat(out).singleElement().isInstanceOfSatisfying(NodeEffect.Note.class, note -> {
            assertThat(note.warning()).isTrue();
            assertThat(note.text()).contains("\"g\" with 1 and \"g\\0\" with 1 members are different groups");
        });
        out.clear();
        hear(2, new ProcJoin(GroupName.of("g\0"), 21));
        hear(2, new CpgMcast(GroupName.of("g\0"), 20, 2, 0, new byte[] {1}));
        assertThat(out).isEmpty();
    }

    @Test
    void warnsAtTheOwnJoinIfTheSameNameWithoutTheNulHasMembers() {
        hear(2, new ProcJoin(G, 20));
        service.join("g\0", 0, this::collect);
        out.clear();
        hear(1, new ProcJoin(GroupName.of("g\0"), 10));
        assertThat(out).hasSize(2).first().isInstanceOf(NodeEffect.Note.class);
    }

    @Test
    void whoLeavesBeforeItCameInHearsNothingOfTheOthersUntilItsOwnJoin() {
        hear(2, new ProcJoin(G, 20));
        service.join("g", 0, this::collect);
        service.leave("g", 0, this::collect);
        out.clear();
        hear(2, new CpgMcast(G, 20, 2, 0, new byte[] {1}));
        hear(2, new ProcJoin(G, 21));
        assertThat(out).isEmpty();
        hear(1, new ProcJoin(G, 10));
        hear(1, new ProcLeave(G, 10, CpgMessage.REASON_LEAVE));
        assertThat(out).hasSize(2);
        hear(2, new ProcLeave(G, 21, CpgMessage.REASON_LEAVE));
        assertThat(out).hasSize(2);
    }

    @Test
    void aMessageIsHeardOnlyIfItsNodeHasAMember() {
        join();
        hear(2, new CpgMcast(G, 20, 2, 0, new byte[] {1}));
        assertThat(out).containsExactly(new ServiceEffect.Dropped("drop.group.sender-not-a-member"));
        out.clear();
        hear(2, new ProcJoin(G, 20));
        out.clear();
        hear(2, new CpgMcast(G, 20, 2, 0, new byte[] {1}));
        assertThat(out).singleElement().isInstanceOfSatisfying(NodeEffect.GroupMessage.class, m -> {
            assertThat(m.sender()).isEqualTo(OTHER);
            assertThat(m.ticket()).isEqualTo(-1);
        });
    }

    @Test
    void anOwnMessageBringsItsTicketBackOnce() {
        join();
        service.send("g", 0, new byte[] {7}, 42, this::collect);
        CpgMessage message = sent().get(0);
        hear(1, message);
        hear(1, message);
        assertThat(out).extracting(e -> ((NodeEffect.GroupMessage) e).ticket()).containsExactly(42L, -1L);
    }

    @Test
    void whoJoinsAgainWhileItsLeaveIsUnderWayIsAnotherMember() {
        join();
        service.leave("g", 0, this::collect);
        service.join("g", 1, this::collect);
        assertThat(sent()).containsExactly(new ProcLeave(G, 10, CpgMessage.REASON_LEAVE), new ProcJoin(G, 11));
        assertThat(service.refuse("g", 0)).isEqualTo(Code.NOT_A_MEMBER);
        assertThat(service.refuse("g", 1)).isNull();
        hear(1, new ProcLeave(G, 10, CpgMessage.REASON_LEAVE));
        assertThat(out).containsExactly(changed(List.of(), List.of(), List.of(ME), GroupChange.Reason.LEAVE));
        out.clear();
        hear(2, new ProcJoin(G, 20));
        assertThat(out).isEmpty();
        hear(1, new ProcJoin(G, 11));
        assertThat(out)
                .containsExactly(
                        changed(List.of(second(), OTHER), List.of(second()), List.of(), GroupChange.Reason.JOIN));
    }

    @Test
    void twoMembersOfOneNodeComeAndGoOnTheirOwn() {
        join();
        service.join("g", 1, this::collect);
        service.join("g", 1, this::collect);
        assertThat(sent()).containsExactly(new ProcJoin(G, 11));
        hear(1, new ProcJoin(G, 11));
        assertThat(out)
                .containsExactly(changed(List.of(ME, second()), List.of(second()), List.of(), GroupChange.Reason.JOIN));
        out.clear();
        service.send("g", 1, new byte[] {7}, 3, this::collect);
        hear(1, sent().get(0));
        assertThat(out).singleElement().isInstanceOfSatisfying(NodeEffect.GroupMessage.class, m -> {
            assertThat(m.sender()).isEqualTo(second());
            assertThat(m.ticket()).isEqualTo(3);
        });
        membershipTurn(new JoinList(List.of(new JoinList.Entry(10, G), new JoinList.Entry(11, G))));
        service.leave("g", 0, this::collect);
        hear(1, sent().get(0));
        assertThat(out).containsExactly(changed(List.of(second()), List.of(), List.of(ME), GroupChange.Reason.LEAVE));
        membershipTurn(new JoinList(List.of(new JoinList.Entry(11, G))));
        assertThat(service.isIdle()).isFalse();
        service.leaveAll(this::collect);
        assertThat(sent()).containsExactly(new ProcLeave(G, 11, CpgMessage.REASON_PROCESS_DOWN));
        hear(1, new ProcLeave(G, 11, CpgMessage.REASON_PROCESS_DOWN));
        assertThat(service.isIdle()).isTrue();
    }

    /** Takes the turn in a synchronisation and checks what the others are told of the own members. */
    private void membershipTurn(JoinList expected) {
        out.clear();
        service.begin(0, new SyncEffect.Begin(new RingId(1, 8), List.of(1), List.of(1)), this::collect);
        service.turn(0, this::collect);
        assertThat(sent()).contains(expected);
        service.activate(0, this::collect);
        out.clear();
    }

    @Test
    void membersAreBoundedThoseThatAreLeavingIncluded() {
        for (int i = 0; i < GroupService.MAX_LOCAL_MEMBERS; i++) service.join("g" + i % 7, i, this::collect);
        assertThat(sent()).hasSize(GroupService.MAX_LOCAL_MEMBERS);
        service.leave("g0", 0, this::collect);
        out.clear();
        service.join("h", GroupService.MAX_LOCAL_MEMBERS, this::collect);
        assertThat(out).isEmpty();
        hear(1, new ProcJoin(GroupName.of("g0"), 10));
        hear(1, new ProcLeave(GroupName.of("g0"), 10, CpgMessage.REASON_LEAVE));
        out.clear();
        service.join("h", GroupService.MAX_LOCAL_MEMBERS, this::collect);
        assertThat(sent()).hasSize(1);
    }

    private static GroupMember second() {
        return new GroupMember(NodeId.of(1), 11);
    }

    @Test
    void aProcessThatSomebodyInventedForThisNodeIsNotListed() {
        join();
        hear(1, new ProcJoin(G, 99));
        hear(1, new ProcJoin(GroupName.of("other"), 10));
        out.clear();
        service.begin(0, new SyncEffect.Begin(new RingId(1, 8), List.of(1), List.of(1)), this::collect);
        service.turn(0, this::collect);
        assertThat(sent()).contains(new JoinList(List.of(new JoinList.Entry(10, G))));
    }

    @Test
    void sendingNeedsMembership() {
        assertThat(service.refuse("g", 0)).isEqualTo(Code.NOT_A_MEMBER);
        join();
        service.leave("g", 0, this::collect);
        assertThat(service.refuse("g", 0)).isEqualTo(Code.NOT_A_MEMBER);
        assertThat(service.isIdle()).isFalse();
        hear(1, new ProcLeave(G, 10, CpgMessage.REASON_LEAVE));
        assertThat(service.isIdle()).isTrue();
        service.join("g", 1, this::collect);
        assertThat(service.refuse("g", 1)).isNull();
    }

    @Test
    void aNodeThatIsGoneTakesItsMembersAlong() {
        join();
        membership(List.of(1, 2), List.of(1));
        hear(2, new ProcJoin(G, 20));
        out.clear();
        service.begin(0, new SyncEffect.Begin(new RingId(1, 12), List.of(1), List.of(1)), this::collect);
        service.turn(0, this::collect);
        assertThat(sent())
                .containsExactly(new Downlist(2, List.of(2)), new JoinList(List.of(new JoinList.Entry(10, G))));
        service.activate(0, this::collect);
        assertThat(out).containsExactly(changed(List.of(ME), List.of(), List.of(OTHER), GroupChange.Reason.NODE_DOWN));
    }

    @Test
    void aNodeThatComesBringsItsMembers() {
        join();
        service.begin(0, new SyncEffect.Begin(new RingId(1, 12), List.of(1, 2), List.of(1)), this::collect);
        hear(2, new JoinList(List.of(new JoinList.Entry(20, G))));
        assertThat(out).isEmpty();
        service.activate(0, this::collect);
        assertThat(out)
                .containsExactly(changed(List.of(ME, OTHER), List.of(OTHER), List.of(), GroupChange.Reason.NODE_UP));
    }

    /** A daemon forgets the first of the two changes when the second one comes before the first is synchronised. */
    @Test
    void aNodeThatWasAwayInARingThatWasNotSynchronisedIsGoneAndComes() {
        join();
        membership(List.of(1, 2), List.of(1));
        hear(2, new ProcJoin(G, 20));
        out.clear();
        service.begin(0, new SyncEffect.Begin(new RingId(1, 16), List.of(1), List.of(1)), this::collect);
        service.abort();
        service.begin(0, new SyncEffect.Begin(new RingId(1, 20), List.of(1, 2), List.of(1)), this::collect);
        service.abort();
        service.begin(0, new SyncEffect.Begin(new RingId(1, 24), List.of(1, 2), List.of(1, 2)), this::collect);
        hear(2, new JoinList(List.of(new JoinList.Entry(20, G))));
        out.clear();
        service.activate(0, this::collect);
        assertThat(out)
                .containsExactly(
                        changed(List.of(ME), List.of(), List.of(OTHER), GroupChange.Reason.NODE_DOWN),
                        changed(List.of(ME, OTHER), List.of(OTHER), List.of(), GroupChange.Reason.NODE_UP));
        out.clear();
        service.begin(0, new SyncEffect.Begin(new RingId(1, 28), List.of(1, 2), List.of(1, 2)), this::collect);
        hear(2, new JoinList(List.of(new JoinList.Entry(20, G))));
        service.activate(0, this::collect);
        assertThat(out).as("it is forgotten afterwards").isEmpty();
    }

    @Test
    void aMemberThatItsNodeDoesNotListAnyMoreIsGone() {
        join();
        membership(List.of(1, 2), List.of(1));
        hear(2, new ProcJoin(G, 20));
        out.clear();
        membership(List.of(1, 2), List.of(1, 2));
        assertThat(out)
                .containsExactly(changed(List.of(ME), List.of(), List.of(OTHER), GroupChange.Reason.PROCESS_DOWN));
    }

    @Test
    void anAbortForgetsWhatWasHeard() {
        join();
        service.begin(0, new SyncEffect.Begin(new RingId(1, 12), List.of(1, 2), List.of(1)), this::collect);
        hear(2, new JoinList(List.of(new JoinList.Entry(20, G))));
        service.abort();
        membership(List.of(1), List.of(1));
        assertThat(out).isEmpty();
    }

    @Test
    void aJoinListOutsideASynchronisationIsDropped() {
        join();
        JoinList list = new JoinList(List.of(new JoinList.Entry(20, G)));
        ServiceEffect dropped = new ServiceEffect.Dropped("drop.group.join-list-out-of-turn");
        hear(2, list);
        service.begin(0, new SyncEffect.Begin(new RingId(1, 12), List.of(1, 2), List.of(1)), this::collect);
        service.activate(0, this::collect);
        hear(2, list);
        assertThat(out).containsExactly(dropped, dropped);
        out.clear();
        service.begin(0, new SyncEffect.Begin(new RingId(1, 16), List.of(1, 2), List.of(1, 2)), this::collect);
        service.abort();
        hear(2, list);
        assertThat(out).containsExactly(dropped);
        service.activate(0, this::collect);
        assertThat(out).as("none of them was kept").containsExactly(dropped);
        assertThat(service.size()).isEqualTo(1);
    }

    @Test
    void aNodeHasNoMoreMembersThanItsJoinListCanName() {
        int most = GroupTable.MAX_MEMBERS_OF_NODE;
        ServiceEffect dropped = new ServiceEffect.Dropped("drop.group.too-many-members");
        for (int pid = 1; pid <= most; pid++) hear(2, new ProcJoin(GroupName.of("g" + pid % 5), pid));
        assertThat(out).isEmpty();
        hear(2, new ProcJoin(G, 10_000));
        assertThat(out).containsExactly(dropped);
        assertThat(service.size()).isEqualTo(most);
        hear(2, new ProcJoin(GroupName.of("g1"), 1));
        assertThat(out).as("who is in already is no drop").hasSize(1);
        hear(3, new ProcJoin(G, 10_000));
        hear(2, new ProcLeave(GroupName.of("g1"), 1, CpgMessage.REASON_LEAVE));
        hear(2, new ProcJoin(G, 10_000));
        assertThat(out).as("another node, and room again").hasSize(1);
        assertThat(service.size()).isEqualTo(most + 1);
    }

    @Test
    void joinListsNameNoMoreMembersOfANodeThanOneCan() {
        service.begin(0, new SyncEffect.Begin(new RingId(1, 12), List.of(1, 2), List.of(1)), this::collect);
        List<JoinList.Entry> entries = new ArrayList<>();
        for (int pid = 1; pid <= JoinList.MAX_ENTRIES; pid++) entries.add(new JoinList.Entry(pid, G));
        hear(2, new JoinList(entries));
        hear(2, new JoinList(entries));
        assertThat(out).as("said twice").isEmpty();
        hear(2, new JoinList(List.of(new JoinList.Entry(10_000, G), new JoinList.Entry(10_001, G))));
        assertThat(out).hasSize(2).containsOnly(new ServiceEffect.Dropped("drop.group.too-many-members"));
        service.activate(0, this::collect);
        assertThat(service.size()).isEqualTo(JoinList.MAX_ENTRIES);
    }

    @Test
    void aMessageInPiecesIsHeardWhole() {
        join();
        hear(2, new ProcJoin(G, 20));
        out.clear();
        hear(2, piece(CpgPartial.Part.CONTINUED, 9));
        assertThat(out).containsExactly(new ServiceEffect.Dropped("drop.group.partial-not-begun"));
        out.clear();
        hear(2, piece(CpgPartial.Part.FIRST, 1));
        hear(2, piece(CpgPartial.Part.CONTINUED, 2));
        hear(2, piece(CpgPartial.Part.LAST, 3));
        assertThat(out)
                .singleElement()
                .isInstanceOfSatisfying(
                        NodeEffect.GroupMessage.class,
                        m -> assertThat(m.payload()).containsExactly(1, 2, 3));
    }

    @Test
    void piecesForAGroupWithoutAMemberHereAreNotKept() {
        hear(2, new ProcJoin(G, 20));
        hear(2, piece(CpgPartial.Part.FIRST, 1));
        assertThat(service.partialBytes()).isZero();
        service.join("g", 0, this::collect);
        hear(2, piece(CpgPartial.Part.FIRST, 1));
        assertThat(service.partialBytes()).as("the own join is not delivered").isZero();
        hear(1, new ProcJoin(G, 10));
        out.clear();
        hear(2, piece(CpgPartial.Part.CONTINUED, 2));
        hear(2, piece(CpgPartial.Part.LAST, 3));
        assertThat(out)
                .containsExactly(
                        new ServiceEffect.Dropped("drop.group.partial-not-begun"),
                        new ServiceEffect.Dropped("drop.group.partial-not-begun"));
    }

    @Test
    void whatTheLastMemberHereHalfHeardIsNotTheNextOnes() {
        join();
        hear(2, new ProcJoin(G, 20));
        hear(2, piece(CpgPartial.Part.FIRST, 1));
        assertThat(service.partialBytes()).isPositive();
        service.leave("g", 0, this::collect);
        service.join("g", 1, this::collect);
        out.clear();
        hear(1, new ProcLeave(G, 10, CpgMessage.REASON_LEAVE));
        assertThat(service.partialBytes()).isZero();
        hear(1, new ProcJoin(G, 11));
        hear(2, piece(CpgPartial.Part.CONTINUED, 2));
        hear(2, piece(CpgPartial.Part.LAST, 3));
        assertThat(out).noneMatch(NodeEffect.GroupMessage.class::isInstance);
    }

    @Test
    void whatAMemberLeftUnfinishedGoesWithIt() {
        join();
        membership(List.of(1, 2), List.of(1));
        hear(2, new ProcJoin(G, 20));
        hear(2, new ProcJoin(G, 21));
        hear(2, piece(CpgPartial.Part.FIRST, 1));
        out.clear();
        hear(2, new ProcLeave(G, 20, CpgMessage.REASON_PROCESS_DOWN));
        assertThat(out).contains(new ServiceEffect.Dropped("drop.group.partial-unfinished"));
        assertThat(service.partialBytes()).isZero();
        hear(2, new ProcJoin(G, 20));
        hear(2, piece(CpgPartial.Part.FIRST, 1));
        assertThat(service.partialBytes()).isPositive();
        service.begin(0, new SyncEffect.Begin(new RingId(1, 16), List.of(1, 2), List.of(1, 2)), this::collect);
        hear(2, new JoinList(List.of(new JoinList.Entry(21, G))));
        service.activate(0, this::collect);
        assertThat(service.partialBytes())
                .as("its node does not list it any more")
                .isZero();
        hear(2, new CpgPartial(G, 3, 21, CpgPartial.Part.FIRST, 2, 0, new byte[] {1}));
        assertThat(service.partialBytes()).isPositive();
        membership(List.of(1), List.of(1));
        assertThat(service.partialBytes()).as("its node is gone").isZero();
    }

    @Test
    void aMessageThatIsTooLargeIsDroppedAndTheNextIsHeard() {
        join();
        hear(2, new ProcJoin(G, 20));
        out.clear();
        hear(2, new CpgPartial(G, 1001, 20, CpgPartial.Part.FIRST, 2, 0, new byte[900]));
        hear(2, new CpgPartial(G, 1001, 20, CpgPartial.Part.LAST, 2, 0, new byte[101]));
        assertThat(out)
                .containsExactly(
                        new ServiceEffect.Dropped("drop.group.partial-too-large"),
                        new ServiceEffect.Dropped("drop.group.partial-not-begun"));
        out.clear();
        hear(2, piece(CpgPartial.Part.FIRST, 1));
        hear(2, piece(CpgPartial.Part.CONTINUED, 2));
        hear(2, piece(CpgPartial.Part.LAST, 3));
        assertThat(out).singleElement().isInstanceOf(NodeEffect.GroupMessage.class);
    }

    @Test
    void piecesOfANodeWithoutAMemberAreDropped() {
        join();
        hear(2, piece(CpgPartial.Part.FIRST, 1));
        assertThat(out).containsExactly(new ServiceEffect.Dropped("drop.group.sender-not-a-member"));
        assertThat(service.partialBytes()).isZero();
    }

    private static CpgPartial piece(CpgPartial.Part part, int content) {
        return new CpgPartial(G, 3, 20, part, 2, 0, new byte[] {(byte) content});
    }

    private void join() {
        service.join("g", 0, this::collect);
        hear(1, new ProcJoin(G, 10));
        out.clear();
    }

    private void membership(List<Integer> members, List<Integer> transitional) {
        service.begin(0, new SyncEffect.Begin(new RingId(1, 12), members, transitional), this::collect);
        service.activate(0, this::collect);
    }

    private void hear(int from, CpgMessage message) {
        byte[] bytes = message.encode();
        assertThat(ServiceHeader.CPG).isEqualTo(service.id());
        service.deliver(0, from, ByteBuffer.wrap(bytes), true, this::collect);
    }

    private void collect(ServiceEffect effect) {
        out.add(effect instanceof ServiceEffect.Pass pass ? pass.effect() : effect);
    }

    private List<CpgMessage> sent() {
        List<CpgMessage> messages = new ArrayList<>();
        out.removeIf(effect -> {
            if (!(effect instanceof ServiceEffect.Multicast multicast)) return false;
            ByteArrayOutputStream message = new ByteArrayOutputStream();
            for (byte[] part : multicast.parts()) message.writeBytes(part);
            Parsed<CpgMessage> parsed = CpgMessage.decode(ByteBuffer.wrap(message.toByteArray()), true);
            messages.add(((Parsed.Ok<CpgMessage>) parsed).value());
            return true;
        });
        return messages;
    }

    private static NodeEffect changed(
            List<GroupMember> members, List<GroupMember> joined, List<GroupMember> left, GroupChange.Reason reason) {
        return new NodeEffect.GroupChanged("g", new GroupChange(members, joined, left, reason));
    }
}

package dev.pando.runtime.quiescence;

import static dev.pando.runtime.quiescence.TestReplica.TICK;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.core.Event;
import dev.pando.core.Role;
import dev.pando.core.configuration.Configuration;
import dev.pando.core.entry.Proposal;
import dev.pando.core.membership.MemberId;
import dev.pando.core.membership.Server;
import dev.pando.core.message.Message;
import dev.pando.runtime.ManualLoop;
import dev.pando.transport.Packet;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** How three Raft cores agree to quiesce, also when packets are lost, late or wrong. */
@Tag("extended")
final class QuiescenceTest {
    private static final long TIMEOUT = 20 * TICK;
    private static final long HOUR = 3_600 * TIMEOUT;

    private final ManualLoop time = new ManualLoop();
    private final Map<MemberId, TestReplica> group = new TreeMap<>();
    private final TestReplica leader;
    private final TestReplica follower;
    private final TestReplica other;

    QuiescenceTest() {
        Configuration configuration = Configuration.of(IntStream.rangeClosed(1, 3)
                .mapToObj(n -> new Server(new MemberId(0, n), "host" + n + ":1"))
                .toArray(Server[]::new));
        configuration.servers().forEach(s -> group.put(s.id(), new TestReplica(s.id(), configuration, time, group)));
        group.values().forEach(replica -> replica.quiescence.start());
        runFor(10 * TIMEOUT);
        leader = group.get(group.values().iterator().next().core.leader());
        List<TestReplica> followers =
                group.values().stream().filter(replica -> replica != leader).toList();
        follower = followers.get(0);
        other = followers.get(1);
        assertThat(quiescent()).containsExactly(true, true, true);
        group.values().forEach(replica -> {
            replica.sent.clear();
            replica.tasks = 0;
            replica.wakes = 0;
        });
    }

    private void runFor(long nanos) {
        time.runUntil(time.nanoTime() + nanos);
    }

    private List<Boolean> quiescent() {
        return List.of(
                leader.quiescence.isQuiescent(), follower.quiescence.isQuiescent(), other.quiescence.isQuiescent());
    }

    private void append() {
        leader.run(() -> leader.step(new Event.Propose(1, Proposal.noop())));
    }

    private void assertNoReplicaCampaigned() {
        assertThat(group.values())
                .flatMap(replica -> replica.sent)
                .noneMatch(
                        packet -> packet instanceof Packet.Raft raft && raft.message() instanceof Message.VoteRequest);
        assertThat(leader.core.role()).isEqualTo(Role.LEADER);
    }

    @Test
    void aQuiescentGroupRunsNoTask() {
        runFor(HOUR);

        assertThat(group.values()).map(replica -> replica.tasks).containsExactly(0, 0, 0);
    }

    @Test
    void aBusyHostTicksTheRaftCoreAsUsualAndTheOtherComponentsAQuarterAsOften() {
        leader.isIdle = false;
        append();
        leader.coreTicks = 0;
        group.values().forEach(replica -> {
            replica.isHostBusy = true;
            replica.componentTicks = 0;
        });

        runFor(40 * TICK);

        assertThat(leader.coreTicks).isEqualTo(40);
        assertThat(leader.componentTicks).isEqualTo(10);
        assertNoReplicaCampaigned();
        leader.isIdle = true;
        runFor(2 * TIMEOUT);
        assertThat(quiescent()).containsExactly(true, true, true);
    }

    @Test
    void countedTicksKeepUpWithRealTimeOverManyWakes() {
        append();
        long startNanos = time.nanoTime();
        leader.coreTicks = 0;
        for (int i = 0; i < 50; i++) {
            runFor(3 * TIMEOUT + TICK * 9 / 10);
            assertThat(quiescent()).containsExactly(true, true, true);
            append();
        }

        long realTicks = (time.nanoTime() - startNanos) / TICK;
        assertThat(leader.coreTicks).isBetween(realTicks - 1, realTicks + 1);
        assertNoReplicaCampaigned();
    }

    @Test
    void aRareRequestKeepsTheGroupAwakeForAFewTicksOnly() {
        for (int i = 0; i < 10; i++) {
            append();
            runFor(7 * TICK);
            assertThat(quiescent()).containsExactly(true, true, true);
            runFor(TIMEOUT);
        }
    }

    @Test
    void frequentRequestsKeepTheGroupAwakeUntilTheyBecomeRare() {
        append();
        runFor(TIMEOUT / 2);
        for (int i = 0; i < 10; i++) {
            leader.run(() -> leader.step(new Event.Read(1)));
            runFor(TIMEOUT);
            assertThat(quiescent()).containsExactly(false, false, false);
        }
        assertThat(leader.wakes).isEqualTo(2);

        runFor(2 * TIMEOUT);
        aRareRequestKeepsTheGroupAwakeForAFewTicksOnly();
    }

    @Test
    void pendingWorkOnAFollowerWakesTheGroupUntilItIsDone() {
        follower.run(() -> follower.isIdle = false);
        for (int i = 0; i < 200; i++) {
            runFor(TICK);
            assertThat(quiescent()).startsWith(false, false);
            assertThat(follower.core.canCommit()).isTrue();
        }

        follower.isIdle = true;
        runFor(2 * TIMEOUT);

        assertThat(quiescent()).containsExactly(true, true, true);
        assertNoReplicaCampaigned();
    }

    @ParameterizedTest
    @ValueSource(classes = {Packet.Quiesce.class, Packet.Quiesced.class})
    void aLostPacketIsRetriedWithoutAnElection(Class<?> lost) {
        follower.loses = lost::isInstance;
        leader.loses = lost::isInstance;
        append();
        runFor(10 * TIMEOUT);
        assertThat(leader.quiescence.isQuiescent()).isFalse();

        follower.loses = packet -> false;
        leader.loses = packet -> false;
        runFor(2 * TIMEOUT);

        assertThat(quiescent()).containsExactly(true, true, true);
        assertNoReplicaCampaigned();
    }

    @Test
    void aFollowerWhoseWakeIsLostReachesItsLeaderByAPreVote() {
        leader.loses = Packet.Wake.class::isInstance;
        follower.run(() -> follower.quiescence.beforeForwarding(new Packet.ReadIndex(1, false, true)));

        runFor(5 * TIMEOUT);

        assertThat(quiescent()).containsExactly(true, true, true);
        assertThat(follower.core.leader()).isEqualTo(leader.core.self());
    }

    @Test
    void responsesThatTakeLongerThanAHeartbeatIntervalDoNotPreventQuiescence() {
        group.values().forEach(replica -> replica.latencyNanos = 3 * TICK);
        append();

        runFor(2 * TIMEOUT);

        assertThat(quiescent()).containsExactly(true, true, true);
        assertThat(leader.wakes).isEqualTo(1);
    }

    @Test
    void aFollowerDeclinesARequestThatDoesNotDescribeItsState() {
        long term = leader.core.term();
        long index = leader.core.commitIndex();
        MemberId leaderId = leader.core.self();
        follower.run(() -> follower.receive(leaderId, new Packet.Quiesce(term + 1, index)));
        follower.run(() -> follower.receive(leaderId, new Packet.Quiesce(term, index + 1)));
        follower.run(() -> follower.receive(other.core.self(), new Packet.Quiesce(term, index)));
        follower.run(() -> follower.receive(leaderId, new Packet.Quiesce(term, index)));

        assertThat(follower.sent)
                .containsExactly(
                        new Packet.Wake(), new Packet.Wake(), new Packet.Wake(), new Packet.Quiesced(term, index));
    }

    @Test
    void aFollowerThatHasMissedTheCommitIndexDoesNotQuiesce() {
        long index = leader.core.lastIndex() + 1;
        append();
        follower.loses = packet -> packet instanceof Packet.Raft raft
                && raft.message() instanceof Message.AppendRequest request
                && request.commitIndex() == index;
        runFor(2 * TICK);
        follower.sent.clear();

        follower.run(() -> follower.receive(leader.core.self(), new Packet.Quiesce(leader.core.term(), index)));

        assertThat(follower.core.lastIndex()).isEqualTo(index);
        assertThat(follower.sent).containsExactly(new Packet.Wake());
    }

    @Test
    void aLateConfirmationIsRevoked() {
        append();
        leader.sent.clear();

        leader.run(() -> leader.receive(
                follower.core.self(), new Packet.Quiesced(leader.core.term(), leader.core.commitIndex())));

        assertThat(leader.sent).containsExactly(new Packet.Wake());
    }

    @Test
    void aLeaderStaysQuiescentWhileItHasAQuorumAndThenStepsDown() {
        follower.loses = packet -> true;
        leader.closeChannelTo(follower);
        runFor(HOUR);
        assertThat(leader.wakes).isZero();
        assertThat(leader.core.followers()).map(leader.quiescence::silentTicks).containsExactly(72_000, 0);

        other.loses = packet -> true;
        leader.closeChannelTo(other);
        runFor(TIMEOUT + TICK);

        assertThat(leader.core.role()).isEqualTo(Role.FOLLOWER);
    }

    @Test
    void aDeadlineWakesTheLeaderWithOneTimer() {
        leader.run(() -> leader.deadlineNanos = time.nanoTime() + HOUR);
        runFor(HOUR - 1);
        assertThat(leader.tasks).isEqualTo(1);

        runFor(1);

        assertThat(leader.quiescence.isQuiescent()).isFalse();
    }
}

package dev.pando.testkit.world;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.Appended;
import dev.pando.Entry;
import dev.pando.NotDoneException;
import dev.pando.OutcomeUnknownException;
import dev.pando.RaftException;
import dev.pando.client.ThreadlessClient;
import dev.pando.core.membership.MemberId;
import dev.pando.runtime.bootstrap.MemberBootstrap;
import dev.pando.runtime.local.LocalMember;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * A requested leadership transfer (
 * 3.10) either takes effect, or fails with a reason while the leader continues.
 */
@Tag("extended")
final class LeadershipTransferTest {
    private static final int ELECTION_TIMEOUT_MS = 1_000;

    /** Many round trips and writes, but less than the shortest election timeout. */
    private static final int QUICKLY_MS = 500;

    /** Shorter than any retry interval. */
    private static final int SOON_MS = 100;

    private final SimulatedCluster cluster = SimulatedCluster.of(3, 1);
    private final SimulatedMachine leader = cluster.leader();
    private final List<SimulatedMachine> others = cluster.othersThan(leader);

    private static MemberId id(SimulatedMachine machine) {
        return SimulatedCluster.member(machine).self().id();
    }

    private static long term(SimulatedMachine machine) {
        return SimulatedCluster.member(machine).term().number();
    }

    private static Optional<MemberId> leaderAsSeenBy(SimulatedMachine machine) {
        return SimulatedCluster.member(machine).term().leader().map(peer -> peer.id());
    }

    /** Waits for the future to fail, and returns its exception. */
    private RaftException failure(CompletableFuture<?> future, int withinMs) {
        cluster.runUntil(future::isDone, withinMs, "the transfer fails");
        return (RaftException) future.handle((done, failure) ->
                        failure instanceof CompletionException wrapped ? wrapped.getCause() : failure)
                .join();
    }

    private void done(CompletableFuture<?> future, int withinMs) {
        cluster.runUntil(future::isDone, withinMs, "the transfer is done");
        assertThat(future).isCompleted();
    }

    @Test
    void transferCompletesOnceTheCallerSeesTheTargetLead() {
        SimulatedMachine target = others.get(0);
        long term = term(leader);
        done(SimulatedCluster.member(leader).transferLeadershipAsync(id(target)), QUICKLY_MS);
        assertThat(leaderAsSeenBy(leader)).contains(id(target));
        assertThat(term(leader)).isEqualTo(term + 1);
        assertThat(cluster.leader()).isSameAs(target);
    }

    @Test
    void followerCanRequestATransferToAnotherFollower() {
        SimulatedMachine target = others.get(0);
        SimulatedMachine caller = others.get(1);
        done(SimulatedCluster.member(caller).transferLeadershipAsync(id(target)), QUICKLY_MS);
        assertThat(leaderAsSeenBy(caller)).contains(id(target));
        assertThat(cluster.leader()).isSameAs(target);
    }

    @Test
    void followerCanRequestATransferToItself() {
        SimulatedMachine target = others.get(1);
        done(SimulatedCluster.member(target).transferLeadershipAsync(id(target)), QUICKLY_MS);
        assertThat(cluster.leader()).isSameAs(target);
    }

    @Test
    void transferWithoutATargetElectsAnotherVoter() {
        for (SimulatedMachine caller : cluster.machines()) {
            SimulatedMachine before = cluster.leader();
            done(SimulatedCluster.member(caller).transferLeadershipAsync(), QUICKLY_MS);
            assertThat(cluster.leader()).isNotSameAs(before);
            assertThat(leaderAsSeenBy(caller)).contains(id(cluster.leader()));
        }
    }

    @Test
    void transferToTheCurrentLeaderSucceedsWithoutAnElection() {
        long term = term(leader);
        for (SimulatedMachine caller : cluster.machines()) {
            done(SimulatedCluster.member(caller).transferLeadershipAsync(id(leader)), QUICKLY_MS);
        }
        assertThat(term(leader)).isEqualTo(term);
        assertThat(cluster.leader()).isSameAs(leader);
    }

    @Test
    void concurrentTransfersToTheSameOrDifferentTargetsAllComplete() {
        LocalMember member = SimulatedCluster.member(leader);
        List<CompletableFuture<Void>> transfers = List.of(
                member.transferLeadershipAsync(id(others.get(0))),
                SimulatedCluster.member(others.get(1)).transferLeadershipAsync(id(others.get(0))),
                member.transferLeadershipAsync());
        transfers.forEach(transfer -> done(transfer, QUICKLY_MS));
        assertThat(cluster.leader()).isSameAs(others.get(0));

        SimulatedMachine now = others.get(0);
        transfers = List.of(
                SimulatedCluster.member(now).transferLeadershipAsync(id(leader)),
                SimulatedCluster.member(others.get(1)).transferLeadershipAsync(id(others.get(1))));
        transfers.forEach(transfer -> done(transfer, 2 * ELECTION_TIMEOUT_MS));
        assertThat(cluster.leader()).isIn(leader, others.get(1));
    }

    @Test
    void transfersUnderLoadNeitherLoseNorDuplicateAppends() {
        List<SimulatedMachine> members = List.copyOf(cluster.machines());
        Load load = new Load(cluster);
        load.begin();
        for (int round = 0; round < 12; round++) {
            cluster.runFor(cluster.random().nextInt(20, 200));
            SimulatedMachine target = members.get(round % 3);
            SimulatedMachine caller = members.get(cluster.random().nextInt(3));
            done(SimulatedCluster.member(caller).transferLeadershipAsync(id(target)), QUICKLY_MS);
            assertThat(cluster.leader()).isSameAs(target);
        }
        load.stop();
        cluster.runUntil(() -> load.inFlight == 0, ELECTION_TIMEOUT_MS, "every append ends");
        assertThat(load.failures).isEmpty();
        assertThat(load.acknowledged).hasSizeGreaterThan(1_000);
        cluster.runFor(ELECTION_TIMEOUT_MS);
        members.forEach(machine -> assertThat(appended(machine)).isEqualTo(load.acknowledged));
    }

    /** Returns the position of each payload, and asserts that none is duplicated. */
    private Map<String, Appended> appended(SimulatedMachine machine) {
        Map<String, Appended> found = new TreeMap<>();
        for (Entry entry : cluster.readAll(machine)) {
            if (entry.kind() == Entry.Kind.DATA) {
                String payload = new String(entry.payload(), UTF_8);
                assertThat(found.put(payload, new Appended(entry.index(), entry.term())))
                        .as("an earlier occurrence of %s", payload)
                        .isNull();
            }
        }
        return found;
    }

    @Test
    void transferToATargetWithAStalledDiskFailsAndTheLeaderContinues() {
        SimulatedMachine target = others.get(0);
        for (SimulatedMachine machine : cluster.machines()) {
            cluster.await(SimulatedCluster.append(machine, "before")); // opens the member's session
        }
        cluster.runFor(100);
        target.stallDiskFor(60_000_000_000L);
        CompletableFuture<Void> transfer =
                SimulatedCluster.member(others.get(1)).transferLeadershipAsync(id(target));
        cluster.runFor(700);
        List<CompletableFuture<Appended>> appends = List.of(
                SimulatedCluster.append(leader, "meanwhile"), SimulatedCluster.append(others.get(1), "meanwhile"));
        RaftException failure = failure(transfer, 2 * ELECTION_TIMEOUT_MS);
        assertThat(failure)
                .isInstanceOf(NotDoneException.class)
                .hasMessage("Leadership was not transferred: Member "
                        + id(target).brief() + " did not take over within 1000 ms; member "
                        + id(leader).brief() + " is still the leader.");
        appends.forEach(append -> {
            cluster.runUntil(append::isDone, SOON_MS, "the leader accepts appends again");
            assertThat(append).isCompleted();
        });
        assertThat(cluster.leader()).isSameAs(leader);
    }

    @Test
    void laggingTargetWithAStalledDiskDoesNotCampaign() {
        SimulatedMachine target = others.get(0);
        target.stallDiskFor(60_000_000_000L);
        cluster.await(SimulatedCluster.append(leader, "the target does not have this"));
        long term = term(target);
        assertThat(failure(
                        SimulatedCluster.member(leader).transferLeadershipAsync(id(target)), 2 * ELECTION_TIMEOUT_MS))
                .isInstanceOf(NotDoneException.class);
        assertThat(term(target)).isEqualTo(term);
        assertThat(cluster.await(SimulatedCluster.append(leader, "afterwards")).term())
                .isEqualTo(term);
    }

    @Test
    void transferToALearnerOrNonMemberIsRejected() {
        SimulatedMachine learner = cluster.machine();
        cluster.whenConfigurationIsAppended(leader, () -> cluster.cutOff(learner, cluster.othersThan(learner)));
        learner.start(MemberBootstrap.Intent.JOIN, List.of(leader.address()));
        LocalMember member = SimulatedCluster.member(others.get(0));
        cluster.runUntil(() -> member.roster().learners().size() == 1, 10_000, "there is a learner");
        for (MemberId target : List.of(id(learner), new MemberId(1, 2))) {
            assertThat(failure(member.transferLeadershipAsync(target), QUICKLY_MS))
                    .isInstanceOf(NotDoneException.class)
                    .hasMessage("Leadership was not transferred: The transfer target must be a voter other than the "
                            + "leader, but was " + target + ".");
        }
        assertThat(cluster.leader()).isSameAs(leader);
    }

    @Test
    void transferToAnUnresponsiveTargetIsRejectedImmediately() {
        SimulatedMachine target = others.get(0);
        MemberId id = id(target);
        target.crash();
        cluster.runFor(2 * ELECTION_TIMEOUT_MS);
        assertThat(failure(SimulatedCluster.member(others.get(1)).transferLeadershipAsync(id), QUICKLY_MS))
                .isInstanceOf(NotDoneException.class)
                .hasMessage("Leadership was not transferred: Member " + id.brief()
                        + " has not responded within an election timeout.");
    }

    @Test
    void transferFromASoleVoterIsRejected() {
        others.forEach(other -> cluster.await(SimulatedCluster.member(other).leaveAsync()));
        assertThat(failure(SimulatedCluster.member(leader).transferLeadershipAsync(), QUICKLY_MS))
                .isInstanceOf(NotDoneException.class)
                .hasMessage("Leadership was not transferred: No other voter has responded within an election timeout.");
    }

    @Test
    void outcomeIsUnknownIfTheCallerIsPartitionedBeforeTheResponse() {
        SimulatedMachine caller = others.get(1);
        CompletableFuture<Void> transfer = SimulatedCluster.member(caller).transferLeadershipAsync();
        cluster.runFor(0);
        cluster.cutOff(caller, cluster.othersThan(caller));
        assertThat(failure(transfer, 10 * ELECTION_TIMEOUT_MS))
                .isInstanceOf(OutcomeUnknownException.class)
                .matches(RaftException::mayHaveTakenEffect);
    }

    @Test
    void outcomeIsUnknownIfTheLeaderCrashesDuringTheTransfer() {
        SimulatedMachine target = others.get(0);
        target.stallDiskFor(60_000_000_000L); // the caller cannot form a quorum without the target
        CompletableFuture<Void> transfer =
                SimulatedCluster.member(others.get(1)).transferLeadershipAsync(id(target));
        cluster.runFor(100);
        leader.crash();
        assertThat(failure(transfer, 10 * ELECTION_TIMEOUT_MS))
                .isInstanceOf(OutcomeUnknownException.class)
                .matches(RaftException::mayHaveTakenEffect);
    }

    /** Keeps 16 appends in flight through each member and through a client, until stopped. */
    private static final class Load {
        private static final int IN_FLIGHT_EACH = 16;

        private final SimulatedCluster cluster;
        private final Map<String, Appended> acknowledged = new TreeMap<>();
        private final List<Throwable> failures = new ArrayList<>();
        private int begun;
        private int inFlight;
        private boolean isStopped;

        Load(SimulatedCluster cluster) {
            this.cluster = cluster;
        }

        void begin() {
            for (SimulatedMachine machine : cluster.machines()) {
                keepInFlight(payload -> SimulatedCluster.append(machine, payload));
            }
            List<String> via =
                    cluster.machines().stream().map(SimulatedMachine::address).toList();
            cluster.machine().startClient((loop, transport) -> {
                ThreadlessClient client = new ThreadlessClient(loop, transport, new SeededRandom(1), via);
                keepInFlight(payload -> client.append(payload.getBytes(UTF_8)));
            });
        }

        void stop() {
            isStopped = true;
        }

        private void keepInFlight(Appender appender) {
            for (int i = 0; i < IN_FLIGHT_EACH; i++) {
                append(appender);
            }
        }

        private void append(Appender appender) {
            if (isStopped) {
                return;
            }
            String payload = "payload " + begun++;
            inFlight++;
            CompletableFuture<?> unused = appender.append(payload).whenComplete((where, failure) -> {
                inFlight--;
                if (failure == null) {
                    acknowledged.put(payload, where);
                    append(appender);
                } else {
                    failures.add(failure);
                }
            });
        }

        private interface Appender {
            CompletableFuture<Appended> append(String payload);
        }
    }
}

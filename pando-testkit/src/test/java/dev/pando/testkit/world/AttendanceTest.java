package dev.pando.testkit.world;

import static dev.pando.internal.service.Attendance.Presence.GONE;
import static dev.pando.internal.service.Attendance.Presence.RESPONSIVE;
import static dev.pando.internal.service.Attendance.Presence.UNRESPONSIVE;
import static dev.pando.testkit.world.SimulatedCluster.member;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.Raft;
import dev.pando.core.membership.Change;
import dev.pando.internal.service.Attendance;
import dev.pando.internal.service.Attendance.Presence;
import dev.pando.runtime.bootstrap.MemberBootstrap;
import dev.pando.storage.directory.Admission;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Checks the {@link Attendance} that a leader shows a service: whether each member is responsive, unresponsive or gone.
 * A change makes the leader evaluate a batch even without a command. The election timeout is one second.
 */
@Tag("extended")
final class AttendanceTest extends EvaluationScenario {
    /** The attendance that the test's service, {@link #list}, has seen in each batch, on any leader. */
    private final List<Attendance> seen = new ArrayList<>();

    AttendanceTest() {
        list.beforeEachBatch(batch -> seen.add(batch.watchAttendance()));
        cluster.runFor(2_000);
        cluster.await(submit(leader, "first"));
    }

    private Presence latest(String address) {
        return seen.get(seen.size() - 1).at(address);
    }

    private List<Presence> history(SimulatedMachine host) {
        return seen.stream().map(members -> members.at(host.address())).toList();
    }

    private void awaitPresence(SimulatedMachine host, Presence expected, long withinMs) {
        cluster.runUntil(() -> latest(host.address()) == expected, withinMs, host + " is " + expected);
    }

    @Test
    void killedFollowerIsGoneUntilItRestarts() {
        second.kill();
        awaitPresence(second, GONE, 500);

        cluster.up(second, MemberBootstrap.Intent.RESUME);
        awaitPresence(second, RESPONSIVE, 500);
        assertThat(history(third)).containsOnly(RESPONSIVE);
    }

    @Test
    void memberBehindARejectingFirewallIsGoneOnlyAfterADelay() {
        cluster.resetConnections(leader, List.of(second));

        cluster.runFor(Attendance.GONE_AFTER_MS);
        assertThat(history(second)).doesNotContain(GONE);

        awaitPresence(second, GONE, 200);
    }

    @Test
    void killedLeaderIsGoneForItsSuccessor() {
        leader.kill();

        awaitPresence(leader, GONE, Attendance.GONE_AFTER_MS + 500);
        assertThat(history(third)).containsOnly(RESPONSIVE);
    }

    @Test
    void killedReadReplicaIsGone() {
        cluster.reconfigure(leader, new Change.Demote(member(third).self().id()));
        third.kill();

        awaitPresence(third, GONE, 500);
    }

    @Test
    void newLeaderFindsWithoutBackOffThatAMemberIsStillGone() {
        third.kill();
        cluster.runFor(10_000);
        for (SimulatedMachine next : List.of(second, leader, second, leader)) {
            cluster.await(transfer(cluster.leader(), next));
            cluster.await(submit(next, "command"));

            assertThat(latest(third.address())).isNotEqualTo(GONE);
            awaitPresence(third, GONE, Attendance.GONE_AFTER_MS + 150);
        }
    }

    @Test
    void memberThatHasLeftIsGone() {
        cluster.await(member(third).leaveAsync());

        awaitPresence(third, GONE, 100);
    }

    @Test
    void pausedMemberIsOnlyUnresponsive() {
        second.pauseFor(TimeUnit.SECONDS.toNanos(60));
        awaitPresence(second, UNRESPONSIVE, 1_200);
        awaitPresence(second, RESPONSIVE, 65_000);

        assertThat(history(second)).doesNotContain(GONE);
    }

    @Test
    void memberBehindASilentPartitionIsOnlyUnresponsive() {
        cluster.cutOff(second, List.of(leader, third));
        cluster.runFor(60_000);

        assertThat(history(second)).endsWith(UNRESPONSIVE).doesNotContain(GONE);
    }

    @Test
    void memberWhoseConnectionsReopenAtOnceIsNeverGone() {
        for (int i = 0; i < 10; i++) {
            cluster.resetConnections(leader, List.of(second));
            cluster.runFor(55); // long enough for one refused connection attempt
            cluster.allowConnections(leader, List.of(second));
            cluster.await(submit(leader, "command"));
            cluster.runFor(2_000);
        }

        assertThat(history(second)).endsWith(RESPONSIVE).doesNotContain(GONE);
    }

    @Test
    void newLeaderIgnoresConnectionsThatWereRefusedBeforeItsTerm() {
        cluster.resetConnections(second, List.of(third));
        cluster.runFor(10_000);
        cluster.allowConnections(second, List.of(third));
        cluster.await(transfer(leader, second));
        cluster.runFor(2_000);

        assertThat(history(third)).endsWith(RESPONSIVE).doesNotContain(GONE);
    }

    @Test
    void movedMemberIsPresentAtItsNewAddressEvenBeforeTheMembershipListsIt() {
        String oldAddress = third.address();
        third.kill();
        awaitPresence(third, GONE, 500);
        third.move();
        seen.clear();
        assertThat(third.start(MemberBootstrap.Intent.RESUME, List.of()))
                .as("the failure to start")
                .isNull();
        for (int i = 0; i < 200; i++) {
            cluster.await(submit(leader, "command"));
            cluster.runFor(10);
        }

        // For a while the member is present under its old address. It must then be present under the new one too.
        assertThat(seen)
                .filteredOn(members -> members.at(oldAddress) != GONE)
                .isNotEmpty()
                .allMatch(members -> members.at(third.address()) != GONE);
        assertThat(List.of(latest(oldAddress), latest(third.address()))).containsExactly(GONE, RESPONSIVE);
        assertThat(seen).noneMatch(members -> members.responsiveFullMembers().contains(oldAddress));
        assertThat(seen.getLast().responsiveFullMembers())
                .containsExactlyInAnyOrder(leader.address(), second.address(), third.address());
    }

    @Test
    void responsiveFullMembersIncludeReadReplicasButNoWitnessOrPausedMember() {
        SimulatedMachine witness = cluster.machine();
        witness.tune(options -> Raft.options().dataDir(Path.of("/" + witness)).witness());
        witness.start(
                MemberBootstrap.Intent.JOIN,
                new Admission(
                        List.of(leader.address()),
                        /* isReplica= */ false,
                        /* replaced= */ null,
                        /* isWitness= */ true));
        cluster.runUntil(witness::isReady, 10_000, "the witness's join");
        cluster.reconfigure(leader, new Change.Demote(member(third).self().id()));
        second.pauseFor(TimeUnit.SECONDS.toNanos(60));
        awaitPresence(second, UNRESPONSIVE, 1_200);

        assertThat(latest(witness.address())).isEqualTo(RESPONSIVE);
        assertThat(seen.getLast().responsiveFullMembers()).containsExactlyInAnyOrder(leader.address(), third.address());
    }

    @Test
    void steadyAttendanceCausesNoBatch() {
        cluster.runFor(10_000);

        assertThat(seen).hasSize(1);
    }

    @Test
    void serviceThatIgnoresTheAttendanceGetsNoBatchForIt() {
        List<Long> terms = new ArrayList<>();
        // Replaces the constructor's callback, so the service no longer calls watchAttendance.
        list.beforeEachBatch(batch -> terms.add(batch.basis().term()));
        cluster.await(transfer(leader, second));
        cluster.runFor(2_000);
        terms.clear();

        third.kill();
        cluster.runFor(5_000);

        assertThat(terms).isEmpty();
    }
}

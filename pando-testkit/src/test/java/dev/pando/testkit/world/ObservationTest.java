package dev.pando.testkit.world;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.MemberEvent;
import dev.pando.MemberEvent.Kind;
import dev.pando.Status;
import dev.pando.Vitals;
import dev.pando.core.membership.MemberId;
import dev.pando.runtime.bootstrap.MemberBootstrap;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Tests the status, metrics and events that a member reports. */
final class ObservationTest {
    private final SimulatedCluster cluster = SimulatedCluster.of(3, 1);
    private final SimulatedMachine leader = cluster.leader();
    private final List<SimulatedMachine> others = cluster.othersThan(leader);

    private static MemberId id(SimulatedMachine machine) {
        return SimulatedCluster.member(machine).self().id();
    }

    private static Status status(SimulatedMachine machine) {
        return SimulatedCluster.member(machine).status();
    }

    private static List<Kind> kinds(SimulatedMachine machine) {
        return status(machine).events().stream().map(MemberEvent::kind).toList();
    }

    @Test
    void appendsAreCountedOnAllMembers() {
        for (int i = 0; i < 50; i++) {
            cluster.await(SimulatedCluster.append(others.get(0), "payload"));
        }
        cluster.runFor(1_000);
        for (SimulatedMachine machine : cluster.machines()) {
            Vitals vitals = status(machine).vitals();
            assertThat(vitals.appends().count()).isEqualTo(50);
            assertThat(vitals.appends().bytes()).isGreaterThan(50 * 7);
            assertThat(vitals.writes().sync().count()).isGreaterThanOrEqualTo(50);
            assertThat(vitals.storage().durableIndex())
                    .isEqualTo(status(machine).lastIndex());
            assertThat(vitals.storage().logBytes())
                    .isGreaterThanOrEqualTo(vitals.appends().bytes());
            assertThat(vitals.waiting()).isEqualTo(new Vitals.Waiting(0, 0, 0));
        }
        Vitals.Latency commit = status(leader).vitals().appends().commit();
        assertThat(commit.count())
                .as("commits, including those that open sessions")
                .isBetween(50L, 55L);
        assertThat(commit.p50Micros()).isPositive().isLessThanOrEqualTo(commit.p99Micros());
        assertThat(commit.p99Micros()).isLessThanOrEqualTo(commit.maxMicros());
        assertThat(commit.totalMicros()).isGreaterThan(50 * commit.p50Micros() / 2);
        assertThat(status(others.get(0)).vitals().appends().commit().count()).isZero();
    }

    @Test
    void leaderReportsAnUnresponsiveMemberAndItsReturn() {
        SimulatedMachine unresponsive = others.get(0);
        MemberId id = id(unresponsive);
        unresponsive.crash();
        cluster.runFor(5_000);
        assertThat(status(leader).members())
                .filteredOn(member -> member.id().equals(id))
                .singleElement()
                .satisfies(member -> assertThat(member.state()).isEqualTo("unreachable"));
        MemberEvent last = last(leader);
        assertThat(last.kind()).isEqualTo(Kind.SILENT);
        assertThat(last.about()).isEqualTo(Optional.of(id));
        assertThat(status(leader).canCommit()).isTrue();

        cluster.up(unresponsive, MemberBootstrap.Intent.RESUME);
        cluster.runFor(5_000);
        assertThat(last(leader).kind()).isEqualTo(Kind.HEARD);
        assertThat(status(leader).members()).allMatch(member -> member.state().equals("ok"));
        assertThat(status(leader).members())
                .filteredOn(member -> !member.id().equals(id(leader)))
                .allMatch(member -> member.roundTripMicros() > 0 && member.percent() == 100);
    }

    private static MemberEvent last(SimulatedMachine machine) {
        List<MemberEvent> events = status(machine).events();
        return events.get(events.size() - 1);
    }

    @Test
    void memberThatCannotCommitReportsTheCause() {
        others.forEach(SimulatedMachine::crash);
        cluster.runFor(900);
        assertThat(status(leader).obstacle()).isEmpty();
        cluster.runUntil(() -> !status(leader).canCommit(), 10_000, "the leader has noticed");
        assertThat(status(leader).obstacle())
                .startsWith("This member knows of no leader. It has no connection to these voters: ")
                .contains(others.stream().map(SimulatedMachine::address).toList());
        assertThat(last(leader).kind()).isEqualTo(Kind.NO_LEADER);
    }

    @Test
    void electionIsReportedInEventsAndMetrics() {
        leader.crash();
        cluster.runFor(10_000);
        SimulatedMachine next = cluster.leader();
        assertThat(kinds(next)).containsSubsequence(Kind.NO_LEADER, Kind.ELECTION, Kind.LEADER, Kind.SILENT);
        assertThat(status(next).vitals().elections().begun()).isPositive();
        assertThat(status(next).vitals().elections().leaders()).isGreaterThanOrEqualTo(2);
    }

    @Test
    void subscriberReceivesEachEventOnceAndInOrder() {
        List<Long> received = new ArrayList<>();
        var subscription = SimulatedCluster.member(others.get(0)).onEvent(event -> received.add(event.number()));
        others.get(1).crash();
        leader.crash();
        cluster.runFor(10_000);
        List<Long> all =
                status(others.get(0)).events().stream().map(MemberEvent::number).toList();
        assertThat(received).isEqualTo(all).hasSizeGreaterThan(3);
        subscription.close();
        cluster.up(leader, MemberBootstrap.Intent.RESUME);
        cluster.runFor(10_000);
        assertThat(received).isEqualTo(all);
        assertThat(status(others.get(0)).events()).hasSizeGreaterThan(all.size());
    }

    @Test
    void repeatedDiskStallsRaiseOneEvent() {
        for (int i = 0; i < 5; i++) {
            leader.stallLogFor(800_000_000);
            cluster.await(SimulatedCluster.append(leader, "payload"));
            cluster.runFor(1_000);
        }
        assertThat(kinds(leader)).filteredOn(Kind.SLOW_DISK::equals).hasSize(1);
    }
}

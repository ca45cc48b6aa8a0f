package dev.pando.campaigns.hosts;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.Fleet;
import dev.pando.JoinException;
import dev.pando.NotDoneException;
import dev.pando.RaftOptions;
import dev.pando.StartException;
import dev.pando.client.hosts.HostRequests;
import dev.pando.core.membership.ClusterId;
import dev.pando.host.fleet.metadata.Goal;
import dev.pando.host.fleet.protocol.HostInfo;
import dev.pando.host.fleet.protocol.Request;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A host whose options omit the access policy must not open a fleet or a group that enforces one. */
@Tag("slow")
final class HostWithoutPolicyTest {

    private final FleetScenario fleet = new FleetScenario(3, /* seed= */ 1);
    private final List<SimulatedHost> first = List.copyOf(fleet.hosts());

    private void form() {
        for (SimulatedHost host : first) {
            host.tune(HostWithoutPolicyTest::withPolicy);
            host.setPeers(HostScenario.addresses(first));
            fleet.restart(host);
        }
        fleet.awaitEnrolled(first);
        fleet.create("orders");
    }

    private SimulatedHost newJoiner() {
        SimulatedHost host = fleet.hosts.add();
        host.configure(options -> options.join(first.get(0).address()));
        return host;
    }

    private static Optional<ClusterId> fleetOf(SimulatedHost host) {
        return host.runtime().fleet().flatMap(Fleet::id);
    }

    private void assertStops(SimulatedHost host) {
        assertThat(host.start()).isNull();
        fleet.eventually(() -> !host.isUp(), "the host to stop");
        assertThat(host.failure()).isInstanceOf(JoinException.class).hasMessageContaining("--access-file");
        assertThat(host.lastMember(FleetScenario.METADATA)).isNull();
    }

    @Test
    void aJoiningHostStopsAlsoWhileAnotherIsDown() {
        form();
        first.get(2).crash();

        assertStops(newJoiner());

        assertThat(fleet.state().hosts()).hasSize(3);
    }

    @Test
    void aWipedHostStopsWhenTheFleetClaimsIt() {
        form();
        SimulatedHost wiped = first.get(2);
        fleet.wipe(wiped);
        wiped.tune(UnaryOperator.identity());

        assertThat(wiped.start()).isNull();

        fleet.eventually(() -> !wiped.isUp(), "the host to stop");
        assertThat(wiped.failure()).hasMessageContaining("--access-file");
    }

    @Test
    void aFleetThatOneHostHasOpenedAdmitsOthersAndGivesThemReplicas() {
        form();
        SimulatedHost declared = newJoiner();
        declared.tune(RaftOptions::allowNoPolicy);
        fleet.restart(declared);
        fleet.awaitEnrolled(List.of(declared));
        fleet.runFor(2_000);

        SimulatedHost next = newJoiner();
        fleet.restart(next);

        fleet.awaitEnrolled(List.of(next));
        fleet.join(next, "orders", first.get(0));
    }

    @Test
    void anInvitedHostThatHasGroupsDeclinesAndKeepsServing() {
        form();
        SimulatedHost standalone = fleet.addHost();
        fleet.start(standalone, "own");
        HostRequests requests = fleet.requests();
        HostInfo inviter = fleet.await(requests.call(first.get(0).address(), new Request.Describe()));

        assertThat(fleet.failureOf(requests.call(standalone.address(), new Request.Enrol(inviter))))
                .hasMessageContaining("--access-file");

        fleet.append(standalone, "own", "entry");
        assertThat(standalone.runtime().fleet()).isEmpty();
    }

    @Test
    void aStandaloneHostJoinsAGroupOnlyWithTheOption() {
        SimulatedHost guarded = first.get(0);
        SimulatedHost open = first.get(1);
        guarded.tune(options -> options.authorizer((principal, role, group, machine) -> false));
        first.forEach(fleet::restart);
        fleet.start(guarded, "orders");

        assertThat(fleet.failureOf(open.runtime().join("orders", List.of(guarded.address()))))
                .hasMessageContaining("all members that respond enforce one");

        open.kill();
        open.tune(RaftOptions::allowNoPolicy);
        fleet.restart(open);
        fleet.join(open, "orders", guarded);
    }

    @Test
    void restartingWithoutThePolicyNeedsTheOption() {
        form();
        SimulatedHost host = first.get(2);
        host.crash();
        host.tune(UnaryOperator.identity());

        assertThat(host.start()).isInstanceOf(StartException.class).hasMessageContaining("its last run");

        host.tune(RaftOptions::allowNoPolicy);
        fleet.restart(host);
        fleet.assertIntact("orders");
    }

    @Test
    void aHostThatDeclinesAMergeKeepsServingAndEntersOnceItHasThePolicy() {
        form();
        SimulatedHost open = newOpenFleet();

        Throwable failure =
                fleet.failureOf(fleet.callerOf(first).client().repairs().merge(open.address()));

        assertThat(fleetOf(open)).isNotEqualTo(fleetOf(first.get(0)));
        fleet.append(open, "own", "entry");
        open.kill();
        open.tune(HostWithoutPolicyTest::withPolicy);
        fleet.restart(open);
        fleet.awaitEnrolled(fleet.hosts());
        assertThat(fleet.state().groups()).containsOnlyKeys("orders", "own");
        assertThat(failure).hasMessageContaining("--access-file");
    }

    @Test
    void aFleetThatEnforcesAPolicyIsNotMergedIntoOneThatDoesNot() {
        form();
        SimulatedHost open = newOpenFleet();

        assertMergeIsRejected(open, first.get(0));

        open.kill();
        open.tune(HostWithoutPolicyTest::withPolicy);
        fleet.restart(open);
        fleet.awaitEnrolled(List.of(open));
        fleet.await(fleet.callerOf(List.of(open))
                .client()
                .repairs()
                .merge(first.get(0).address()));
        assertThat(fleetOf(first.get(0))).isEqualTo(fleetOf(open));
    }

    @Test
    void aStandaloneHostThatEnforcesAPolicyIsNotMergedIntoAFleetThatDoesNot() {
        SimulatedHost guarded = first.get(0);
        guarded.tune(HostWithoutPolicyTest::withPolicy);
        fleet.restart(guarded);
        fleet.start(guarded, "orders");

        assertMergeIsRejected(newOpenFleet(), guarded);
    }

    private SimulatedHost newOpenFleet() {
        SimulatedHost open = fleet.addHost();
        Goal creation = Goal.creation(Goal.Kind.ENSURE, List.of("own"), /* replicas= */ 1);
        FleetScenario.assertDone(fleet.await(fleet.callerOf(List.of(open)).run(creation)));
        return open;
    }

    private void assertMergeIsRejected(SimulatedHost open, SimulatedHost guarded) {
        Throwable failure =
                fleet.failureOf(fleet.callerOf(List.of(open)).client().repairs().merge(guarded.address()));
        fleet.runFor(10_000);

        assertThat(failure)
                .isInstanceOf(NotDoneException.class)
                .hasMessageContainingAll(open.address(), "--access-file");
        assertThat(fleetOf(guarded)).isNotEqualTo(fleetOf(open));
    }

    @Test
    void aHostThatTheFleetHasAdmittedFollowsARebuild() {
        form();
        SimulatedHost open = first.get(2);
        open.kill();
        open.tune(RaftOptions::allowNoPolicy);
        fleet.restart(open);
        fleet.runFor(5_000);
        open.tune(UnaryOperator.identity());
        fleet.group(FleetScenario.METADATA).setStanding(GroupHistory.Standing.DELETED);
        List<SimulatedHost> lost = first.subList(1, 3);
        lost.forEach(SimulatedHost::crash);
        fleet.runFor(10_000);

        fleet.await(fleet.caller().client().rebuild());
        fleet.restart(open);

        fleet.eventually(() -> fleetOf(open).equals(fleetOf(first.get(0))), "the host to follow");
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2})
    void aClientFormsNoFleetAroundTheOnlyHostWithoutAPolicy(int number) {
        SimulatedHost open = first.get(number);
        first.forEach(host -> host.tune(HostWithoutPolicyTest::withPolicy));
        open.tune(UnaryOperator.identity());
        first.forEach(fleet::restart);

        var unused = fleet.caller().run(FleetScenario.creation("orders"));

        fleet.eventually(() -> !open.isUp(), "the host to stop");
        assertThat(open.failure()).hasMessageContaining("--access-file");
    }

    private static RaftOptions withPolicy(RaftOptions options) {
        return options.authorizer((principal, role, group, machine) -> true);
    }
}

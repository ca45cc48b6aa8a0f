package dev.pando.micrometer;

import dev.pando.Fleet;
import dev.pando.Fleet.HostState;
import dev.pando.Fleet.Operation;
import dev.pando.Fleet.Operation.State;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;

/**
 * The definition of a gauge that reads a host's view of its {@link Fleet}: the hosts that manage their groups together.
 * The fleet keeps its decisions in a Raft group (the metadata group), whose leader is the controller.
 * {@link HostMeters} registers the gauges.
 *
 * @param name the end of the meter's name
 */
record FleetGauge(String name, String description, ToLongFunction<Fleet> value) {
    private static final Set<String> UNIMPAIRED = Set.of("ok", "unknown");

    /** Returns the gauges of the host at an address. */
    static List<FleetGauge> all(String address) {
        return List.of(
                new FleetGauge(
                        "controller",
                        "1 if this host is the controller of its fleet, otherwise 0.",
                        fleet -> fleet.controller().filter(address::equals).isPresent() ? 1 : 0),
                new FleetGauge(
                        "blocked",
                        "1 if groups cannot be created, for example because there is no controller; otherwise 0.",
                        fleet -> fleet.problem().isEmpty() ? 0 : 1),
                new FleetGauge("hosts", "Hosts of the fleet.", countHosts(host -> true)),
                new FleetGauge("hosts.drained", "Hosts that are drained.", countHosts(HostState::isDrained)),
                new FleetGauge(
                        "hosts.impaired",
                        "On the controller: hosts that are unreachable, enrolling, full or unhealthy, and not drained.",
                        countHosts(host -> !host.isDrained() && !UNIMPAIRED.contains(host.condition()))),
                new FleetGauge("voters", "Voters of the metadata group.", countHosts(HostState::isVoter)),
                new FleetGauge(
                        "voters.unreachable",
                        "On the controller: voters of the metadata group that do not respond.",
                        countHosts(host -> host.isVoter() && host.condition().equals("unreachable"))),
                new FleetGauge("operations", "Running operations.", sumOverRunning(operation -> 1)),
                new FleetGauge(
                        "steps.completed",
                        "Steps that the running operations have completed.",
                        sumOverRunning(Operation::completed)),
                new FleetGauge(
                        "steps.remaining",
                        "Further steps that the running operations have planned.",
                        sumOverRunning(Operation::remaining)),
                new FleetGauge(
                        "last.failed.operation",
                        "Highest id among the recent operations that have failed, or 0.",
                        FleetGauge::lastFailedOperation));
    }

    private static ToLongFunction<Fleet> countHosts(Predicate<HostState> counted) {
        return fleet -> fleet.hosts().stream().filter(counted).count();
    }

    private static ToLongFunction<Fleet> sumOverRunning(ToLongFunction<Operation> summed) {
        return fleet -> operations(fleet, State.RUNNING).mapToLong(summed).sum();
    }

    private static Stream<Operation> operations(Fleet fleet, State state) {
        return fleet.operations().stream().filter(operation -> operation.state() == state);
    }

    private static long lastFailedOperation(Fleet fleet) {
        return operations(fleet, State.FAILED).mapToLong(Operation::id).max().orElse(0);
    }
}

package dev.pando.campaigns.disaster;

import dev.pando.testkit.Violation;
import dev.pando.testkit.cluster.FaultTargets;
import dev.pando.testkit.situation.SituationCounter;
import dev.pando.testkit.world.SimulatedMachine;
import dev.pando.testkit.world.World;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The simulated data center of a {@link FleetSimulation}: its hosts, client machines, network links and virtual time.
 * Injected faults find their targets here.
 *
 * <p>A check does not throw, but reports to {@link #violated}. {@link #pass} and {@link #await}, which advance the
 * time, throw the first reported violation.
 */
final class FleetSite implements FaultTargets {
    static final long SECOND = 1_000_000_000;
    static final Duration ELECTION_TIMEOUT = Duration.ofSeconds(1);

    /** The group of an unrelated fleet, which the workload does not use. */
    static final String UNRELATED_GROUP = "sandbox";

    /** Detects livelock. Many times the number of tasks in a whole healthy run. */
    private static final int MAX_TASKS = 10_000_000;

    private static final int JOURNAL_FILE_BYTES = 32 << 10;
    private static final long POLL_NANOS = SECOND / 50;

    final World world;

    /** The names of the groups that the workload uses. */
    final List<String> groups;

    /** Counts the rare situations that the run has reached, as a measure of coverage. */
    final SituationCounter reached;

    private final FleetListener listener;
    private final List<OperatedHost> hosts = new ArrayList<>();
    private final List<SimulatedMachine> clientMachines = new ArrayList<>();
    private @Nullable Violation violation;
    private int tasks;

    FleetSite(World world, int groupCount, SituationCounter reached, FleetListener listener) {
        this.world = world;
        this.groups =
                IntStream.range(0, groupCount).mapToObj(number -> "g" + number).toList();
        this.reached = reached;
        this.listener = listener;
        world.setJournalFileBytes(JOURNAL_FILE_BYTES);
    }

    /** Adds a machine with an empty disk, whose host has not started. */
    OperatedHost addHost() {
        OperatedHost host = new OperatedHost(this);
        hosts.add(host);
        listener.machineAdded(host.machine);
        return host;
    }

    List<OperatedHost> hosts() {
        return List.copyOf(hosts);
    }

    List<OperatedHost> hosts(Predicate<OperatedHost> condition) {
        return hosts.stream().filter(condition).toList();
    }

    Optional<OperatedHost> hostAt(String address) {
        return hosts.stream().filter(host -> host.address().equals(address)).findFirst();
    }

    static List<String> addresses(List<OperatedHost> selected) {
        return selected.stream().map(OperatedHost::address).toList();
    }

    /** Returns a machine for clients on which no process runs. */
    SimulatedMachine idleClientMachine() {
        return clientMachines.stream()
                .filter(machine -> !machine.isUp())
                .findFirst()
                .orElseGet(this::addClientMachine);
    }

    private SimulatedMachine addClientMachine() {
        SimulatedMachine machine = world.clientMachine(this::violated);
        clientMachines.add(machine);
        listener.machineAdded(machine);
        return machine;
    }

    /** Cuts the links between these hosts and all others. Clients still reach both sides. */
    void cutOff(List<OperatedHost> selected) {
        log(null, selected + " are cut off from the other hosts");
        forEachLink(selected, world.network()::cut);
    }

    void reconnect(List<OperatedHost> selected) {
        log(null, selected + " are connected again");
        forEachLink(selected, world.network()::heal);
    }

    /** Restores only the link between two hosts. */
    void reconnect(OperatedHost one, OperatedHost other) {
        log(one, "is connected to " + other + " again");
        world.network().heal(one.machine.host(), other.machine.host());
        world.network().heal(other.machine.host(), one.machine.host());
    }

    private void forEachLink(List<OperatedHost> selected, BiConsumer<String, String> action) {
        for (OperatedHost inside : selected) {
            for (OperatedHost outside : hosts(host -> !selected.contains(host))) {
                action.accept(inside.machine.host(), outside.machine.host());
                action.accept(outside.machine.host(), inside.machine.host());
            }
        }
    }

    /** Adds an event to the trace. The host is null if the event concerns no single host. */
    void log(@Nullable OperatedHost host, String event) {
        listener.happened(host == null ? null : host.machine, event);
    }

    /** Keeps only the first violation, because later ones may be its consequences. */
    void violated(Violation found) {
        if (violation == null) {
            violation = found;
        }
    }

    // Time

    long now() {
        return world.nowNanos();
    }

    void schedule(long delayNanos, Runnable task) {
        world.time().schedule(delayNanos, task);
    }

    /**
     * Runs a task after the future, outside the simulated process that completes it, so that exceptions end the run.
     */
    void after(CompletableFuture<?> future, Runnable task) {
        CompletableFuture<?> unused = future.whenComplete((result, failure) -> schedule(0, task));
    }

    /** Advances the virtual time, and runs the tasks that become due. */
    void pass(long nanos) {
        long endNanos = now() + nanos;
        while (violation == null && world.time().nextNanos() <= endNanos) {
            world.time().runNext();
            tasks++;
            if (tasks > MAX_TASKS) {
                violated(new Violation("Liveness", "livelock: tasks keep scheduling further tasks"));
            }
        }
        if (violation != null) {
            throw violation;
        }
        world.time().runFor(endNanos - now());
    }

    /** Lets time pass until the future, which must have a timeout, is done. */
    <T> T await(CompletableFuture<T> future) {
        while (!future.isDone()) {
            pass(POLL_NANOS);
        }
        return future.join();
    }

    // Faults

    @Override
    public List<SimulatedMachine> running() {
        return hosts.stream()
                .filter(OperatedHost::isUp)
                .map(host -> host.machine)
                .toList();
    }

    @Override
    public List<SimulatedMachine> runningWithClients() {
        return world.machines().stream().filter(SimulatedMachine::isUp).toList();
    }

    @Override
    public @Nullable SimulatedMachine leader() {
        return hosts.stream()
                .filter(OperatedHost::isController)
                .map(host -> host.machine)
                .findFirst()
                .orElse(null);
    }

    @Override
    public void start(SimulatedMachine machine) {
        hosts(host -> host.machine == machine && host.isSupervised()).forEach(OperatedHost::start);
    }
}

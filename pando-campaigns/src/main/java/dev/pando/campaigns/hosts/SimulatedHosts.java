package dev.pando.campaigns.hosts;

import dev.pando.Fleet;
import dev.pando.HostOptions;
import dev.pando.HostedGroup;
import dev.pando.RaftOptions;
import dev.pando.core.membership.MemberId;
import dev.pando.internal.argument.GroupNames;
import dev.pando.testkit.Violation;
import dev.pando.testkit.history.MemberHistory;
import dev.pando.testkit.invariant.Invariants;
import dev.pando.testkit.situation.Situation;
import dev.pando.testkit.situation.SituationCounter;
import dev.pando.testkit.world.SimulatedMachine;
import dev.pando.testkit.world.World;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The hosts of a simulated world, and the history of every group on them. The methods that let time pass throw the
 * first violation of an invariant in any group.
 */
public final class SimulatedHosts {
    private static final long MILLI = 1_000_000;
    private static final long SCAN_NANOS = 1_000 * MILLI;

    /** The longest time for which a condition goes unchecked while nothing happens. */
    private static final long IDLE_STEP_NANOS = 20 * MILLI;

    /** Detects livelock. Many times the number of tasks in the busiest second of a healthy run. */
    private static final int MAX_TASKS_PER_SCAN = 5_000_000;

    private final World world;
    private final Options options;
    private final SituationCounter reached;
    private final Consumer<GroupHistory> onNewGroup;
    private final List<SimulatedHost> hosts = new ArrayList<>();
    private final List<GroupHistory> histories = new ArrayList<>();
    private final Map<MemberId, GroupHistory> byMember = new HashMap<>();
    private final FleetHistory fleets = new FleetHistory(this);
    private @Nullable Violation violation;
    private long lastScanNanos;
    private int tasksSinceScan;

    /**
     * The arguments of {@link RaftOptions#host}.
     *
     * @param host the options of every host, except for the data directory
     */
    public record Options(RaftOptions host, HostOptions limits, Function<String, RaftOptions> groups) {}

    /** @param onNewGroup called when a cluster is about to be bootstrapped */
    public SimulatedHosts(World world, Options options, SituationCounter reached, Consumer<GroupHistory> onNewGroup) {
        this.world = world;
        this.options = options;
        this.reached = reached;
        this.onNewGroup = onNewGroup;
    }

    public World world() {
        return world;
    }

    SituationCounter reached() {
        return reached;
    }

    Options options() {
        return options;
    }

    public long electionTimeoutNanos() {
        return options.host().electionTimeoutMs() * MILLI;
    }

    /** Adds a machine whose host has not started. */
    public SimulatedHost add() {
        SimulatedHost host = new SimulatedHost(this);
        hosts.add(host);
        return host;
    }

    /** Adds a machine on which any failed task is a violation. */
    public SimulatedMachine newClientMachine() {
        return world.clientMachine(this::violated);
    }

    public List<SimulatedHost> all() {
        return Collections.unmodifiableList(hosts);
    }

    /** Returns the host on a machine, which must have one. */
    public SimulatedHost on(SimulatedMachine machine) {
        return hosts.stream()
                .filter(host -> host.machine() == machine)
                .findFirst()
                .orElseThrow();
    }

    // Histories

    public FleetHistory fleets() {
        return fleets;
    }

    /** Returns the history of every cluster, oldest first. */
    public List<GroupHistory> histories() {
        return Collections.unmodifiableList(histories);
    }

    /** Returns the history of the latest cluster with this name, or null. */
    public @Nullable GroupHistory latest(String name) {
        for (int i = histories.size() - 1; i >= 0; i--) {
            if (histories.get(i).name().equals(name)) {
                return histories.get(i);
            }
        }
        return null;
    }

    /** Returns the history of a member's cluster; null if the member has never taken part in one. */
    public @Nullable GroupHistory historyOf(MemberId member) {
        return byMember.computeIfAbsent(
                member,
                id -> histories.stream()
                        .filter(group -> group.history().member(id) != null)
                        .findFirst()
                        .orElse(null));
    }

    GroupHistory newHistory(String name, SimulatedHost founder) {
        reached.reachedIf(latest(name) != null, Situation.GROUP_RECREATED);
        GroupHistory group = new GroupHistory(name, world, this::violated);
        Invariants.onSharedDisk(group.history(), world::nowWithJumpsNanos).forEach(group.history()::add);
        if (name.equals(GroupNames.METADATA)) {
            fleets.observe(group);
        } else if (founder.isUp() && founder.runtime().fleet().isPresent()) {
            group.setStanding(GroupHistory.Standing.PROVISIONAL);
        }
        histories.add(group);
        onNewGroup.accept(group);
        return group;
    }

    /** Keeps only the first violation, because later ones may be its consequences. */
    public void violated(Violation found) {
        if (violation == null) {
            violation = found;
        }
    }

    /** Runs the periodic checks now, and throws the first violation so far. */
    public void scan() {
        lastScanNanos = world.nowNanos();
        tasksSinceScan = 0;
        histories.forEach(group -> group.history().scan());
        fleets.scan();
        throwViolation();
    }

    /** Throws the first violation so far, if there is one. */
    public void throwViolation() {
        if (violation != null) {
            throw violation;
        }
    }

    // Time

    public void pass(long nanos) {
        long end = world.nowNanos() + nanos;
        while (world.time().nextNanos() <= end) {
            runNext();
        }
        world.time().runFor(end - world.nowNanos());
        throwViolation();
    }

    /** Lets time pass until the condition holds, which is checked after every task. */
    public void await(BooleanSupplier condition, long withinNanos, String what) {
        await(condition, withinNanos, () -> what, () -> {
            if (world.time().nextNanos() <= world.nowNanos() + IDLE_STEP_NANOS) {
                runNext();
            } else {
                pass(IDLE_STEP_NANOS);
            }
        });
    }

    /** Like {@link #await}, for a condition that is too expensive to check after every task. */
    public void poll(BooleanSupplier condition, long withinNanos, String what) {
        poll(condition, withinNanos, () -> what);
    }

    /** @param what called after a timeout */
    public void poll(BooleanSupplier condition, long withinNanos, Supplier<String> what) {
        await(condition, withinNanos, what, () -> pass(IDLE_STEP_NANOS));
    }

    private void await(BooleanSupplier condition, long withinNanos, Supplier<String> what, Runnable step) {
        long end = world.nowNanos() + withinNanos;
        throwViolation();
        while (!condition.getAsBoolean()) {
            if (world.nowNanos() >= end) {
                throw new Violation(
                        "Liveness",
                        "timed out after " + withinNanos / MILLI + " ms waiting for " + what.get() + "; current state: "
                                + describe());
            }
            step.run();
        }
    }

    private void runNext() {
        world.time().runNext();
        throwViolation();
        if (world.nowNanos() - lastScanNanos >= SCAN_NANOS) {
            scan();
        } else if (++tasksSinceScan > MAX_TASKS_PER_SCAN) {
            throw new Violation(
                    "Liveness", "livelock: tasks keep scheduling further tasks, so virtual time does not advance");
        }
    }

    private String describe() {
        List<String> parts = new ArrayList<>();
        for (SimulatedHost host : hosts) {
            if (!host.isUp()) {
                parts.add(host + " is down" + (host.failure() == null ? "" : ": " + host.failure()));
                continue;
            }
            host.runtime()
                    .fleet()
                    .map(Fleet::problem)
                    .filter(problem -> !problem.isEmpty())
                    .ifPresent(problem -> parts.add(host + ": " + problem));
            for (HostedGroup hosted : host.runtime().groups()) {
                MemberId id = host.lastMember(hosted.name());
                GroupHistory group = id == null ? null : historyOf(id);
                MemberHistory member =
                        id == null || group == null ? null : group.history().member(id);
                parts.add((hosted.name() + " on " + (member == null ? host : member) + " " + hosted.state() + " "
                                + hosted.problem())
                        .strip());
            }
        }
        Collections.sort(parts);
        return String.join("; ", parts);
    }
}

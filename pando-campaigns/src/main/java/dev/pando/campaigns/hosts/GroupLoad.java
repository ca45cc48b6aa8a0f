package dev.pando.campaigns.hosts;

import dev.pando.MachinesStatus.MachineStatus;
import dev.pando.client.ThreadlessClient;
import dev.pando.runtime.local.LocalMember;
import dev.pando.testkit.Violation;
import dev.pando.testkit.plan.Plan;
import dev.pando.testkit.workload.Application;
import dev.pando.testkit.workload.MachineOperator;
import dev.pando.testkit.workload.Payload;
import dev.pando.testkit.world.SeededRandom;
import dev.pando.testkit.world.World;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The workload of one group name, through its members and through a client. Busy periods alternate with idle ones,
 * which are often long enough for the group to quiesce. Each cluster of that name has its own client and history.
 */
public final class GroupLoad {
    private static final long SECOND = 1_000_000_000;
    private static final int REMOTE_PER_MILLE = 300;

    /** Enough for a log's segments to grow, and for its average write to become large. */
    private static final int LARGE_WRITES = 8;

    private static final int LARGE_WRITE_BYTES = 160 << 10;

    private final GroupLoads loads;
    private final SimulatedHosts hosts;
    private final World world;
    private final Placement placement;
    private final Plan.Workload plan;
    private final SeededRandom random;
    private final @Nullable Application application;
    private final List<GroupCalls> clusters = new ArrayList<>();
    private final List<Pending> pending = new ArrayList<>();

    /** The client of the latest cluster; null until it is needed. */
    private @Nullable ThreadlessClient client;

    private CompletableFuture<?> skip = CompletableFuture.completedFuture(null);
    private long skipStartNanos;
    private long busyUntilNanos;
    private long haltedUntilNanos;
    private int largeWritesLeft;

    /** @param isCallerAlive false once the caller's process has ended, so that the call can never complete */
    private record Pending(Object caller, BooleanSupplier isCallerAlive, CompletableFuture<?> result) {}

    GroupLoad(
            GroupLoads loads,
            SimulatedHosts hosts,
            Placement placement,
            Plan.Workload plan,
            @Nullable Application application) {
        this.loads = loads;
        this.hosts = hosts;
        this.world = hosts.world();
        this.placement = placement;
        this.plan = plan;
        this.application = application;
        this.random = world.newRandom("load of " + placement.name());
    }

    public Placement placement() {
        return placement;
    }

    /** @param thinkNanos the average delay between two calls of a busy period */
    void run(long thinkNanos) {
        long delayNanos = random.nextLong(2 * thinkNanos) + 1;
        if (world.nowNanos() >= busyUntilNanos) {
            delayNanos += random.skewed(0, 12 * SECOND);
            busyUntilNanos = world.nowNanos() + delayNanos + random.skewed(SECOND / 10, 8 * SECOND);
        }
        world.time().schedule(delayNanos, () -> {
            if (loads.takeOperation()) {
                call();
                run(thinkNanos);
            }
        });
    }

    private void call() {
        GroupCalls calls = calls();
        if (calls == null) {
            return;
        }
        boolean reads = random.nextInt(100) < plan.readPercent();
        int key = random.nextInt(plan.keys());
        SimulatedHost host = random.oneOf(placement.wanted());
        LocalMember member = memberOn(host);
        ThreadlessClient remote = random.happens(REMOTE_PER_MILLE) ? client() : null;
        if (remote != null && hasCapacity(remote)) {
            track(remote, reads ? calls.read(remote, key) : calls.write(remote, loads.sound(key), payloadBytes()));
            if (application != null) {
                track(remote, application.call(calls.group().history(), remote));
            }
        } else if (member != null && hasCapacity(member)) {
            track(
                    host,
                    member,
                    reads ? calls.read(host, member, key) : calls.write(member, loads.sound(key), payloadBytes()));
            if (application != null) {
                track(host, member, application.call(calls.group().history(), member));
            }
        }
    }

    /** Makes the next few writes large. */
    public void enlargeNextWrites() {
        largeWritesLeft = LARGE_WRITES;
    }

    private int payloadBytes() {
        if (largeWritesLeft > 0) {
            largeWritesLeft--;
            return LARGE_WRITE_BYTES;
        }
        int usual = (int) random.skewed(Payload.MIN_BYTES, plan.maxPayloadBytes() + Payload.MIN_BYTES);
        return Math.max(usual, loads.takeNextWriteBytes());
    }

    /** Returns the calls to the live cluster, or null if there is none. */
    private @Nullable GroupCalls calls() {
        GroupHistory live = placement.live();
        if (live == null) {
            return null;
        }
        if (clusters.isEmpty() || clusters.get(clusters.size() - 1).group() != live) {
            closeClient();
            clusters.add(new GroupCalls(world, live, plan));
        }
        return clusters.get(clusters.size() - 1);
    }

    private @Nullable LocalMember memberOn(SimulatedHost host) {
        return placement.memberOn(host) == null ? null : host.member(placement.name());
    }

    /** A new client uses the first cluster that it finds, so it waits until no host may have an earlier one. */
    private @Nullable ThreadlessClient client() {
        if (client == null
                && placement.isSettled()
                && hosts.all().stream()
                        .allMatch(host -> placement.memberOn(host) != null
                                || (host.isResumed() && host.state(placement.name()) == null))) {
            client = loads.connect(placement.name(), random.split());
        }
        return client;
    }

    void closeClient() {
        if (client != null) {
            client.close();
            client = null;
        }
    }

    @SuppressWarnings("ReferenceEquality")
    private boolean hasCapacity(Object caller) {
        return open() < plan.depth()
                || pending.stream().filter(call -> call.caller() == caller).count() < plan.depth();
    }

    private CompletableFuture<?> track(ThreadlessClient caller, CompletableFuture<?> result) {
        pending.add(new Pending(caller, () -> true, result));
        return result;
    }

    private CompletableFuture<?> track(SimulatedHost host, LocalMember caller, CompletableFuture<?> result) {
        int process = host.machine().processes();
        pending.add(new Pending(caller, () -> host.isUp() && host.machine().processes() == process, result));
        return result;
    }

    /** Returns the number of calls that have not completed, except those whose process has ended. */
    public int open() {
        pending.removeIf(call -> call.result().isDone() || !call.isCallerAlive().getAsBoolean());
        return pending.size();
    }

    // A halted state machine

    /** Sends a command on which the state machine throws, and leaves it halted for a while. */
    public boolean poison(long forNanos) {
        GroupCalls calls = calls();
        SimulatedHost host = random.oneOf(placement.wanted());
        LocalMember member = memberOn(host);
        if (calls == null || member == null) {
            return false;
        }
        haltedUntilNanos = world.nowNanos() + forNanos;
        track(host, member, calls.write(member, loads.poison(), Payload.MIN_BYTES));
        return true;
    }

    /** Skips the command at which a state machine has halted, as an operator would. Call it periodically. */
    void tend() {
        GroupCalls calls = calls();
        boolean isSkipping = !skip.isDone() && world.nowNanos() < skipStartNanos + SECOND;
        if (calls == null || isSkipping || world.nowNanos() < haltedUntilNanos) {
            return;
        }
        LocalMember member = memberOn(random.oneOf(hosts.all()));
        List<MachineStatus> halted = member == null ? List.of() : MachineOperator.haltedOn(member);
        if (member != null && !halted.isEmpty()) {
            if (!calls.isPoison(halted.get(0).haltedIndex())) {
                calls.group()
                        .violated(new Violation(
                                "FailuresStayLocal",
                                member + " has halted without poison: "
                                        + halted.get(0).trouble()));
            }
            skipStartNanos = world.nowNanos();
            skip = MachineOperator.skipPoison(
                    member, halted.get(0), calls.group().history());
        }
    }

    // Checks at the end of a run

    /** Writes and reads through every member. */
    public List<CompletableFuture<?>> probeMembers() {
        GroupCalls calls = calls();
        List<CompletableFuture<?>> probes = new ArrayList<>();
        for (SimulatedHost host : placement.wanted()) {
            LocalMember member = memberOn(host);
            if (calls != null && member != null) {
                probes.add(track(host, member, calls.write(member, loads.sound(0), Payload.MIN_BYTES)));
                probes.add(track(host, member, calls.read(host, member, 0)));
                if (application != null) {
                    probes.add(
                            track(host, member, application.probe(calls.group().history(), member)));
                }
            }
        }
        return probes;
    }

    /** Writes through the client, and retries once, since the session may have expired during a fault. */
    public CompletableFuture<?> probeClient() {
        GroupCalls calls = calls();
        ThreadlessClient remote = client();
        if (calls == null || remote == null) {
            throw new IllegalStateException(placement.name() + " is not settled.");
        }
        return track(
                remote,
                calls.write(remote, loads.sound(0), Payload.MIN_BYTES)
                        .handle((done, failure) -> failure)
                        .thenCompose(failure -> failure == null
                                ? CompletableFuture.completedFuture(null)
                                : calls.write(remote, loads.sound(0), Payload.MIN_BYTES)
                                        .thenRun(() -> {})));
    }

    void checkStates() {
        GroupCalls calls = calls();
        for (SimulatedHost host : placement.wanted()) {
            LocalMember member = memberOn(host);
            if (calls != null && member != null) {
                calls.checkIsSame(host, member);
                if (application != null) {
                    application.readState(calls.group().history(), member);
                }
            }
        }
    }

    void verify() {
        clusters.forEach(GroupCalls::verify);
    }

    long completed() {
        return clusters.stream().mapToLong(GroupCalls::completed).sum();
    }
}

package dev.pando.testkit.world;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.pando.Appended;
import dev.pando.Entry;
import dev.pando.Listener;
import dev.pando.Raft;
import dev.pando.RaftOptions;
import dev.pando.client.ThreadlessClient;
import dev.pando.core.CoreOptions;
import dev.pando.core.Event;
import dev.pando.core.RaftCore;
import dev.pando.core.Ready;
import dev.pando.core.Role;
import dev.pando.core.SnapshotPoint;
import dev.pando.core.configuration.Configuration;
import dev.pando.core.configuration.ProtocolLevel;
import dev.pando.core.entry.EntryKind;
import dev.pando.core.entry.LogEntry;
import dev.pando.core.entry.Proposal;
import dev.pando.core.membership.Change;
import dev.pando.core.membership.MemberId;
import dev.pando.core.membership.Reconfiguration;
import dev.pando.runtime.bootstrap.MemberBootstrap;
import dev.pando.runtime.env.CoreObserver;
import dev.pando.runtime.local.LocalMember;
import dev.pando.storage.store.LogStore;
import dev.pando.transport.testing.MemoryNetwork;
import dev.pando.transport.testing.MemoryOptions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/** A simulated cluster without a generated workload or faults, for tests that script their own. */
final class SimulatedCluster implements SimulatedMachine.Owner {
    private final World world;
    private final SeededRandom random;

    /** The hook that sees each {@code Ready} of a host's member before it is processed. */
    private final Map<SimulatedMachine, Consumer<Ready>> hooks = new HashMap<>();

    /** The Raft core of each host's latest member. */
    private final Map<SimulatedMachine, RaftCore> cores = new HashMap<>();

    /** The hosts from which each host has fetched snapshots, in order. */
    private final Map<SimulatedMachine, List<SimulatedMachine>> sources = new HashMap<>();

    /** The number of reads that leaders have served by lease. */
    private int readsByLease;

    /** The lease reads that were served while another member led in a later term. */
    private final List<String> readsByLeaseTooLate = new ArrayList<>();

    SimulatedCluster(long seed) {
        this(new World(seed));
    }

    private SimulatedCluster(World world) {
        this.world = world;
        random = world.newRandom("test");
    }

    SeededRandom random() {
        return random;
    }

    /** Deletes the real directories of the state machines. */
    void deleteFiles() {
        world.close();
    }

    MemoryNetwork network() {
        return world.network();
    }

    List<SimulatedMachine> machines() {
        return world.machines();
    }

    @Override
    public CoreObserver coreObserver(SimulatedMachine machine) {
        return new CoreObserver() {
            private long applied;

            @Override
            public void onStart(RaftCore core, LogStore store) {
                cores.put(machine, core);
            }

            @Override
            public void beforeApply(RaftCore core, List<LogEntry> entries) {
                applied = entries.get(entries.size() - 1).index();
            }

            @Override
            public void onSnapshotFetched(RaftCore core, MemberId from) {
                cores.forEach((source, theirs) -> {
                    if (theirs.self().equals(from)) {
                        sources.computeIfAbsent(machine, none -> new ArrayList<>())
                                .add(source);
                    }
                });
            }

            @Override
            public void beforeSnapshotInstall(RaftCore core, SnapshotPoint point) {
                if (point.index() <= applied) {
                    throw new AssertionError(machine + " goes back from " + applied + " to " + point.index());
                }
                applied = point.index();
            }

            @Override
            public void beforeLeaseRead(RaftCore core) {
                readsByLease++;
                cores.forEach((other, theirs) -> {
                    if (theirs.role() == Role.LEADER && theirs.term() > core.term()) {
                        readsByLeaseTooLate.add(machine + " relies on its lease, and " + other + " leads.");
                    }
                });
            }

            @Override
            public void onReady(RaftCore core, Ready ready) {
                hooks.getOrDefault(machine, none -> {}).accept(ready);
            }
        };
    }

    /** Returns the hosts from which this host has fetched snapshots, in order. */
    List<SimulatedMachine> sources(SimulatedMachine machine) {
        return sources.getOrDefault(machine, List.of());
    }

    /** Runs an action once, when the member appends a configuration and before it sends that entry. */
    void whenConfigurationIsAppended(SimulatedMachine machine, Runnable then) {
        whenPersisting(
                machine,
                persist -> persist.entries().stream().anyMatch(entry -> entry.kind() == EntryKind.CONFIG),
                then);
    }

    /** Runs an action once, just before a snapshot replaces the member's log. */
    void whenSnapshotIsInstalled(SimulatedMachine machine, Runnable then) {
        whenPersisting(machine, persist -> persist.restart() != null, then);
    }

    private void whenPersisting(SimulatedMachine machine, Predicate<Ready.Persist> what, Runnable then) {
        hooks.put(machine, ready -> {
            Ready.Persist persist = ready.persist();
            if (persist != null && what.test(persist)) {
                hooks.remove(machine);
                then.run();
            }
        });
    }

    /** Returns the member's latest configuration, committed or not. */
    Configuration configuration(SimulatedMachine machine) {
        return core(machine).configuration().configuration();
    }

    /** Passes changes directly to the member's Raft core, bypassing request handling. */
    void reconfigure(SimulatedMachine machine, Change... changes) {
        core(machine).step(new Event.Reconfigure(0, Reconfiguration.of(changes)));
    }

    /** Appends an entry on the leader without any check, as a release at protocol level 1 could. */
    void appendUnchecked(int stateMachine, byte[] payload) {
        core(leader()).step(new Event.Propose(0, new Proposal(EntryKind.DATA, 0, 0, stateMachine, payload)));
        runFor(1_000);
    }

    /** Kills the member and resumes it with changed options. */
    void restart(SimulatedMachine machine, UnaryOperator<RaftOptions> options) {
        machine.kill();
        machine.tune(options);
        up(machine, MemberBootstrap.Intent.RESUME);
    }

    /** Like {@link #restart}, but only other members can show that the replay changes a result. */
    void restartWithoutResults(SimulatedMachine machine, UnaryOperator<RaftOptions> options) {
        machine.kill();
        ResultsFiles.delete(machine);
        restart(machine, options);
    }

    /** Starts members with changed options: the first bootstraps the cluster, and the others join it. */
    List<SimulatedMachine> grow(int members, UnaryOperator<RaftOptions> options) {
        return growAtLevel(members, ProtocolLevel.BASELINE, options);
    }

    /** Like {@link #grow}, but the members write the log of an earlier release until their base level is changed. */
    List<SimulatedMachine> growAtLevel(int members, int level, UnaryOperator<RaftOptions> options) {
        List<SimulatedMachine> started = new ArrayList<>();
        for (int i = 0; i < members; i++) {
            SimulatedMachine machine = machine();
            machine.setBaseLevel(level);
            machine.tune(options);
            started.add(machine);
            if (i == 0) {
                up(machine, MemberBootstrap.Intent.START);
            } else {
                up(machine, MemberBootstrap.Intent.JOIN, started.get(0));
            }
        }
        return started;
    }

    /** Lets time pass until the future has failed, and returns its exception. */
    Throwable failureOf(CompletableFuture<?> future) {
        Throwable failure = await(future.handle((value, thrown) -> thrown));
        if (failure == null) {
            throw new AssertionError("Expected a failure, but the result is " + future.join() + ".");
        }
        return failure instanceof CompletionException wrapped ? wrapped.getCause() : failure;
    }

    /** Returns the replicated time of the member's Raft core. */
    long replicatedTimeMs(SimulatedMachine machine) {
        return core(machine).replicatedTimeMs();
    }

    int readsByLease() {
        return readsByLease;
    }

    List<String> readsByLeaseTooLate() {
        return readsByLeaseTooLate;
    }

    private RaftCore core(SimulatedMachine machine) {
        return Objects.requireNonNull(cores.get(machine), machine + " never ran.");
    }

    /** Returns the first host whose member considers itself the leader. */
    SimulatedMachine leader() {
        return machines().stream()
                .filter(SimulatedCluster::leads)
                .findFirst()
                .orElseThrow(() -> new AssertionError("There is no leader; " + describe()));
    }

    /** Whether the host's member considers itself the leader. */
    static boolean leads(SimulatedMachine machine) {
        LocalMember member = machine.member();
        return member != null
                && member.status().leader().equals(Optional.of(member.self().id()));
    }

    List<SimulatedMachine> othersThan(SimulatedMachine... some) {
        List<SimulatedMachine> others = new ArrayList<>(machines());
        others.removeAll(List.of(some));
        return others;
    }

    /** Returns the other hosts in the order in which their members would campaign if this leader were lost. */
    List<SimulatedMachine> successorsOf(SimulatedMachine leader) {
        List<SimulatedMachine> order = new ArrayList<>(machines());
        order.sort(Comparator.comparing(machine -> core(machine).self()));
        Collections.rotate(order, -order.indexOf(leader));
        return order.subList(1, order.size());
    }

    /** Partitions one host from others, in both directions. */
    void cutOff(SimulatedMachine machine, List<SimulatedMachine> others) {
        others.forEach(other -> network().cutBoth(machine.host(), other.host()));
    }

    /**
     * Makes a firewall reset and refuse all connections between one host and others, until {@link #allowConnections}.
     */
    void resetConnections(SimulatedMachine machine, List<SimulatedMachine> others) {
        others.forEach(other -> network().resetConnections(machine.host(), other.host(), /* isResetting= */ true));
    }

    /** Removes the firewall of {@link #resetConnections}. */
    void allowConnections(SimulatedMachine machine, List<SimulatedMachine> others) {
        others.forEach(other -> network().resetConnections(machine.host(), other.host(), /* isResetting= */ false));
    }

    /** Lets time pass until the future is done, and returns how many milliseconds that took. */
    long millisUntil(CompletableFuture<?> future) {
        long startNanos = world.nowNanos();
        await(future);
        return (world.nowNanos() - startNanos) / 1_000_000;
    }

    /** Limits each link between one host and the others, in both directions. */
    void limitBandwidth(SimulatedMachine machine, long bytesPerSecond) {
        for (SimulatedMachine other : othersThan(machine)) {
            network().bandwidth(machine.host(), other.host(), bytesPerSecond);
            network().bandwidth(other.host(), machine.host(), bytesPerSecond);
        }
    }

    /** Adds an idle host. */
    SimulatedMachine machine() {
        return world.machine(this);
    }

    /** Adds an idle host that reports its events to another owner. */
    SimulatedMachine machine(SimulatedMachine.Owner owner) {
        return world.machine(owner);
    }

    /** Returns a cluster of voters, grown from one member. */
    static SimulatedCluster of(int members, long seed) {
        SimulatedCluster cluster = new SimulatedCluster(seed);
        cluster.grow(members);
        return cluster;
    }

    /** As {@link #of}, on disks that follow the rules of Windows. */
    static SimulatedCluster onWindows(int members, long seed) {
        World world = new World(seed);
        world.useWindowsDisks();
        SimulatedCluster cluster = new SimulatedCluster(world);
        cluster.grow(members);
        return cluster;
    }

    /** As {@link #of}, but the members lack the highest protocol level. They raise it once a test has upgraded all. */
    static SimulatedCluster ofPreviousRelease(int members, long seed, UnaryOperator<RaftOptions> options) {
        SimulatedCluster cluster = new SimulatedCluster(seed);
        for (int i = 0; i < members; i++) {
            SimulatedMachine machine = cluster.machine();
            machine.setHighestLevel(ProtocolLevel.BASELINE);
            machine.setBaseLevel(ProtocolLevel.HIGHEST);
            machine.tune(options);
            MemberBootstrap.Intent intent = i == 0 ? MemberBootstrap.Intent.START : MemberBootstrap.Intent.JOIN;
            cluster.up(machine, intent, cluster.machines().get(0));
        }
        return cluster;
    }

    /** As {@link #of}, and its members have these options. */
    static SimulatedCluster of(int members, long seed, RaftOptions options) {
        return of(members, seed, options, MemoryOptions.defaults());
    }

    /** As above, on a network with these delays. */
    static SimulatedCluster of(int members, long seed, RaftOptions options, MemoryOptions network) {
        SimulatedCluster cluster = new SimulatedCluster(new World(seed, options, CoreOptions.DEFAULT, network));
        cluster.grow(members);
        return cluster;
    }

    /** As {@link #of}, with a limit on uncommitted bytes, of which a quarter may be in flight. */
    static SimulatedCluster withUncommitted(int members, long seed, RaftOptions options, int bytes) {
        CoreOptions usual = CoreOptions.DEFAULT;
        CoreOptions bounds = new CoreOptions(
                usual.tickMs(),
                usual.electionTicks(),
                usual.heartbeatTicks(),
                bytes / 4,
                usual.maxInflightMessages(),
                bytes / 4,
                bytes,
                usual.cacheBytes(),
                usual.preVote());
        SimulatedCluster cluster = new SimulatedCluster(new World(seed, options, bounds, MemoryOptions.defaults()));
        cluster.grow(members);
        return cluster;
    }

    /** As {@link #of}, with pre-vote disabled. */
    static SimulatedCluster withoutPreVote(int members, long seed) {
        CoreOptions usual = CoreOptions.DEFAULT;
        CoreOptions bounds = new CoreOptions(
                usual.tickMs(),
                usual.electionTicks(),
                usual.heartbeatTicks(),
                usual.maxAppendBytes(),
                usual.maxInflightMessages(),
                usual.maxInflightBytes(),
                usual.maxUncommittedBytes(),
                usual.cacheBytes(),
                false);
        SimulatedCluster cluster = new SimulatedCluster(
                new World(seed, Raft.options().segmentBytes(256 << 10), bounds, MemoryOptions.defaults()));
        cluster.grow(members);
        return cluster;
    }

    void grow(int members) {
        SimulatedMachine first = world.machine(this);
        up(first, MemberBootstrap.Intent.START);
        for (int i = 1; i < members; i++) {
            up(world.machine(this), MemberBootstrap.Intent.JOIN, first);
        }
    }

    /** Starts a member and waits until it is ready. */
    void up(SimulatedMachine machine, MemberBootstrap.Intent intent, SimulatedMachine... via) {
        Exception failure = machine.start(
                intent, List.of(via).stream().map(SimulatedMachine::address).toList());
        if (failure != null) {
            throw new AssertionError(failure);
        }
        runUntil(machine::isReady, 120_000, machine + " is ready");
    }

    /** Returns a new client, which knows one member's address. */
    ThreadlessClient clientOf(SimulatedMachine via) {
        List<ThreadlessClient> clients = new ArrayList<>();
        SeededRandom random = new SeededRandom(machines().size());
        machine()
                .startClient((loop, transport) ->
                        clients.add(new ThreadlessClient(loop, transport, random, List.of(via.address()))));
        return clients.get(0);
    }

    static LocalMember member(SimulatedMachine machine) {
        return Objects.requireNonNull(machine.member(), machine + " is down.");
    }

    static CompletableFuture<Appended> append(SimulatedMachine machine, String payload) {
        return member(machine).log().appendAsync(payload.getBytes(UTF_8));
    }

    /** Reads all entries that the member has applied, through a listener. */
    List<Entry> readAll(SimulatedMachine machine) {
        List<Entry> entries = new ArrayList<>();
        long committed = member(machine).status().appliedIndex();
        try (Listener listener = member(machine).log().listen(1, 1 << 16)) {
            while (entries.size() < committed) {
                Optional<Entry> next = listener.poll(Duration.ZERO);
                if (next.isPresent()) {
                    entries.add(next.get());
                } else if (!world.time().runNext()) {
                    throw new IllegalStateException("No task is left, but the listener still lacks entries.");
                }
            }
        }
        return entries;
    }

    void runFor(long millis) {
        world.time().runFor(millis * 1_000_000);
    }

    /** Makes a call from a member take virtual time. See {@link World#block}. */
    void block(long millis) {
        world.block(millis * 1_000_000, () -> false);
    }

    /** Runs a task after a delay, even while a call {@linkplain #block blocks}. */
    void schedule(long delayMillis, Runnable task) {
        world.time().schedule(delayMillis * 1_000_000, task);
    }

    long nowMillis() {
        return world.nowNanos() / 1_000_000;
    }

    /** Lets time pass until the future is done. */
    <T> T await(CompletableFuture<T> future) {
        runUntil(future::isDone, 120_000, "a future");
        return future.join();
    }

    /** Lets virtual time pass until the condition holds, and fails at the timeout. */
    void runUntil(BooleanSupplier condition, long withinMillis, String what) {
        long end = world.nowNanos() + withinMillis * 1_000_000;
        while (!condition.getAsBoolean()) {
            if (world.nowNanos() > end || !world.time().runNext()) {
                throw new AssertionError(
                        "Not within " + withinMillis + " ms of virtual time: " + what + "; now " + describe());
            }
        }
    }

    private String describe() {
        StringBuilder text = new StringBuilder();
        for (SimulatedMachine machine : machines()) {
            LocalMember member = machine.member();
            text.append('\n').append(machine).append(' ').append(member == null ? "down" : member.status());
        }
        return text.toString();
    }
}

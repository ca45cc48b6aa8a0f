package dev.pando.campaigns.hosts;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.pando.Appended;
import dev.pando.Entry;
import dev.pando.HostOptions;
import dev.pando.Listener;
import dev.pando.Raft;
import dev.pando.RaftException;
import dev.pando.RaftOptions;
import dev.pando.core.RaftCore;
import dev.pando.runtime.local.LocalMember;
import dev.pando.testkit.history.ClusterHistory;
import dev.pando.testkit.history.MemberHistory;
import dev.pando.testkit.situation.Situation;
import dev.pando.testkit.situation.SituationCounter;
import dev.pando.testkit.situation.Situations;
import dev.pando.testkit.world.SeededRandom;
import dev.pando.testkit.world.World;
import dev.pando.transport.Packet;
import dev.pando.transport.testing.NetworkTap;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Simulated hosts for a test that decides what happens. A method that lets time pass throws if an invariant is violated
 * in any group. Before a test takes a voter's files, it must call {@link ClusterHistory#damaged}.
 */
class HostScenario {
    private static final long MILLI = 1_000_000;
    private static final long TIMEOUT_MS = 120_000;

    /** Fixed, because the default pool sizes depend on the computer that runs the test. */
    static final HostOptions LIMITS = HostOptions.defaults().threads(2).diskThreads(2);

    private final World world;
    final SimulatedHosts hosts;
    private final SeededRandom random;
    private final SituationCounter reached = new SituationCounter(situation -> {});
    private long packets;
    private BiConsumer<String, Packet> onSent = (toHost, packet) -> {};

    /** Creates a scenario without hosts. */
    HostScenario(World world, SimulatedHosts.Options options) {
        this.world = world;
        this.hosts = new SimulatedHosts(world, options, reached, this::observe);
        this.random = world.newRandom("test");
        world.network().tap(new NetworkTap() {
            @Override
            public long sent(String fromHost, String toHost, Packet packet) {
                onSent.accept(toHost, packet);
                return ++packets;
            }

            @Override
            public void arrived(long number) {}
        });
    }

    private void observe(GroupHistory group) {
        Situations.detectors(group.history(), reached, () -> false).forEach(group.history()::add);
    }

    /** Starts hosts without groups. The groups will have raw logs with small segments. */
    static HostScenario of(int hosts, long seed) {
        return of(hosts, seed, Raft.options(), group -> Raft.options().segmentBytes(64 << 10));
    }

    static HostScenario of(int hosts, long seed, RaftOptions host, Function<String, RaftOptions> groups) {
        HostScenario scenario = new HostScenario(new World(seed), new SimulatedHosts.Options(host, LIMITS, groups));
        for (int i = 0; i < hosts; i++) {
            scenario.addHost();
        }
        return scenario;
    }

    World world() {
        return world;
    }

    SeededRandom random() {
        return random;
    }

    // Hosts

    /** Adds a host and starts it. */
    SimulatedHost addHost() {
        SimulatedHost host = hosts.add();
        restart(host);
        return host;
    }

    SimulatedHost host(int number) {
        return hosts.all().get(number);
    }

    List<SimulatedHost> hosts() {
        return hosts.all();
    }

    List<SimulatedHost> othersThan(SimulatedHost... some) {
        List<SimulatedHost> others = new ArrayList<>(hosts());
        others.removeAll(List.of(some));
        return others;
    }

    /** Kills the host if it is up, starts it, and waits until it has tried to resume its replicas. */
    void restart(SimulatedHost host) {
        host.kill();
        RaftException refusal = host.start();
        if (refusal != null) {
            throw new AssertionError(host + " did not start.", refusal);
        }
        runUntil(host::isResumed, TIMEOUT_MS, host + " to resume its replicas");
    }

    void cutOff(SimulatedHost host) {
        cutOff(host, othersThan(host));
    }

    void cutOff(SimulatedHost host, List<SimulatedHost> others) {
        others.forEach(other ->
                world.network().cutBoth(host.machine().host(), other.machine().host()));
    }

    void heal() {
        world.network().healAll();
    }

    // Groups

    /** Starts a group on the first host, and joins the others. With no hosts given, uses all. */
    void grow(String group, SimulatedHost... on) {
        List<SimulatedHost> chosen = on.length == 0 ? hosts() : List.of(on);
        start(chosen.get(0), group);
        chosen.subList(1, chosen.size()).forEach(host -> join(host, group, chosen.get(0)));
    }

    LocalMember start(SimulatedHost host, String group) {
        return await(host.runtime().start(group));
    }

    LocalMember join(SimulatedHost host, String group, SimulatedHost... via) {
        return await(host.runtime().join(group, addresses(List.of(via))));
    }

    static List<String> addresses(List<SimulatedHost> hosts) {
        return hosts.stream().map(SimulatedHost::address).toList();
    }

    void leave(SimulatedHost host, String group) {
        await(member(host, group).leaveAsync());
    }

    void delete(SimulatedHost host, String group) {
        await(host.runtime().delete(group));
    }

    static LocalMember member(SimulatedHost host, String group) {
        return Objects.requireNonNull(
                host.member(group), () -> group + " is not running on " + host + ": " + host.state(group));
    }

    Appended append(SimulatedHost host, String group, String text) {
        return await(appendAsync(host, group, text));
    }

    CompletableFuture<Appended> appendAsync(SimulatedHost host, String group, String text) {
        return member(host, group).log().appendAsync(text.getBytes(UTF_8));
    }

    /** Returns the payloads that the replica has applied so far. */
    List<String> read(SimulatedHost host, String group) {
        long applied = member(host, group).status().appliedIndex();
        List<Entry> entries = new ArrayList<>();
        try (Listener listener = member(host, group).log().listen(1, 1 << 16)) {
            BooleanSupplier hasAll = () -> {
                while (entries.size() < applied) {
                    Optional<Entry> next = listener.poll(Duration.ZERO);
                    if (next.isEmpty()) {
                        return false;
                    }
                    entries.add(next.get());
                }
                return true;
            };
            runUntil(hasAll, TIMEOUT_MS, "a listener to receive " + applied + " entries");
        }
        return entries.stream()
                .filter(entry -> entry.kind() == Entry.Kind.DATA)
                .map(entry -> new String(entry.payload(), UTF_8))
                .toList();
    }

    // Observations, which send nothing and wake no group

    /** Returns the history of the latest cluster with this name. */
    GroupHistory group(String group) {
        return Objects.requireNonNull(hosts.latest(group), () -> group + " was never started.");
    }

    ClusterHistory history(String group) {
        return group(group).history();
    }

    RaftCore core(SimulatedHost host, String group) {
        return history(group).members().stream()
                .filter(member -> member.machine() == host.machine() && member.isUp())
                .findFirst()
                .orElseThrow(() -> new AssertionError(group + " is not running on " + host + "."))
                .core();
    }

    /** Returns the host of the leader that a quorum follows, or null. Followers may not know yet that it is cut off. */
    @Nullable SimulatedHost leader(String group) {
        MemberHistory leader = group(group).leader();
        return leader == null ? null : hosts.on(leader.machine());
    }

    SimulatedHost awaitLeader(String group) {
        runUntil(() -> leader(group) != null, TIMEOUT_MS, "a leader of " + group);
        return Objects.requireNonNull(leader(group));
    }

    /**
     * Waits until no Raft core of these groups, or of any if none is given, has been stepped for 3 election timeouts.
     */
    void awaitSilence(String... groups) {
        List<GroupHistory> watched = groups.length == 0
                ? hosts.histories()
                : List.of(groups).stream().map(this::group).toList();
        hosts.poll(
                () -> watched.stream().allMatch(group -> group.silentNanos() >= 3 * hosts.electionTimeoutNanos()),
                TIMEOUT_MS * MILLI,
                watched + " to fall silent");
    }

    /** Returns the number of packets sent so far, including the hosts' own. */
    long packets() {
        return packets;
    }

    /** Passes each packet that is sent from now on, and its destination, to a listener. */
    void onSent(BiConsumer<String, Packet> listener) {
        onSent = listener;
    }

    /** Returns how often a situation has occurred on any host. */
    int count(Situation situation) {
        return reached.counts().getOrDefault(situation.name(), 0);
    }

    long steps(String group) {
        return group(group).steps();
    }

    long messages(String group) {
        return group(group).messages();
    }

    // Time

    void runFor(long millis) {
        hosts.pass(millis * MILLI);
        hosts.scan();
    }

    void runUntil(BooleanSupplier condition, long withinMillis, String what) {
        hosts.await(condition, withinMillis * MILLI, what);
    }

    <T> T await(CompletableFuture<T> future) {
        runUntil(future::isDone, TIMEOUT_MS, "a future");
        return future.join();
    }

    /** Lets time pass until the future has failed, and returns its exception. */
    Throwable failureOf(CompletableFuture<?> future) {
        Throwable failure = await(future.handle((value, thrown) -> thrown));
        if (failure == null) {
            throw new AssertionError("Expected a failure, but the result is " + future.join() + ".");
        }
        return failure instanceof CompletionException wrapped ? wrapped.getCause() : failure;
    }

    /** Lets time pass until the future is done, and returns how many milliseconds that took. */
    long millisUntil(CompletableFuture<?> future) {
        long startNanos = world.nowNanos();
        await(future);
        return (world.nowNanos() - startNanos) / MILLI;
    }
}

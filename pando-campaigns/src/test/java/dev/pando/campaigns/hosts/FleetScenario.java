package dev.pando.campaigns.hosts;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.Appended;
import dev.pando.Fleet;
import dev.pando.HostOptions;
import dev.pando.Raft;
import dev.pando.RaftOptions;
import dev.pando.client.ThreadlessClient;
import dev.pando.client.hosts.HostRequests;
import dev.pando.host.fleet.metadata.Command;
import dev.pando.host.fleet.metadata.Goal;
import dev.pando.host.fleet.metadata.HostRecord;
import dev.pando.host.fleet.metadata.Metadata;
import dev.pando.host.fleet.metadata.Progress;
import dev.pando.host.fleet.protocol.Request;
import dev.pando.host.mux.Multiplexer;
import dev.pando.internal.argument.GroupNames;
import dev.pando.internal.loop.EventLoop;
import dev.pando.runtime.env.Environment;
import dev.pando.runtime.env.LoopKind;
import dev.pando.runtime.local.LocalMember;
import dev.pando.storage.Disk;
import dev.pando.testkit.world.HostObserver;
import dev.pando.testkit.world.World;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/**
 * Simulated hosts that a test administers as a fleet. Everything runs on the test's thread, in virtual time.
 *
 * <p>A fleet is a set of hosts that record their groups in a Raft group of their own, the metadata group. Its leader is
 * the controller. A caller submits a {@link Goal}, such as creating a group or draining a host (moving all replicas off
 * it), and gets a token that identifies the operation. The controller then performs the operation.
 *
 * <p>{@link #create} writes one entry to each new group: the group's name. {@link #assertIntact} checks that entry.
 *
 * <p>The hosts' election timeout is 1 s. A created group has three voters. The metadata group has three, or five in a
 * fleet of five hosts or more.
 */
final class FleetScenario extends HostScenario {
    static final String METADATA = GroupNames.METADATA;
    private static final int REPLICAS = 3;
    private static final long SESSION_TTL_MS = 900_000;

    private FleetCaller caller;

    /** Adds hosts without starting them. */
    FleetScenario(int count, long seed) {
        this(count, seed, group -> Raft.options().segmentBytes(16 << 10));
    }

    FleetScenario(int count, long seed, Function<String, RaftOptions> groups) {
        super(
                new World(seed),
                new SimulatedHosts.Options(Raft.options().electionTimeout(Duration.ofSeconds(1)), LIMITS, groups));
        world().setJournalFileBytes(64 << 10);
        IntStream.range(0, count).forEach(number -> hosts.add());
    }

    /** Starts hosts that know nothing of each other, and so form no fleet yet. */
    static FleetScenario standalone(int count, long seed) {
        FleetScenario fleet = new FleetScenario(count, seed);
        fleet.hosts().forEach(fleet::restart);
        return fleet;
    }

    static FleetScenario formed(int count, long seed) {
        return formed(count, seed, (number, options) -> options);
    }

    /** Starts hosts that list each other as peers, and waits for their fleet. */
    static FleetScenario formed(int count, long seed, BiFunction<Integer, HostOptions, HostOptions> configure) {
        FleetScenario fleet = new FleetScenario(count, seed);
        for (SimulatedHost host : fleet.hosts()) {
            host.configure(options -> configure.apply(host.machine().number(), options));
            host.setPeers(addresses(fleet.hosts()));
            fleet.restart(host);
        }
        fleet.awaitEnrolled(fleet.hosts());
        int metadataVoters = count < 5 ? 3 : 5;
        fleet.eventually(() -> fleet.voters(METADATA).size() == metadataVoters, "the metadata group's voters");
        fleet.runFor(100);
        return fleet;
    }

    void eventually(BooleanSupplier condition, String what) {
        hosts.poll(condition, Duration.ofMinutes(2).toNanos(), what);
    }

    void awaitEnrolled(List<SimulatedHost> expected) {
        eventually(() -> expected.stream().allMatch(this::isEnrolled), expected + " to be enrolled");
    }

    /** Whether the fleet has recorded the host, and the host knows this fleet and its controller. */
    private boolean isEnrolled(SimulatedHost host) {
        HostRecord record = state().hosts().get(host.address());
        if (record == null || !record.isEnrolled()) {
            return false;
        }
        return host.runtime()
                .fleet()
                .filter(view -> view.id().equals(Optional.of(state().lineage().id())))
                .filter(view -> view.controller().isPresent())
                .isPresent();
    }

    /** Returns the state of the metadata group. */
    Metadata state() {
        return hosts.fleets().state();
    }

    /** Returns the history of the cluster that the fleet has recorded. */
    @Override
    GroupHistory group(String name) {
        return name.equals(METADATA)
                ? hosts.fleets().metadata()
                : hosts.fleets().active(name);
    }

    SimulatedHost controller() {
        return awaitLeader(METADATA);
    }

    List<SimulatedHost> voters(String name) {
        return group(name).configuration().voters().stream()
                .map(voter -> at(voter.address()))
                .toList();
    }

    SimulatedHost at(String address) {
        return hosts().stream()
                .filter(host -> host.address().equals(address))
                .findFirst()
                .orElseThrow();
    }

    /** Returns the running hosts that have a replica with this name, in any state. */
    List<SimulatedHost> holders(String name) {
        return hosts().stream().filter(host -> host.state(name) != null).toList();
    }

    // Calls

    /** Returns a caller that knows all hosts. */
    FleetCaller caller() {
        if (caller == null) {
            caller = callerOf(hosts());
        }
        return caller;
    }

    FleetCaller callerOf(List<SimulatedHost> via) {
        return new FleetCaller(hosts, via);
    }

    /** Starts a client process that sends requests directly to individual hosts. */
    HostRequests requests() {
        Environment process = hosts.newClientMachine().startHost(LIMITS, new HostObserver() {});
        Supplier<EventLoop> loops = () -> process.loop(LoopKind.RAFT, "requests", failure -> {});
        return new HostRequests(
                Multiplexer.forClient(process.transport(), loops).channels(Multiplexer.ADMIN), loops.get());
    }

    static Goal creation(String... names) {
        return Goal.creation(Goal.Kind.CREATE, List.of(names), REPLICAS);
    }

    static Goal drain(SimulatedHost host) {
        return Goal.moves(Goal.Kind.DRAIN, List.of(host.address()), /* parallelism= */ 1);
    }

    static Goal rebalance() {
        return Goal.moves(Goal.Kind.REBALANCE, List.of(), /* parallelism= */ 1);
    }

    /** Lets a drained host receive replicas again. */
    void undrain(SimulatedHost host) {
        Request.Commit request = new Request.Commit(new Command.Undrain(host.address()));
        await(requests().call(host.address(), request));
    }

    /** Starts an operation, and returns its token. */
    long submit(Goal goal) {
        return await(caller().submit(goal));
    }

    Progress awaitEnd(long token) {
        eventually(
                () -> !state().isRunning(token),
                "the end of " + state().operation(token).summary());
        return state().operation(token).progress();
    }

    void awaitDone(long token) {
        assertDone(awaitEnd(token));
    }

    static void assertDone(Progress end) {
        assertThat(end.state()).as(end.message()).isEqualTo(Fleet.Operation.State.DONE);
    }

    void run(Goal goal) {
        awaitDone(submit(goal));
    }

    void create(String... names) {
        run(creation(names));
        List.of(names).forEach(this::writeName);
    }

    void writeName(String name) {
        await(write(hosts(), name, name));
    }

    /** Appends through a new client that knows only these hosts. */
    CompletableFuture<Appended> write(List<SimulatedHost> via, String name, String text) {
        FleetCaller process = callerOf(via);
        ThreadlessClient client =
                process.connections().threadlessClient(name, process.newLoop(), random().split(), SESSION_TTL_MS);
        return client.append(text.getBytes(UTF_8)).whenComplete((done, failure) -> client.close());
    }

    /** Waits until only the three voters of each group have a replica, and checks their data. */
    void assertIntact(String... names) {
        for (String name : names) {
            eventually(() -> isSettled(name), name + " to have three replicas with the whole log");
            assertThat(voters(name))
                    .hasSize(REPLICAS)
                    .allSatisfy(host -> assertThat(read(host, name)).containsExactly(name));
        }
        hosts.scan();
    }

    private boolean isSettled(String name) {
        if (group(name).configuration().servers().size() != REPLICAS) {
            return false;
        }
        boolean onlyVotersHaveReplicas = Set.copyOf(holders(name)).equals(Set.copyOf(voters(name)));
        return onlyVotersHaveReplicas && voters(name).stream().allMatch(host -> runsCaughtUpVoter(host, name));
    }

    private boolean runsCaughtUpVoter(SimulatedHost host, String name) {
        LocalMember member = host.member(name);
        if (member == null) {
            return false;
        }
        boolean isVoter = group(name).configuration().isVoter(member.self().id());
        return isVoter && member.status().appliedIndex() == history(name).committedIndex();
    }

    // Disks

    /** Kills a host, and returns its files by their paths in the data directory. */
    Map<Path, byte[]> copyDisk(SimulatedHost host) {
        host.kill();
        Map<Path, byte[]> files = new TreeMap<>();
        host.disk().files().forEach((path, bytes) -> files.put(host.dataDir().relativize(path), bytes));
        return files;
    }

    /** Kills a host and empties its disk. The invariant checks are told to expect the loss. */
    void wipe(SimulatedHost host) {
        host.kill();
        hosts.histories().forEach(group -> group.history().damaged(host.machine()));
        host.disk().wipe();
    }

    /** Restarts a host whose disk holds only these files from {@link #copyDisk}. */
    void restartWith(SimulatedHost host, Map<Path, byte[]> files) throws IOException {
        wipe(host);
        for (Map.Entry<Path, byte[]> copied : files.entrySet()) {
            Path path = host.dataDir().resolve(copied.getKey());
            host.disk().createDirectories(path.getParent());
            try (Disk.File file = host.disk().create(path)) {
                file.write(ByteBuffer.wrap(copied.getValue()), 0);
            }
        }
        host.noteCopiedDisk();
        restart(host);
    }
}

package dev.pando.testkit;

import dev.pando.Member;
import dev.pando.NoLeaderException;
import dev.pando.PandoClient;
import dev.pando.Raft;
import dev.pando.RaftOptions;
import dev.pando.runtime.bootstrap.MemberLauncher;
import dev.pando.testkit.inprocess.InProcessNetwork;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A cluster of real members in one JVM, for ordinary tests. The members run on real threads and in real time, keep
 * their data in a temporary directory, and communicate over an {@link InProcessNetwork}, so no port is opened. Member
 * {@code i} has the address {@code member-i:1}. Thread-safe.
 *
 * <p>A method that takes a {@link Member} also accepts the handle from before a restart, and throws
 * {@link IllegalArgumentException} for a member of another cluster. After {@link #close}, methods that need running
 * members throw {@link IllegalStateException}.
 *
 * @apiNote Application API.
 */
public final class TestCluster implements AutoCloseable {
    private static final int DEFAULT_SIZE = 3;
    private static final Duration MIN_TIMEOUT = Duration.ofSeconds(30);
    private static final int TIMEOUT_IN_ELECTION_TIMEOUTS = 20;

    /** Replaces the default segment size: segments are preallocated and scanned, which slows every start. */
    private static final int SEGMENT_BYTES = 256 << 10;

    private final RaftOptions options;
    private final Path directory;
    private final InProcessNetwork network = new InProcessNetwork();

    /** The latest process of each member, running or not. Changed only while holding this object's monitor. */
    private final List<TestProcess> processes = new CopyOnWriteArrayList<>();

    /** Guarded by this object's monitor. */
    private final List<PandoClient> clients = new ArrayList<>();

    private volatile boolean isClosed;

    private TestCluster(RaftOptions options, Path directory) {
        this.options = options;
        this.directory = directory;
    }

    /** Starts three members; see {@link #start(int, RaftOptions)}. */
    public static TestCluster start(RaftOptions options) {
        return start(DEFAULT_SIZE, options);
    }

    /**
     * Starts members, and returns once all have joined. If one fails to start, everything is cleaned up.
     *
     * @param options the options and state machines of every member. The cluster replaces the data directory,
     *     {@code ephemeral()}, the advertised address and the transport, and lowers the default segment size to
     *     256 KiB
     * @throws IllegalArgumentException if the size is below 1, or an option conflicts with {@link
     *     RaftOptions#transport}
     */
    public static TestCluster start(int size, RaftOptions options) {
        Objects.requireNonNull(options, "options");
        if (size < 1) {
            throw new IllegalArgumentException(
                    "A test cluster needs at least 1 member, but the size was " + size + ".");
        }
        TestCluster cluster = new TestCluster(options, createDirectory());
        try {
            cluster.processes.add(
                    cluster.launch(0, options, placed -> MemberLauncher.startOnNewNetwork(placed, address(0))));
            for (int i = 1; i < size; i++) {
                cluster.addMember();
            }
            return cluster;
        } catch (RuntimeException | Error e) {
            try {
                cluster.close();
            } catch (RuntimeException notClosed) {
                e.addSuppressed(notClosed);
            }
            throw e;
        }
    }

    private static Path createDirectory() {
        try {
            return Files.createTempDirectory("pando-test-cluster-");
        } catch (IOException e) {
            throw new UncheckedIOException("Cannot create the test cluster's directory. Check java.io.tmpdir.", e);
        }
    }

    private TestProcess launch(int index, RaftOptions given, Function<RaftOptions, Member> how) {
        boolean hasDefaultSegments = given.segmentBytes() == Raft.options().segmentBytes();
        RaftOptions placed = given.segmentBytes(hasDefaultSegments ? SEGMENT_BYTES : given.segmentBytes())
                .dataDir(directory.resolve(host(index)))
                .advertise(address(index));
        return TestProcess.start(placed, network.transport(host(index)), how);
    }

    /** Adds a member with the options that the cluster was started with; see {@link #addMember(RaftOptions)}. */
    public Member addMember() {
        return addMember(options);
    }

    /**
     * Adds a member with an empty data directory, and returns once it has joined. Earlier partitions do not affect it.
     * If the join fails, this method throws what {@link RaftOptions#join} throws, and the next member gets the index.
     *
     * @param options the member's options and state machines, adjusted as for {@link #start(int, RaftOptions)}
     */
    public synchronized Member addMember(RaftOptions options) {
        Objects.requireNonNull(options, "options");
        checkOpen();
        int index = processes.size();
        Path leftover = directory.resolve(host(index));
        if (Files.exists(leftover)) { // from a failed join
            deleteDirectory(leftover);
        }
        processes.add(launch(index, options, placed -> placed.join(address(index), addresses())));
        return member(index);
    }

    /**
     * Adds a {@linkplain RaftOptions#witness witness}, and returns once it votes. It takes only the election timeout,
     * the join timeout and the maximum entry size from the cluster's options. For a witness with other options, use
     * {@link #addMember(RaftOptions)}.
     */
    public Member addWitness() {
        return addMember(Raft.options()
                .witness()
                .electionTimeout(Duration.ofMillis(options.electionTimeoutMs()))
                .joinTimeout(options.joinTimeout())
                .maxEntryBytes(options.maxEntryBytes()));
    }

    private List<Member> handles() {
        return processes.stream().<Member>map(TestProcess::member).toList();
    }

    private static String host(int index) {
        return "member-" + index;
    }

    private static String address(int index) {
        return host(index) + ":1";
    }

    private List<String> addresses() {
        return IntStream.range(0, processes.size())
                .mapToObj(TestCluster::address)
                .toList();
    }

    /**
     * Returns the latest handle of a member, which may be stopped.
     *
     * @param index the member's position in start order, from 0
     */
    public Member member(int index) {
        if (index < 0 || index >= processes.size()) {
            throw new IllegalArgumentException(
                    "The test cluster has no member " + index + ". Use 0 to " + (processes.size() - 1) + ".");
        }
        return processes.get(index).member();
    }

    /** Returns the running members in start order, including witnesses and partitioned ones. */
    public List<Member> members() {
        return handles().stream().filter(member -> !member.closed().isDone()).toList();
    }

    /**
     * Connects a new client, which is closed with the cluster. Partitions do not affect clients: they reach every
     * running member, and fail over to one that has a leader.
     *
     * @throws NoLeaderException if no member responds within the timeout of {@link #awaitLeader()}
     */
    public PandoClient newClient() {
        checkOpen();
        PandoClient client = PandoClient.connect(() -> network.transport("client"), addresses(), timeout());
        synchronized (this) {
            if (!isClosed) {
                clients.add(client);
                return client;
            }
        }
        client.close();
        throw closed();
    }

    /** Like {@link #awaitLeader(Duration)}, for 30 s or 20 election timeouts, whichever is longer. */
    public Member awaitLeader() {
        return awaitLeader(timeout());
    }

    /**
     * Waits until one of the members that are running now leads and can commit: it has committed an entry of its term,
     * and a quorum has confirmed its leadership during this call. A partitioned leader that has yet to step down is
     * therefore never returned, and neither is a witness. Nothing is appended to the log.
     *
     * @throws NoLeaderException on timeout; the message gives the state of each member
     * @throws dev.pando.InterruptedOperationException if the thread is interrupted (its interrupt status stays set)
     */
    public Member awaitLeader(Duration timeout) {
        checkOpen();
        return TestClusterLeader.await(handles(), timeout);
    }

    private Duration timeout() {
        Duration scaled = Duration.ofMillis((long) TIMEOUT_IN_ELECTION_TIMEOUTS * options.electionTimeoutMs());
        return scaled.compareTo(MIN_TIMEOUT) > 0 ? scaled : MIN_TIMEOUT;
    }

    /**
     * Stops a member as {@link Member#close} does, and keeps its data. A leader first transfers leadership; to prevent
     * that, use {@link #crash}. Does nothing if the member is already stopped.
     */
    public void stop(Member member) {
        member(indexOf(member)).close();
    }

    /**
     * Stops a member as if its process were killed. Its connections break, and it writes nothing more: it transfers no
     * leadership, takes no last checkpoint and does not close its log. Its pending calls and {@link Member#closed}
     * fail. Does nothing if the member is already stopped.
     *
     * <p>The JVM goes on, so the state machines and a custom log store are still closed, to free their resources.
     */
    public void crash(Member member) {
        processes.get(indexOf(member)).crash();
    }

    /**
     * Starts a member again with its data and its latest options, after stopping it if it is running. It catches up in
     * the background.
     *
     * @return the member's new handle; the old one stays closed
     */
    public synchronized Member restart(Member member) {
        return restart(member, processes.get(indexOf(member)).options());
    }

    /**
     * Like {@link #restart(Member)}, with other options or other state machine code. If the start fails, this method
     * throws what {@link RaftOptions#resume} throws, and the member stays stopped with its earlier options.
     *
     * @param options all of the member's options and state machines, adjusted as for {@link #start(int, RaftOptions)}
     */
    public synchronized Member restart(Member member, RaftOptions options) {
        Objects.requireNonNull(options, "options");
        int index = indexOf(member);
        checkOpen();
        member(index).close();
        processes.set(index, launch(index, options, placed -> placed.resume(address(index))));
        return member(index);
    }

    /**
     * Separates the given members from all other members until {@link #heal}, also across restarts. The given members
     * still reach each other; pass one to isolate it. Earlier partitions remain.
     *
     * @throws IllegalArgumentException if no member or every member is given
     */
    public void partition(Member... side) {
        checkOpen();
        List<String> inside =
                Stream.of(side).map(member -> host(indexOf(member))).toList();
        List<String> outside = IntStream.range(0, processes.size())
                .mapToObj(TestCluster::host)
                .filter(host -> !inside.contains(host))
                .toList();
        if (inside.isEmpty() || outside.isEmpty()) {
            throw new IllegalArgumentException(
                    "A partition needs members on both sides, but " + (processes.size() - outside.size()) + " of "
                            + processes.size() + " were given. Pass one side only.");
        }
        network.partition(inside, outside);
    }

    /** Removes all partitions. The members reconnect in the background. */
    public void heal() {
        network.heal();
    }

    private int indexOf(Member member) {
        Objects.requireNonNull(member, "member");
        for (int i = 0; i < processes.size(); i++) {
            if (member(i).self().id().equals(member.self().id())) {
                return i;
            }
        }
        throw new IllegalArgumentException("Member " + member.self()
                + " does not belong to this test cluster. Pass a handle from member(), members() or awaitLeader().");
    }

    private void checkOpen() {
        if (isClosed) {
            throw closed();
        }
    }

    private static IllegalStateException closed() {
        return new IllegalStateException("The test cluster is closed. Start a new one.");
    }

    /** Closes the clients and members, which ends their threads, and deletes the data. Idempotent. */
    @Override
    public void close() {
        List<Runnable> steps = new ArrayList<>();
        synchronized (this) {
            if (isClosed) {
                return;
            }
            isClosed = true;
            clients.forEach(client -> steps.add(client::close));
        }
        // The data is discarded, so a leadership transfer would only take time.
        processes.forEach(process -> steps.add(process.member()::closeImmediately));
        handles().forEach(member -> steps.add(member::close)); // waits for the last notifications
        steps.add(() -> deleteDirectory(directory));
        runAll(steps);
    }

    /** Runs every step, and then throws the first failure. */
    private static void runAll(List<Runnable> steps) {
        RuntimeException first = null;
        for (Runnable step : steps) {
            try {
                step.run();
            } catch (RuntimeException e) {
                if (first == null) {
                    first = e;
                } else {
                    first.addSuppressed(e);
                }
            }
        }
        if (first != null) {
            throw first;
        }
    }

    private static void deleteDirectory(Path directory) {
        try (Stream<Path> paths = Files.walk(directory)) {
            for (Path path : paths.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(path);
            }
        } catch (IOException e) {
            throw new UncheckedIOException("Cannot delete the test cluster's directory " + directory + ".", e);
        }
    }

    /** Returns the directory that holds the members' data. */
    Path directory() {
        return directory;
    }

    @Override
    public String toString() {
        return "TestCluster with " + members().size() + " of " + processes.size() + " members running, in " + directory;
    }
}

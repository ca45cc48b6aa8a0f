package dev.pando.testkit.guard;

import dev.pando.CompactionPolicy;
import dev.pando.Entry;
import dev.pando.Raft;
import dev.pando.RaftOptions;
import dev.pando.client.ThreadlessClient;
import dev.pando.internal.loop.EventLoop;
import dev.pando.runtime.bootstrap.MemberBootstrap;
import dev.pando.runtime.env.Environment;
import dev.pando.runtime.env.LoopKind;
import dev.pando.runtime.local.LocalMember;
import dev.pando.storage.Disk;
import dev.pando.testkit.world.SeededRandom;
import dev.pando.transport.Transport;
import dev.pando.transport.testing.ManualScheduler;
import dev.pando.transport.testing.MemoryNetwork;
import dev.pando.transport.testing.MemoryOptions;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Flow;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntConsumer;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;

/**
 * Three production members on one thread, in virtual time. There are no faults and all delays are fixed, so every run
 * is identical.
 */
final class CountedCluster {
    /** Tests use less than an eighth of this, so no second segment is preallocated, which would dominate the writes. */
    private static final int SEGMENT_BYTES = 64 << 20;

    /** The timeout for a whole test, in virtual time. */
    private static final long LIMIT_NANOS = 600_000_000_000L;

    private final ManualScheduler time = new ManualScheduler();
    private final Timing timing;
    private final Api api;
    private final MemoryNetwork network;
    private final Tally tally = new Tally();
    private final LocalMember leader;
    private final Function<byte[], CompletableFuture<?>> submitter;

    /** The entries that the subscribers of a raw log have read, together. */
    private long entriesRead;

    /** Where the application submits its commands. */
    enum Route {
        LEADER,
        FOLLOWER,
        CLIENT_OF_LEADER,
        CLIENT_OF_FOLLOWER,
        /** Sixteen clients of the leader, in turn. */
        SEPARATE_CLIENTS
    }

    /** How the application uses the cluster. */
    enum Api {
        STATE_MACHINE,
        /** A raw log with a subscriber on each member, which reads every payload. */
        RAW_LOG
    }

    /**
     * The fixed delays.
     *
     * @param diskNanos a write to the log, with its fsync
     * @param networkNanos a packet, one way
     * @param applicationNanos the application's work for each command
     */
    record Timing(long diskNanos, long networkNanos, long applicationNanos) {
        /** A local network. With many commands in flight, the application is the limit, not the round trip. */
        static final Timing LOCAL = new Timing(1_000_000, 100_000, 5_000);
    }

    CountedCluster(Route route) {
        this(route, Timing.LOCAL, Api.STATE_MACHINE);
    }

    CountedCluster(Timing timing, Api api) {
        this(Route.LEADER, timing, api);
    }

    CountedCluster(Route route, Timing timing, Api api) {
        this.timing = timing;
        this.api = api;
        long delayNanos = timing.networkNanos();
        network = new MemoryNetwork(
                time, new SeededRandom(0), MemoryOptions.defaults().withDelays(delayNanos, delayNanos));
        leader = up(1, MemberBootstrap.Intent.START, List.of());
        LocalMember follower = up(2, MemberBootstrap.Intent.JOIN, List.of(address(1)));
        up(3, MemberBootstrap.Intent.JOIN, List.of(address(1)));
        submitter = switch (route) {
            case LEADER -> api == Api.RAW_LOG ? leader.log()::appendAsync : leader.machine(Counter.TYPE)::submitAsync;
            case FOLLOWER -> follower.machine(Counter.TYPE)::submitAsync;
            case CLIENT_OF_LEADER -> clientOf(1, 4);
            case CLIENT_OF_FOLLOWER -> clientOf(2, 4);
            case SEPARATE_CLIENTS -> separateClients();
        };
    }

    private Function<byte[], CompletableFuture<?>> separateClients() {
        List<Function<byte[], CompletableFuture<?>>> clients =
                IntStream.range(4, 20).mapToObj(number -> clientOf(1, number)).toList();
        AtomicInteger calls = new AtomicInteger();
        return command -> clients.get(calls.getAndIncrement() % clients.size()).apply(command);
    }

    private Function<byte[], CompletableFuture<?>> clientOf(int member, int number) {
        ThreadlessClient client = new ThreadlessClient(
                new CountedLoop(time, tally, 0),
                new CountedTransport(network.transport(host(number)), tally),
                new SeededRandom(number),
                List.of(address(member)));
        return command -> client.submit(Counter.TYPE, command);
    }

    private LocalMember up(int number, MemberBootstrap.Intent intent, List<String> via) {
        RaftOptions options = Raft.options()
                .dataDir(Path.of("/data"))
                .segmentBytes(SEGMENT_BYTES)
                .compaction(CompactionPolicy.never());
        if (api == Api.STATE_MACHINE) {
            options = options.machine(Counter.TYPE, Counter::new);
        }
        MemberBootstrap.Started started =
                new MemberBootstrap(new Host(number), options).start(intent, address(number), via);
        runUntil(() -> started.ready().isDone());
        started.ready().join();
        if (api == Api.RAW_LOG) {
            started.member().log().publisher(1, Runnable::run).subscribe(new Reader());
        }
        return started.member();
    }

    private static String host(int number) {
        return "127.0.0." + number;
    }

    private static String address(int number) {
        return host(number) + ":10240";
    }

    private void runUntil(BooleanSupplier condition) {
        while (!condition.getAsBoolean()) {
            if (time.nowNanos() > LIMIT_NANOS || !time.runNext()) {
                throw new AssertionError("The members have stopped, or got stuck: " + leader.status());
            }
        }
    }

    Tally tally() {
        return tally;
    }

    long entriesRead() {
        return entriesRead;
    }

    /** Submits commands of 256 bytes, at most {@code inFlight} at a time, and waits until the cluster is idle. */
    void runCommands(int commands, int inFlight) {
        runCommands(commands, inFlight, 256, completed -> {});
    }

    /** @param onCompleted receives the number of completed commands whenever it grows */
    void runCommands(int commands, int inFlight, int bytes, IntConsumer onCompleted) {
        Application application = new Application(new byte[bytes], commands, inFlight, onCompleted);
        application.scheduleNext();
        runUntil(() -> application.completed == commands);
        time.runFor(20_000_000);
    }

    /** Submits commands at the given intervals, whether or not earlier ones have completed. Returns their latencies. */
    List<Long> runArrivals(int commands, LongSupplier intervalNanos) {
        List<Long> latencies = new ArrayList<>();
        for (int i = 0; i < commands; i++) {
            long startNanos = nowNanos();
            submitter.apply(new byte[256]).thenRun(() -> latencies.add(nowNanos() - startNanos));
            time.runFor(intervalNanos.getAsLong());
        }
        runUntil(() -> latencies.size() == commands);
        return latencies;
    }

    long nowNanos() {
        return time.nowNanos();
    }

    private final class Reader implements Flow.Subscriber<Entry> {
        @Override
        public void onSubscribe(Flow.Subscription subscription) {
            subscription.request(Long.MAX_VALUE);
        }

        @Override
        public void onNext(Entry entry) {
            if (entry.kind() == Entry.Kind.DATA && entry.payloadBuffer().hasRemaining()) {
                entriesRead++;
            }
        }

        @Override
        public void onError(Throwable failure) {
            throw new AssertionError(failure);
        }

        @Override
        public void onComplete() {
            throw new AssertionError("The log has ended.");
        }
    }

    /** A single-threaded application that submits a command whenever the in-flight limit allows. */
    private final class Application {
        private final byte[] command;
        private final IntConsumer onCompleted;
        private final int commands;
        private final int inFlight;
        private int submitted;
        private int completed;
        private boolean busy;

        Application(byte[] command, int commands, int inFlight, IntConsumer onCompleted) {
            this.command = command;
            this.onCompleted = onCompleted;
            this.commands = commands;
            this.inFlight = inFlight;
        }

        void scheduleNext() {
            if (!busy && submitted < commands && submitted - completed < inFlight) {
                busy = true;
                time.schedule(timing.applicationNanos(), this::submit);
            }
        }

        private void submit() {
            busy = false;
            submitted++;
            submitter.apply(command).thenRun(() -> {
                onCompleted.accept(++completed);
                scheduleNext();
            });
            scheduleNext();
        }
    }

    /** One member's environment. */
    private final class Host implements Environment {
        private final Disk disk = new CountedDisk(tally);
        private final Transport transport;
        private final SeededRandom random;

        Host(int number) {
            transport = new CountedTransport(network.transport(host(number)), tally);
            random = new SeededRandom(number);
        }

        @Override
        public EventLoop loop(LoopKind kind, String name, Consumer<Throwable> onFailure) {
            return new CountedLoop(time, tally, name.endsWith("-writer") ? timing.diskNanos() : 0);
        }

        @Override
        public Disk disk() {
            return disk;
        }

        @Override
        public Transport transport() {
            return transport;
        }

        @Override
        public long random() {
            return random.nextLong();
        }

        @Override
        public void close() {
            transport.close();
        }
    }
}

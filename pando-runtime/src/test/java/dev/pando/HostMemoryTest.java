package dev.pando;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pando.core.Event;
import dev.pando.core.RaftCore;
import dev.pando.host.runtime.HostRuntime;
import dev.pando.internal.call.StartWatch;
import dev.pando.internal.limit.HeapLimit;
import dev.pando.internal.loop.EventLoop;
import dev.pando.runtime.FakeReplica;
import dev.pando.runtime.bootstrap.MemberLauncher;
import dev.pando.runtime.env.CoreObserver;
import dev.pando.runtime.env.Environment;
import dev.pando.runtime.env.HostBudgets;
import dev.pando.runtime.env.MemoryBudgets;
import dev.pando.testsupport.RealClock;
import java.io.InputStream;
import java.io.OutputStream;
import java.lang.management.ManagementFactory;
import java.lang.ref.WeakReference;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import javax.management.JMException;
import javax.management.ObjectName;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What the replicas of real hosts keep in memory. */
@Tag("real-clock")
@Tag("slow")
final class HostMemoryTest {
    private static final String LOOPBACK = "127.0.0.1:0";
    private static final byte[] PAYLOAD = new byte[64 << 10];

    @TempDir
    private Path root;

    private final List<Runnable> closers = new ArrayList<>();
    private final CompletableFuture<Void> unblock = new CompletableFuture<>();

    @AfterEach
    void close() {
        unblock.complete(null);
        closers.forEach(Runnable::run);
    }

    private Host host(String name, RaftOptions group) {
        Host host = TestOptions.realClock().dataDir(root.resolve(name)).host(LOOPBACK, any -> group);
        closers.add(host::close);
        return host;
    }

    @Test
    void creatingAndDeletingGroupsLeaksNoMemory() {
        List<WeakReference<Object>> remains = new CopyOnWriteArrayList<>();
        RaftOptions words = Raft.options().machine(WordCount.TYPE, () -> {
            WordCount machine = new WordCount(); // reachable from each of its replica's loops and timers
            remains.add(new WeakReference<>(machine));
            return machine;
        });
        Host a = host("a", words);
        Host b = host("b", words);

        for (String group : List.of("one", "two", "one")) {
            createAndDelete(a, b, group, remains);
        }

        assertThat(remains).hasSizeGreaterThanOrEqualTo(12);
        while (remains.stream().anyMatch(reference -> !reference.refersTo(null))) {
            assertThat(Thread.interrupted())
                    .as("a deleted replica is still reachable")
                    .isFalse();
            System.gc();
        }
    }

    private static void createAndDelete(Host a, Host b, String group, List<WeakReference<Object>> remains) {
        Member first = a.start(group);
        Member second = b.join(group, a.address());
        for (Member member : List.of(first, second)) {
            member.onEvent(event -> {});
            member.machine(WordCount.TYPE).submit("word");
            remains.add(new WeakReference<>(member));
        }
        second.leave();
        second.closed().join();
        a.delete(group);
    }

    /** The bound leaves room for whatever else the process keeps meanwhile. */
    @Test
    void anIdleReplicaIsSmall() throws JMException {
        int groups = 50;
        Host host = host("a", Raft.options().machine(WordCount.TYPE, WordCount::new));
        host.start("loads-the-classes").machine(WordCount.TYPE).submit("word");
        long before = usedHeapBytes();

        IntStream.range(0, groups)
                .mapToObj(i -> host.startAsync("group-" + i)
                        .thenCompose(member -> member.machine(WordCount.TYPE).submitAsync("word")))
                .toList()
                .forEach(CompletableFuture::join);

        assertThat((usedHeapBytes() - before) / groups).isLessThan(HeapLimit.REPLICA_BYTES);
    }

    @Test
    void replicasWithLargeResultsFitTheSizingFormula() throws JMException {
        int groups = 32;
        SmallHost host = new SmallHost("a", Raft.options().machine(Zeros.TYPE, Zeros::new));
        host.runtime.start("loads-the-classes").join().machine(Zeros.TYPE).submit(1L);
        long before = usedHeapBytes();

        List<Machine<Long, byte[]>> machines = IntStream.range(0, groups)
                .mapToObj(i -> host.runtime.start("group-" + i).join().machine(Zeros.TYPE))
                .toList();
        for (Machine<Long, byte[]> machine : machines) {
            IntStream.range(0, 1_024)
                    .mapToObj(i -> machine.submitAsync(1_000L))
                    .toList()
                    .forEach(CompletableFuture::join);
        }
        // A replica may still hold its last batch, or owe an eviction. It has finished both before its next result.
        machines.forEach(machine -> machine.submit(1L));

        assertThat(usedHeapBytes() - before)
                .isLessThan(groups * HeapLimit.REPLICA_BYTES
                        + HeapLimit.CACHED_RESULTS.bytes(32 << 20)
                        + HeapLimit.CACHED_ENTRIES.bytes(32 << 20));
    }

    @Test
    void aRetryWhoseResultWasEvictedIsNotAppliedAgain() {
        Zeros counted = new Zeros();
        Member member = new SmallHost("a", Raft.options().machine(Zeros.TYPE, () -> counted))
                .runtime
                .start("group")
                .join();
        List<ClientSession> sessions = Stream.generate(
                        () -> member.openClientSession(RealClock.TIMEOUT).join())
                .limit(3)
                .toList();
        sessions.forEach(session -> session.machine(Zeros.TYPE, 1).submit(900_000L));

        assertThatThrownBy(() -> sessions.get(0).machine(Zeros.TYPE, 1).submit(900_000L))
                .isInstanceOf(OutcomeUnknownException.class)
                .hasMessageContaining("applied exactly once");
        assertThat(sessions.get(2).machine(Zeros.TYPE, 1).submit(900_000L)).hasSize(900_000);
        assertThat(counted.applied).hasValue(3);
    }

    /** Returns as many bytes as a command asks for. */
    private static final class Zeros implements StateMachine<Long, byte[]> {
        static final MachineType<Long, byte[]> TYPE = new MachineType<>("zeros", Codec.longs(), Codec.bytes());

        final AtomicLong applied = new AtomicLong();

        @Override
        public byte[] apply(CommandContext context, Long length) {
            applied.incrementAndGet();
            return new byte[length.intValue()];
        }

        @Override
        public void snapshot(OutputStream out) {}

        @Override
        public void restore(InputStream in) {}
    }

    /** Leaves out int arrays, with which a garbage collector may fill the gaps that it does not compact. */
    private static long usedHeapBytes() throws JMException {
        String histogram = (String) ManagementFactory.getPlatformMBeanServer()
                .invoke(
                        new ObjectName("com.sun.management:type=DiagnosticCommand"),
                        "gcClassHistogram",
                        new Object[] {new String[0]},
                        new String[] {String[].class.getName()});
        return histogram
                .lines()
                .map(line -> line.trim().split("\\s+", -1))
                .filter(row -> row[0].endsWith(":") && !row[3].equals("[I") && !row[3].contains("Filler"))
                .mapToLong(row -> Long.parseLong(row[2]))
                .sum();
    }

    @Test
    void anOverloadedGroupDoesNotUseUpTheOthersBudget() {
        SmallHost host = new SmallHost("a");
        Log healthy = host.runtime.start("healthy").join().log();
        Log stalled = host.runtime.start("stalled").join().log();
        host.stallLatestWriter();

        List<CompletableFuture<Appended>> appends = IntStream.range(0, 100)
                .mapToObj(i -> stalled.appendAsync(PAYLOAD))
                .toList();

        assertThat(appends.stream().filter(append -> !append.isDone())).hasSize(32); // half of 4 MiB
        assertThatThrownBy(appends.get(99)::join).cause().isInstanceOf(OverloadedException.class);
        assertThat(healthy.appendAll(Collections.nCopies(8, PAYLOAD))).hasSize(8);
    }

    @Test
    void entriesForAStalledFollowerStayWithinTheBudgetsOfBothHosts() {
        SmallHost a = new SmallHost("a");
        SmallHost c = new SmallHost("c");
        List<String> via = List.of(a.runtime.address());
        Log log = a.runtime.start("group").join().log();
        new SmallHost("b").runtime.join("group", via).join();
        Member stalled = c.runtime.join("group", via).join();
        c.stallLatestWriter();

        for (int round = 0; round < 24; round++) {
            log.appendAll(Collections.nCopies(8, PAYLOAD));
            CompletableFuture.runAsync(() -> {}, c.latestLoops.get("node")).join();
        }
        assertThat(List.of(a.maxCachedBytes.get(), c.maxCachedBytes.get()))
                .allSatisfy(bytes -> assertThat(bytes).isLessThan(6 << 20));

        unblock.complete(null);
        assertThat(stalled.log().appendAsync(PAYLOAD)).succeedsWithin(RealClock.TIMEOUT);
    }

    @Test
    void groupsThatWaitForTheirTurnToFetchASnapshotAllCatchUp() {
        Host a = host("a", Raft.options());
        Host b = host("b", Raft.options());
        List<String> groups = IntStream.range(0, 2 * HostBudgets.MAX_SNAPSHOT_FETCHES + 1)
                .mapToObj(i -> "group-" + i)
                .toList();
        for (String group : groups) {
            Log log = a.start(group).log();
            log.compact(log.append(PAYLOAD).index(), List.of(PAYLOAD));
        }

        List<CompletableFuture<Member>> joins = groups.stream()
                .map(group -> b.joinAsync(group, List.of(a.address())))
                .toList();

        assertThat(joins)
                .allSatisfy(join -> assertThat(join.join().log().firstIndex()).isGreaterThan(1));
    }

    /** A host that sees a heap of 32 MiB, so that its pending appends may take 4 MiB. */
    private final class SmallHost implements CoreObserver {
        /** The loops of the latest replica, by the last part of their name. */
        final Map<String, EventLoop> latestLoops = new ConcurrentHashMap<>();

        final AtomicLong maxCachedBytes = new AtomicLong();
        final HostRuntime runtime;

        SmallHost(String name) {
            this(name, Raft.options());
        }

        SmallHost(String name, RaftOptions groupOptions) {
            RaftOptions options = TestOptions.realClock().dataDir(root.resolve(name));
            Environment real =
                    MemberLauncher.pooledEnvironment(options, HostOptions.defaults(), LOOPBACK, new StartWatch("host"));
            Environment small = FakeReplica.fake(Environment.class, (proxy, method, args) -> switch (method.getName()) {
                case "heapBytes" -> 32L << 20;
                case "memory" -> new MemoryBudgets(32 << 20);
                case "observer" -> this;
                case "loop" -> remember((String) args[1], (EventLoop) method.invoke(real, args));
                default -> method.invoke(real, args);
            });
            runtime = HostRuntime.open(small, options, HostOptions.defaults(), LOOPBACK, group -> groupOptions);
            closers.add(() -> {
                runtime.close();
                runtime.closed().join();
            });
            runtime.resumed().join();
        }

        private EventLoop remember(String name, EventLoop loop) {
            latestLoops.put(name.substring(name.lastIndexOf('-') + 1), loop);
            return loop;
        }

        void stallLatestWriter() {
            latestLoops.get("writer").execute(unblock::join);
        }

        @Override
        public void beforeStep(RaftCore core, Event event) {
            maxCachedBytes.accumulateAndGet(core.cachedBytes(), Math::max);
        }
    }
}

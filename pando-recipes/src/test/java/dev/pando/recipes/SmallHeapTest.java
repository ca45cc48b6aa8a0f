package dev.pando.recipes;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.Member;
import dev.pando.OverloadedException;
import dev.pando.Raft;
import dev.pando.RaftOptions;
import dev.pando.testsupport.ChildJvm;
import dev.pando.testsupport.RealClock;
import dev.pando.testsupport.ReservedPorts;
import java.io.File;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Members in a JVM of their own, which has a small heap and exits when it runs out of memory. */
@Tag("real-clock")
@Tag("slow")
final class SmallHeapTest {
    private static final RaftOptions MAP = ReplicatedMap.register(
            Raft.options().electionTimeout(RealClock.ELECTION_TIMEOUT).segmentBytes(4 << 20), "m");
    private static final String LOOPBACK = "127.0.0.1:0";

    @TempDir
    Path dir;

    @RegisterExtension
    private final ReservedPorts ports = new ReservedPorts();

    /** Runs {@link Child} until it exits, and returns its output. */
    private String run(String heapFlag, String... arguments) throws Exception {
        List<String> command = new ArrayList<>(List.of(
                ChildJvm.JAVA,
                heapFlag,
                "-XX:+ExitOnOutOfMemoryError",
                "-XX:TieredStopAtLevel=1",
                "-Dorg.slf4j.simpleLogger.defaultLogLevel=warn",
                "-cp",
                ChildJvm.CLASS_PATH + File.pathSeparator + System.getProperty("jdk.module.path", ""),
                Child.class.getName(),
                dir.toString()));
        command.addAll(List.of(arguments));
        Process child = new ProcessBuilder(command).redirectErrorStream(true).start();
        try {
            return new String(child.getInputStream().readAllBytes(), UTF_8);
        } finally {
            child.destroyForcibly().waitFor();
        }
    }

    @Test
    void threeMembersOutlastWritersThatNeverWait() throws Exception {
        assertThat(run("-Xmx128m")).contains("finished");
    }

    @Test
    void aMemberNamesASufficientHeapBeforeItsLogOrSnapshotExhaustsIt() throws Exception {
        int keys = 100_000; // about 47 MB of state, which the child's heap cannot hold
        int keysPerBatch = 10_000;
        String address;
        long stateBytes;
        try (Member member = MAP.dataDir(dir).start(ports.address())) {
            address = member.self().address();
            ReplicatedMap map = ReplicatedMap.of(member, "m");
            for (int from = 0; from < keys; from += keysPerBatch) {
                IntStream.range(from, from + keysPerBatch)
                        .mapToObj(i -> map.putAsync("k" + i, new byte[300]))
                        .toList()
                        .forEach(CompletableFuture::join);
            }
            stateBytes = map.quota().usage().bytes();
        }
        assertWarnsBeforeExit(address, stateBytes); // while it replays the log

        resumeAndCompact(dir, address);
        assertWarnsBeforeExit(address, stateBytes); // while it restores the snapshot
    }

    private void assertWarnsBeforeExit(String address, long stateBytes) throws Exception {
        String output = run("-Xmx24m", address);
        assertThat(output).containsSubsequence("is too small", "-Xmx", "OutOfMemoryError");
        String advisedMebibytes = output.replaceFirst("(?s).*?-Xmx(\\d+)m.*", "$1");
        long advisedBytes = Long.parseLong(advisedMebibytes) << 20;
        assertThat(advisedBytes).isBetween(2 * stateBytes, 6 * stateBytes);
    }

    private static void resumeAndCompact(Path dir, String address) {
        try (Member member = MAP.dataDir(dir).resume(address)) {
            ReplicatedMap.of(member, "m").get("k0");
            member.compactAsync().join();
        }
    }

    /** With an address, resumes a member and takes a snapshot. Otherwise floods a new cluster. */
    static final class Child {
        // One burst has 180 MB of values, which is more than the heap.
        private static final int VALUE_BYTES = 600_000;
        private static final int WRITES_PER_BURST = 300;
        private static final int MIN_SUCCESSFUL_WRITES = 60;

        private Child() {}

        public static void main(String[] arguments) {
            Path dir = Path.of(arguments[0]);
            if (arguments.length == 1) {
                flood(dir);
            } else {
                resumeAndCompact(dir, arguments[1]);
            }
            System.out.println("finished");
        }

        private static void flood(Path dir) {
            try (Member a = MAP.dataDir(dir.resolve("a")).start(LOOPBACK);
                    Member b = MAP.dataDir(dir.resolve("b"))
                            .join(LOOPBACK, a.self().address());
                    Member c = MAP.dataDir(dir.resolve("c"))
                            .join(LOOPBACK, a.self().address())) {
                List<ReplicatedMap> maps = Stream.of(a, b, c)
                        .map(member -> ReplicatedMap.of(member, "m"))
                        .toList();
                byte[] value = new byte[VALUE_BYTES];
                AtomicInteger written = new AtomicInteger();
                while (written.get() < MIN_SUCCESSFUL_WRITES) {
                    List<CompletableFuture<Void>> burst = new ArrayList<>();
                    for (int i = 0; i < WRITES_PER_BURST; i++) {
                        ReplicatedMap map = maps.get(i % maps.size());
                        CompletableFuture<Void> write =
                                map.putAsync("key", value).thenRun(written::incrementAndGet);
                        burst.add(write);
                    }
                    burst.forEach(
                            write -> write.exceptionally(Child::expectOverload).join());
                }
            }
        }

        private static Void expectOverload(Throwable failure) {
            assertThat(failure).hasCauseInstanceOf(OverloadedException.class);
            return null;
        }
    }
}

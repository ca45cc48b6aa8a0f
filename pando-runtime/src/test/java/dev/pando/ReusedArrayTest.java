package dev.pando;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.testsupport.RealClock;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Asynchronous calls must use the bytes that they were given, even if the caller changes the array afterwards. */
@Tag("real-clock")
@Tag("extended")
final class ReusedArrayTest {
    private static final int CALLS = 100;
    private static final List<Integer> EXPECTED =
            IntStream.range(0, CALLS).boxed().toList();
    private static final MachineType<byte[], Long> ECHO = new MachineType<>("echo", Codec.bytes(), Codec.longs());

    @TempDir
    Path dir;

    /** Returns the first byte of each command and query. */
    private static final class Echo implements StateMachine<byte[], Long> {
        @Override
        public Long apply(CommandContext context, byte[] command) {
            return (long) command[0];
        }

        @Override
        public Long query(byte[] query) {
            return (long) query[0];
        }

        @Override
        public void snapshot(OutputStream out) {}

        @Override
        public void restore(InputStream in) {}
    }

    private RaftOptions options() {
        return TestOptions.realClock().segmentBytes(256 << 10).dataDir(dir);
    }

    private static <T> List<T> callWithOneArray(Function<byte[], CompletableFuture<T>> call) {
        byte[] array = new byte[1];
        List<CompletableFuture<T>> results = new ArrayList<>();
        for (int i = 0; i < CALLS; i++) {
            array[0] = (byte) i;
            results.add(call.apply(array));
        }
        array[0] = -1;
        return results.stream().map(CompletableFuture::join).toList();
    }

    private static List<Integer> firstBytesOfEntries(Member member) {
        List<Integer> bytes = new ArrayList<>();
        try (Listener entries = member.log().listen(1)) {
            while (bytes.size() < CALLS) {
                Entry entry = entries.next();
                if (entry.kind() == Entry.Kind.DATA) {
                    bytes.add((int) entry.payload()[0]);
                }
            }
        }
        return bytes;
    }

    private static void assertEchoes(Machine<byte[], Long> echo) {
        assertThat(callWithOneArray(echo::submitAsync)).map(Long::intValue).isEqualTo(EXPECTED);
        assertThat(callWithOneArray(query -> echo.readAsync(query, Consistency.LINEARIZABLE)))
                .map(Long::intValue)
                .isEqualTo(EXPECTED);
    }

    @Test
    void memberAppendsTheBytesOfEachCall() {
        try (Member member = options().start(":0")) {
            callWithOneArray(member.log()::appendAsync);

            assertThat(firstBytesOfEntries(member)).isEqualTo(EXPECTED);
        }
    }

    @Test
    void clientAppendsTheBytesOfEachCall() {
        try (Member member = options().start(":0");
                PandoClient client = PandoClient.connect(member.self().address())) {
            callWithOneArray(client::appendAsync);

            assertThat(firstBytesOfEntries(member)).isEqualTo(EXPECTED);
        }
    }

    @Test
    void sessionAppendsTheBytesOfEachCall() {
        try (Member member = options().start(":0")) {
            ClientSession session = member.openClientSession(RealClock.TIMEOUT).join();

            callWithOneArray(array -> session.append(array[0] + 1, List.of(array)));

            assertThat(firstBytesOfEntries(member)).isEqualTo(EXPECTED);
        }
    }

    @Test
    void commandsAndQueriesHaveTheBytesOfEachCall() {
        try (Member member = options().machine(ECHO, Echo::new).start(":0");
                PandoClient client = PandoClient.connect(member.self().address())) {
            assertEchoes(member.machine(ECHO));
            assertEchoes(client.machine(ECHO));
        }
    }

    @Test
    void snapshotHasTheBytesOfTheCall() {
        try (Member member = options().start(":0")) {
            long index = member.log().append(new byte[0]).index();
            byte[] event = {7};

            CompletableFuture<Void> compaction = member.log().compactAsync(index, List.of(event));
            event[0] = -1;
            compaction.join();

            try (Snapshot snapshot = member.log().snapshot().orElseThrow()) {
                assertThat(snapshot).containsExactly(new byte[] {7});
            }
        }
    }
}

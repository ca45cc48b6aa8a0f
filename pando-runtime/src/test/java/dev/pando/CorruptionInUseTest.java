package dev.pando;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A running member detects corruption in its real data directory and repairs it from a peer. */
@Tag("real-clock")
@Tag("extended")
final class CorruptionInUseTest {
    private static final List<String> LINES =
            IntStream.range(0, 500).mapToObj(i -> "line number " + i).toList();

    @TempDir
    Path dir;

    /** The scrubber reads the whole log several times a second. */
    private RaftOptions options(String name) {
        return TestOptions.realClock()
                .dataDir(dir.resolve(name))
                .segmentBytes(8 << 10)
                .scrubBytesPerSecond(1 << 30);
    }

    /** The offset of a line in the oldest segment that contains it. */
    private record Location(Path file, int at) {
        static Location of(Path data, String line) throws IOException {
            List<Path> logs;
            try (Stream<Path> files = Files.walk(data)) {
                logs = files.filter(file -> file.toString().endsWith(".log"))
                        .sorted()
                        .toList();
            }
            for (Path log : logs) {
                int at = new String(Files.readAllBytes(log), ISO_8859_1).indexOf(line);
                if (at >= 0) {
                    return new Location(log, at);
                }
            }
            throw new AssertionError(line + " is in no segment");
        }

        void overwrite(String with) throws IOException {
            try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
                channel.write(ByteBuffer.wrap(with.getBytes(UTF_8)), at);
                channel.force(false);
            }
        }

        String read(int length) throws IOException {
            return new String(Files.readAllBytes(file), at, length, ISO_8859_1);
        }
    }

    @Test
    void scrubberDetectsACorruptEntryAndAPeerRepairsIt() throws IOException {
        try (Member first = options("first").start(":0");
                Member second =
                        options("second").join(":0", List.of(first.self().address()))) {
            first.log()
                    .appendAll(LINES.stream().map(line -> line.getBytes(UTF_8)).toList());
            assertThat(GrowingTest.read(second, LINES.size())).isEqualTo(LINES);
            List<MemberEvent.Kind> seen = new ArrayList<>();
            CompletableFuture<Void> repaired = new CompletableFuture<>();
            try (Member.Subscription events = second.onEvent(event -> {
                if (event.kind() == MemberEvent.Kind.DAMAGED || event.kind() == MemberEvent.Kind.MENDED) {
                    seen.add(event.kind());
                }
                if (event.kind() == MemberEvent.Kind.MENDED) {
                    repaired.complete(null);
                }
            })) {
                assertThat(events).isNotNull();
                Location location = Location.of(dir.resolve("second"), "line number 123");
                location.overwrite("bad!");

                repaired.join();

                assertThat(location.read(15)).isEqualTo("line number 123");
                assertThat(seen).containsExactly(MemberEvent.Kind.DAMAGED, MemberEvent.Kind.MENDED);
            }
            assertThat(GrowingTest.read(second, LINES.size())).isEqualTo(LINES);
            assertThat(second.status().vitals().storage().scrubbedBytes()).isPositive();
        }
    }
}

package dev.pando;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.testsupport.ChildJvm;
import dev.pando.testsupport.RealClock;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import jdk.jfr.Recording;
import jdk.jfr.consumer.RecordedEvent;
import jdk.jfr.consumer.RecordingFile;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The events that a member emits to the JDK's Flight Recorder. */
@Tag("real-clock")
@Tag("slow")
final class FlightRecorderTest {
    private static final int APPENDS = 20;

    @TempDir
    Path dir;

    /** Bootstraps a cluster and appends to it. */
    private static void bootstrapAndAppend(Path data) {
        try (Member member =
                TestOptions.realClock().segmentBytes(256 << 10).dataDir(data).start(":0")) {
            for (int i = 0; i < APPENDS; i++) {
                member.log().append("payload".getBytes(UTF_8));
            }
        }
    }

    @Test
    void recordingContainsElectionSyncAndCommitEvents() throws IOException {
        Path file = dir.resolve("recording.jfr");
        try (Recording recording = new Recording()) {
            recording.start();
            bootstrapAndAppend(dir.resolve("data"));
            recording.stop();
            recording.dump(file);
        }
        List<RecordedEvent> events = RecordingFile.readAllEvents(file);
        assertThat(of(events, "dev.pando.Event"))
                .extracting(event -> event.getString("kind"))
                .containsOnlyOnce("MEMBERSHIP", "ELECTION", "LEADER");
        assertThat(of(events, "dev.pando.Sync"))
                .hasSizeGreaterThanOrEqualTo(APPENDS)
                .allMatch(event -> event.getDuration().toNanos() > 0);
        assertThat(of(events, "dev.pando.Sync").stream().mapToLong(event -> event.getLong("entries")))
                .filteredOn(entries -> entries == 1)
                .hasSizeGreaterThanOrEqualTo(APPENDS);
        assertThat(of(events, "dev.pando.Commit"))
                .hasSizeGreaterThanOrEqualTo(APPENDS)
                .allMatch(event -> event.getDuration("latency").toNanos() > 0);
    }

    private static List<RecordedEvent> of(List<RecordedEvent> events, String type) {
        return events.stream()
                .filter(event -> event.getEventType().getName().equals(type))
                .toList();
    }

    /** A custom runtime image may omit {@code jdk.jfr}. */
    @Test
    void memberRunsWithoutTheJfrModule() throws Exception {
        Process process = ChildJvm.builder(
                        List.of(
                                "--limit-modules=java.base,jdk.unsupported",
                                "-Dorg.slf4j.simpleLogger.defaultLogLevel=off"),
                        WithoutRecorder.class,
                        dir.resolve("data").toString())
                .redirectErrorStream(true)
                .start();
        try {
            assertThat(process.waitFor(RealClock.TIMEOUT_MS, TimeUnit.MILLISECONDS))
                    .isTrue();
            assertThat(new String(process.getInputStream().readAllBytes(), UTF_8))
                    .isEqualTo("20 appended, without jdk.jfr\n");
        } finally {
            process.destroyForcibly();
        }
    }

    /** The main class of the child JVM. */
    static final class WithoutRecorder {
        private WithoutRecorder() {}

        public static void main(String[] args) {
            bootstrapAndAppend(Path.of(args[0]));
            boolean hasJfr = ModuleLayer.boot().findModule("jdk.jfr").isPresent();
            System.out.print(APPENDS + " appended, " + (hasJfr ? "with" : "without") + " jdk.jfr\n");
        }
    }
}

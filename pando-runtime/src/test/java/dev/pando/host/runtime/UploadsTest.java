package dev.pando.host.runtime;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.Fleet;
import dev.pando.client.VirtualLoop;
import dev.pando.host.fleet.metadata.Goal;
import dev.pando.host.fleet.metadata.OperationRecord;
import dev.pando.host.fleet.metadata.Progress;
import dev.pando.runtime.env.VirtualEnvironment;
import dev.pando.storage.testing.MemoryDisk;
import dev.pando.transport.HostPacket.Upload;
import dev.pando.transport.testing.ManualScheduler;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class UploadsTest {
    private static final Path HOST = Path.of("/host");

    private final ManualScheduler scheduler = new ManualScheduler();
    private final MemoryDisk disk = new MemoryDisk();
    private final Uploads uploads = open();

    private Uploads open() {
        Uploads opened = new Uploads(new VirtualLoop(scheduler), disk, HOST, new HostLogger(new VirtualEnvironment()));
        scheduler.runFor(1);
        return opened;
    }

    private String write(long id, long offset, String text) {
        return uploads.write(new Upload(id, offset, ByteBuffer.wrap(text.getBytes(UTF_8))))
                .message();
    }

    private CompletableFuture<String> read(long id) {
        CompletableFuture<String> content = uploads.use(id, "backup", source -> {
            try (InputStream in = source.open()) {
                return CompletableFuture.completedFuture(new String(in.readAllBytes(), UTF_8));
            } catch (IOException e) {
                return CompletableFuture.failedFuture(e);
            }
        });
        scheduler.runFor(TimeUnit.SECONDS.toNanos(1));
        return content;
    }

    private List<String> files() throws IOException {
        return disk.list(HOST.resolve("uploads"));
    }

    @Test
    void chunksMayBeRepeatedButLeaveNoGapAndAreUsedOnce() throws IOException {
        assertThat(List.of(write(1, 0, "ab"), write(1, 2, "cd"), write(1, 0, "ab"), write(1, 4, "e")))
                .containsOnly("");
        assertThat(write(1, 6, "g")).contains("lacks an earlier part");

        assertThat(read(1)).isCompletedWithValue("abcde");
        assertThat(files()).isEmpty();
        assertThat(read(1)).isCompletedExceptionally();
    }

    @Test
    void uploadsAreLimitedAndAbandonedOnesExpire() throws IOException {
        IntStream.range(0, Uploads.MAX_UPLOADS).forEach(id -> write(id, 0, "a"));
        assertThat(write(99, 0, "a")).contains("16 backups, which is its limit");
        scheduler.runFor(TimeUnit.SECONDS.toNanos(Uploads.ABANDONED_SECONDS - 1));
        write(1, 1, "b");
        scheduler.runFor(TimeUnit.SECONDS.toNanos(2));

        assertThat(files()).containsExactly("1");
        assertThat(write(2, 1, "b")).contains("lacks an earlier part");
        assertThat(write(99, 0, "a")).isEmpty();
    }

    @Test
    void aRestartDeletesAllUploads() throws IOException {
        write(1, 0, "a");

        Uploads unused = open();

        assertThat(files()).isEmpty();
    }

    @Test
    void keptUploadOutlastsARestartUntilItsOperationEndsOrNoneClaimsIt() throws IOException {
        for (long id = 1; id <= 2; id++) {
            write(id, 0, "a");
            uploads.keep(id);
        }
        assertThat(read(1)).isCompletedWithValue("a");
        Goal goal = Goal.restore(Map.of("g", new Goal.Upload(1, List.of(), 0)), 1);
        List<OperationRecord> running =
                List.of(new OperationRecord(-1, 1, goal, Progress.running(List.of(), List.of(), 1, "")));
        Uploads restarted = open();
        scheduler.runFor(TimeUnit.SECONDS.toNanos(1));

        restarted.release(running);
        scheduler.runFor(TimeUnit.HOURS.toNanos(1));
        assertThat(files()).containsExactly("1.kept", "2.kept");
        restarted.release(running);
        scheduler.runFor(TimeUnit.SECONDS.toNanos(1));
        assertThat(files()).containsExactly("1.kept");
        restarted.release(
                List.of(new OperationRecord(-1, 1, goal, Progress.ended(Fleet.Operation.State.DONE, null, List.of()))));
        scheduler.runFor(TimeUnit.SECONDS.toNanos(1));
        assertThat(files()).isEmpty();
    }
}

package dev.pando.jdbc.internal.store;

import dev.pando.OverloadedException;
import dev.pando.service.store.Browse;
import dev.pando.service.store.RowPage;
import dev.pando.sqlite.internal.transactional.Recording;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves plain SQLite files to remote administrators, in chunks. The first request copies the database into the
 * system's temporary directory, so that a full disk there fails only the export. Thread-safe.
 */
final class Exports {
    private static final Logger log = LoggerFactory.getLogger(Exports.class);

    private static final int CHUNK_BYTES = 128 << 10;
    private static final int MAX_OPEN = 2;
    private static final Duration IDLE_TIMEOUT = Duration.ofMinutes(1);

    private final Snapshots snapshots;

    /** By the id with which a position begins. */
    private final Map<String, Copy> open = new ConcurrentHashMap<>();

    private record Copy(FileChannel file, long usedNanos) {}

    Exports(Snapshots snapshots) {
        this.snapshots = snapshots;
    }

    /** A position is the id of a copy, and an offset in it. */
    RowPage page(Browse request) {
        if (!request.after().matches("([0-9a-f-]{36} [0-9]{1,18})?")) {
            throw request.invalidPosition();
        }
        try {
            String[] position = (request.after().isEmpty() ? begin() + " 0" : request.after()).split(" ", 2);
            return chunkOf(position[0], Long.parseLong(position[1]));
        } catch (IOException | SQLException e) {
            throw new IllegalArgumentException("The member could not copy the database. " + e, e);
        }
    }

    private synchronized String begin() throws IOException, SQLException {
        endIdle();
        if (open.size() >= MAX_OPEN) {
            throw new OverloadedException("This member already serves " + MAX_OPEN + " exports. Retry in a minute.");
        }
        Snapshot snapshot = snapshots.take(new Recording.State(false, 0, 0, 0), () -> false);
        if (snapshot == null) {
            throw interrupted();
        }
        try {
            String id = UUID.randomUUID().toString();
            open.put(id, new Copy(copyOf(snapshot), System.nanoTime()));
            return id;
        } finally {
            snapshot.removeUser();
        }
    }

    private static FileChannel copyOf(Snapshot snapshot) throws IOException, SQLException {
        Path directory = Files.createTempDirectory("pando-export-");
        try {
            Path file = directory.resolve("export.db");
            PlainFiles.export(snapshot, file);
            return FileChannel.open(file, StandardOpenOption.READ, StandardOpenOption.DELETE_ON_CLOSE);
        } finally {
            PlainFiles.deleteQuietly(directory);
        }
    }

    private RowPage chunkOf(String id, long offset) throws IOException {
        Copy copy = open.computeIfPresent(id, (same, known) -> new Copy(known.file, System.nanoTime()));
        if (copy == null) {
            throw interrupted();
        }
        ByteBuffer chunk = ByteBuffer.allocate(CHUNK_BYTES);
        int length = Math.max(0, copy.file.read(chunk, offset));
        RowPage page = new RowPage(List.of("base64"), 1);
        page.beginRow();
        page.addWholeText(Base64.getEncoder().encodeToString(Arrays.copyOf(chunk.array(), length)));
        if (offset + length < copy.file.size()) {
            page.next(id + " " + (offset + length));
        } else {
            end(id);
        }
        return page;
    }

    private static IllegalArgumentException interrupted() {
        return new IllegalArgumentException(
                "The export was interrupted, because it has moved to another member or was idle. Start it again.");
    }

    void endIdle() {
        long nowNanos = System.nanoTime();
        open.forEach((id, copy) -> {
            if (nowNanos - copy.usedNanos > IDLE_TIMEOUT.toNanos()) {
                end(id);
            }
        });
    }

    void close() {
        open.keySet().forEach(this::end);
    }

    private void end(String id) {
        Copy ended = open.remove(id);
        if (ended == null) {
            return;
        }
        try {
            ended.file.close();
        } catch (IOException e) {
            log.warn("Could not delete the temporary file of an export.", e);
        }
    }
}

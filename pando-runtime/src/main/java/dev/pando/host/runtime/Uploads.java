package dev.pando.host.runtime;

import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.pando.NotDoneException;
import dev.pando.OverloadedException;
import dev.pando.backup.BackupReader;
import dev.pando.host.fleet.metadata.OperationRecord;
import dev.pando.internal.Failures;
import dev.pando.internal.loop.EventLoop;
import dev.pando.storage.Disk;
import dev.pando.transport.HostPacket.Operated;
import dev.pando.transport.HostPacket.Upload;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * Keeps the backups that clients send to a host, until they are restored or abandoned. A restore reads its backup more
 * than once, so each is a file. A restart deletes all but those that are kept for an operation of the fleet. Runs on a
 * loop that may block; any thread may call {@link #use} and {@link #release}.
 */
final class Uploads {
    static final int MAX_UPLOADS = 16;
    static final long ABANDONED_SECONDS = 60;

    /** How long kept uploads wait for their operation to be recorded, once no more arrive. */
    private static final long UNCLAIMED_NANOS = TimeUnit.HOURS.toNanos(1);

    private static final String KEPT = ".kept";

    private final EventLoop loop;
    private final Disk disk;
    private final Path directory;
    private final HostLogger log;
    private final Map<Long, Received> byId = new LinkedHashMap<>();

    /** Read by any thread. */
    private final Set<Long> kept = new ConcurrentSkipListSet<>();

    private long lastChunkNanos;

    /** @param expiry deletes the file unless more arrives */
    private record Received(long bytes, EventLoop.Timer expiry) {}

    Uploads(EventLoop loop, Disk disk, Path hostDirectory, HostLogger log) {
        this.loop = loop;
        this.disk = disk;
        this.directory = hostDirectory.resolve("uploads");
        this.log = log;
        this.lastChunkNanos = loop.nanoTime();
        loop.execute(this::deleteLeftovers);
    }

    Operated write(Upload chunk) {
        long id = chunk.id();
        lastChunkNanos = loop.nanoTime();
        Received earlier = byId.get(id);
        if (chunk.offset() > (earlier == null ? 0 : earlier.bytes)) {
            return OperationTable.outcome(missing());
        }
        if (earlier == null && byId.size() == MAX_UPLOADS) {
            return OperationTable.outcome(new OverloadedException("The host is receiving " + MAX_UPLOADS
                    + " backups, which is its limit. Retry when some have ended."));
        }
        if (earlier != null) {
            earlier.expiry.cancel();
        }
        try {
            store(chunk, earlier == null);
        } catch (IOException e) {
            delete(id);
            return OperationTable.outcome(new NotDoneException("The host cannot store the backup in " + directory + ": "
                    + Failures.messageOf(e) + " A restore needs disk space for the backup and for the group."));
        }
        long end = Math.max(chunk.offset() + chunk.bytes().remaining(), earlier == null ? 0 : earlier.bytes);
        byId.put(id, new Received(end, loop.schedule(TimeUnit.SECONDS.toNanos(ABANDONED_SECONDS), () -> delete(id))));
        return Operated.DONE;
    }

    private void store(Upload chunk, boolean isFirst) throws IOException {
        if (isFirst) {
            disk.createDirectories(directory);
        }
        try (Disk.File file = isFirst ? disk.create(pathOf(chunk.id())) : disk.open(pathOf(chunk.id()))) {
            file.write(chunk.bytes().duplicate(), chunk.offset());
        }
    }

    /** Makes a complete upload durable, so that it outlasts its client and a restart. */
    boolean keep(long id) {
        Path received = pathOf(id);
        claim(id);
        try {
            try (Disk.File file = disk.open(received)) {
                file.sync();
            }
            disk.rename(received, directory.resolve(Long.toHexString(id) + KEPT));
            kept.add(id);
            disk.syncDirectory(directory);
            return true;
        } catch (IOException e) {
            delete(id);
            throw new NotDoneException(
                    "The host cannot store the backup in " + directory + ": " + Failures.messageOf(e));
        }
    }

    /** Deletes the kept uploads that no operation will need. */
    CompletableFuture<?> release(Collection<OperationRecord> operations) {
        if (kept.isEmpty()) {
            return completedFuture(true);
        }
        return CompletableFuture.runAsync(
                () -> {
                    Map<Long, Boolean> isNeeded = new HashMap<>();
                    operations.forEach(operation -> operation
                            .goal()
                            .backups()
                            .values()
                            .forEach(backup -> isNeeded.put(backup.id(), operation.isRunning())));
                    boolean mayBeClaimed = loop.nanoTime() - lastChunkNanos < UNCLAIMED_NANOS;
                    kept.stream()
                            .filter(id -> !isNeeded.getOrDefault(id, mayBeClaimed))
                            .toList()
                            .forEach(this::delete);
                },
                loop);
    }

    /**
     * Passes an upload to a user. Unless it is kept, deletes it before the result completes.
     *
     * @param name names the backup in error messages
     */
    <T> CompletableFuture<T> use(long id, String name, Function<BackupReader.Source, CompletableFuture<T>> user) {
        return CompletableFuture.supplyAsync(() -> take(id, name), loop)
                .thenCompose(user)
                .whenCompleteAsync(
                        (result, failure) -> {
                            if (!kept.contains(id)) {
                                delete(id);
                            }
                        },
                        loop);
    }

    private void claim(long id) {
        Received received = byId.remove(id);
        if (received == null) {
            throw missing();
        }
        received.expiry.cancel();
    }

    private BackupReader.Source take(long id, String name) {
        if (!kept.contains(id)) {
            claim(id);
        }
        return new BackupReader.Source() {
            @Override
            public InputStream open() throws IOException {
                return streamOf(disk.open(pathOf(id)));
            }

            @Override
            public String name() {
                return name;
            }
        };
    }

    private static NotDoneException missing() {
        return new NotDoneException("The host lacks an earlier part of the backup: it has restarted, or nothing arrived"
                + " for " + ABANDONED_SECONDS + " s.");
    }

    private static InputStream streamOf(Disk.File file) {
        return new InputStream() {
            private long position;

            @Override
            public int read() throws IOException {
                byte[] one = new byte[1];
                return read(one, 0, 1) < 0 ? -1 : Byte.toUnsignedInt(one[0]);
            }

            @Override
            public int read(byte[] target, int offset, int length) throws IOException {
                int count = file.read(ByteBuffer.wrap(target, offset, length), position);
                position += count;
                return count == 0 && length > 0 ? -1 : count;
            }

            @Override
            public void close() throws IOException {
                file.close();
            }
        };
    }

    private Path pathOf(long id) {
        return directory.resolve(Long.toHexString(id) + (kept.contains(id) ? KEPT : ""));
    }

    private void delete(long id) {
        byId.remove(id);
        try {
            disk.delete(pathOf(id));
        } catch (IOException e) {
            warn(e);
        }
        kept.remove(id);
    }

    private void deleteLeftovers() {
        try {
            for (String name : disk.list(directory)) {
                if (name.matches("[0-9a-f]{1,16}\\" + KEPT)) {
                    kept.add(Long.parseUnsignedLong(name.replace(KEPT, ""), 16));
                } else {
                    disk.delete(directory.resolve(name));
                }
            }
        } catch (IOException e) {
            warn(e);
        }
    }

    private void warn(IOException e) {
        log.warn("An uploaded backup in {} could not be deleted: {}", directory, Failures.messageOf(e));
    }
}

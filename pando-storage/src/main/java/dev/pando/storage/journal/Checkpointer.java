package dev.pando.storage.journal;

import dev.pando.storage.Disk;
import dev.pando.storage.DiskFullException;
import dev.pando.storage.StorageException;
import dev.pando.storage.journal.BatchQueue.Retired;
import dev.pando.storage.journal.MarkFile.Mark;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Frees the journal's retired file: syncs the files that have records in it, then advances the mark. Needs no disk
 * space. Works in short steps, which run as background tasks or on a thread that cannot go on without the checkpoint.
 * Thread-safe; the monitor is held during a step.
 */
final class Checkpointer {
    private static final int REPLICAS_PER_STEP = 8;
    private static final int GROWTH_FACTOR = 4;
    private static final int GROWTH_STEP_BYTES = 1 << 20;

    /** A file grows only if the disk has this many times the space that it would add. */
    private static final int FREE_SPACE_FACTOR = 8;

    private final Disk disk;
    private final Path directory;
    private final List<SharedFile> files;
    private final MarkFile marks;
    private final JournalOptions options;
    private final Map<Long, LiveFiles> replicas;
    private final JournalWriter writer;
    private final FailedRecords failed;

    // All guarded by this.
    private @Nullable Progress progress;
    private boolean isClosed;

    /** The state of the running checkpoint. */
    private static final class Progress {
        final Retired retired;
        final Deque<Long> unsynced;

        /** The size of the retired file, and the size to which it should grow. */
        long bytes;

        long wantedBytes;

        @Nullable ByteBuffer zeros;

        Progress(Retired retired, long bytes, long wantedBytes) {
            this.retired = retired;
            this.unsynced = new ArrayDeque<>(retired.replicas());
            this.bytes = bytes;
            this.wantedBytes = wantedBytes;
        }
    }

    /** @param replicas a thread-safe view of every replica that may have live files */
    Checkpointer(
            Disk disk,
            Path directory,
            List<SharedFile> files,
            MarkFile marks,
            JournalOptions options,
            Map<Long, LiveFiles> replicas) {
        this.disk = disk;
        this.directory = directory;
        this.files = files;
        this.marks = marks;
        this.options = options;
        this.replicas = replicas;
        this.writer = new JournalWriter(directory, files, marks.mark(), options, this::continueInBackground);
        this.failed = new FailedRecords(disk, directory, files, marks, options, replicas, writer);
    }

    JournalWriter writer() {
        return writer;
    }

    private void continueInBackground() {
        options.checkpoints().execute(() -> {
            try {
                if (step(true)) {
                    continueInBackground();
                }
            } catch (StorageException e) {
                // The journal has reported its failure.
            }
        });
    }

    /** Returns when no record that was appended before this call is live, except those that a suspension holds. */
    synchronized void checkpointAll() throws StorageException {
        long last = writer.lastSequence();
        while (marks.mark().sequence() <= last && !failed.isSuspended()) {
            if (isClosed) {
                throw new StorageException("The journal in " + directory + " is closed.");
            }
            writer.retire();
            while (step(false)) {
                // Each step makes progress.
            }
        }
    }

    /** Returns whether the checkpoint needs another step. */
    private synchronized boolean step(boolean mayGrow) throws StorageException {
        Retired retired = isClosed || failed.isSuspended() ? null : writer.retired();
        if (retired == null) {
            return false;
        }
        try {
            Progress running = progress != null ? progress : begin(retired);
            if (!running.unsynced.isEmpty()) {
                syncSome(running.unsynced);
                return true;
            }
            if (mayGrow && running.bytes < running.wantedBytes) {
                grow(running);
                return true;
            }
            finish(running);
            return false;
        } catch (IOException | RuntimeException | Error e) {
            throw writer.fail(e);
        }
    }

    private Progress begin(Retired retired) throws IOException {
        writer.commit(retired.endSequence() - 1);
        long bytes = marks.mark().first().bytes();
        long wanted = retired.wasFull() ? Math.min(options.maxFileBytes(), GROWTH_FACTOR * bytes) : bytes;
        boolean mayGrow = wanted > bytes && hasSpaceFor(FREE_SPACE_FACTOR * (wanted - bytes));
        Progress begun = new Progress(retired, bytes, mayGrow ? wanted : bytes);
        progress = begun;
        return begun;
    }

    private boolean hasSpaceFor(long bytes) {
        try {
            long usable = disk.usableBytes(directory);
            return usable < 0 || usable >= bytes;
        } catch (IOException e) {
            return false;
        }
    }

    private void syncSome(Deque<Long> unsynced) {
        for (int i = 0; i < REPLICAS_PER_STEP && !unsynced.isEmpty(); i++) {
            LiveFiles replica = replicas.get(unsynced.remove());
            if (replica != null) {
                replica.all().forEach(replica::sync);
            }
        }
    }

    /** Extends the retired file. Its records stay intact, because the mark still names them. */
    private void grow(Progress running) throws IOException {
        Generation old = marks.mark().first();
        SharedFile file = files.get(old.file());
        if (running.zeros == null) {
            running.zeros = JournalWriter.aligned((int) Math.min(GROWTH_STEP_BYTES, running.wantedBytes - old.bytes()));
        }
        int length = (int) Math.min(running.zeros.capacity(), running.wantedBytes - running.bytes);
        try {
            file.writeDurably(running.zeros.slice(0, length), running.bytes);
            running.bytes += length;
        } catch (DiskFullException e) {
            file.truncate(old.bytes());
            running.bytes = old.bytes();
            running.wantedBytes = old.bytes();
        }
    }

    private void finish(Progress done) throws IOException {
        progress = null;
        if (!failed.setAsideOrSuspend(done.retired)) {
            options.later().execute(this::resumeOrRetryLater);
            return;
        }
        Mark old = marks.mark();
        long end = done.retired.endSequence();
        List<LiveFiles> covered = done.retired.replicas().stream()
                .map(replicas::get)
                .filter(Objects::nonNull)
                .toList();
        Generation next =
                new Generation(old.second().number() + 1, options.random().getAsLong(), done.bytes);
        marks.advance(new Mark(old.second(), next, end, false));
        covered.forEach(replica -> replica.closeBefore(end));
        writer.recycle(next);
        writer.report(JournalEvent.CHECKPOINTED);
    }

    private synchronized void resumeOrRetryLater() {
        try {
            if (!isClosed && !tryResume()) {
                options.later().execute(this::resumeOrRetryLater);
            }
        } catch (StorageException e) {
            // The journal has reported its failure.
        }
    }

    /** Returns false if the journal remains suspended. */
    private boolean tryResume() throws StorageException {
        if (failed.isSuspended()) {
            Retired unused = writer.retired(); // throws if the journal has failed
            try {
                failed.tryResume();
            } catch (IOException | RuntimeException | Error e) {
                throw writer.fail(e);
            }
        }
        return !failed.isSuspended();
    }

    /** Sets aside the records that a suspension holds for a replica, if any, or throws why that is not possible. */
    synchronized void release(long replica) throws StorageException {
        if (failed.holds(replica) && (isClosed || !tryResume())) {
            throw failed.describe();
        }
    }

    /** Refuses further records, and leaves nothing to replay. Does nothing if it was called before. */
    synchronized void close() throws IOException {
        if (isClosed) {
            return;
        }
        try {
            writer.stop();
            Retired unused = writer.retired(); // throws if the journal has failed
            checkpointAll();
            if (!tryResume()) {
                throw failed.describe();
            }
            marks.advance(marks.mark().closed(marks.mark().sequence()));
            JournalRecovery.declareReplayed(disk, directory);
        } finally {
            isClosed = true;
        }
    }
}

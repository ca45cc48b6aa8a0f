package dev.pando.storage.journal;

import dev.pando.storage.Disk;
import dev.pando.storage.StorageException;
import dev.pando.storage.journal.BatchQueue.Batch;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Appends records and commits them in batches, one at a time and in order. A background task commits each batch, but a
 * thread that needs one to be durable commits it itself, or waits for the thread that is doing so. No thread ever waits
 * for a task to be run. Thread-safe; the monitor is never held during I/O.
 */
final class JournalWriter {
    /** Returned instead of a sequence number if the journal has no space. */
    static final long FULL = 0;

    private static final byte[] PADDING = new byte[Disk.BLOCK_BYTES];

    private final Path directory;
    private final List<SharedFile> files;
    private final JournalOptions options;
    private final Runnable startCheckpoint;

    // All guarded by this.
    private BatchQueue queue;
    private boolean isCommitting;
    private boolean isCommitScheduled;
    private boolean isStopped;
    private @Nullable StorageException failure;
    private long commits;
    private long committedBytes;
    private long checkpoints;

    /** The last durable batch. Written under the monitor. */
    private volatile long durableSequence;

    /** Whether writes are refused until the running checkpoint ends. Written under the monitor. */
    private volatile boolean isFull;

    /** Block-aligned. Belongs to the thread that is committing. */
    private ByteBuffer buffer = ByteBuffer.allocate(0);

    /** @param startCheckpoint called when a generation is retired; must not block */
    JournalWriter(
            Path directory,
            List<SharedFile> files,
            MarkFile.Mark mark,
            JournalOptions options,
            Runnable startCheckpoint) {
        this.directory = directory;
        this.files = files;
        this.options = options;
        this.startCheckpoint = startCheckpoint;
        this.queue = new BatchQueue(mark);
        this.durableSequence = queue.lastSequence();
    }

    /** Returns the sequence number of the record's batch, or {@link #FULL}. Never blocks. */
    synchronized long append(JournalRecord record) throws StorageException {
        checkNotFailed();
        if (isStopped) {
            throw new StorageException("The journal in " + directory + " is closed.");
        }
        long generation = queue.active().number();
        Batch batch = queue.add(record, options.nanoTime().getAsLong());
        if (batch == null) {
            isFull = queue.retired() != null;
            report(JournalEvent.FULL);
            return FULL;
        }
        if (batch.generation.number() != generation) {
            startCheckpoint.run();
        }
        if (batch.offset == 0 && batch.records.size() == 1) {
            retireLater(batch.generation.number());
        }
        scheduleCommit();
        return batch.sequence;
    }

    void report(JournalEvent event) {
        options.events().accept(event);
    }

    boolean isFull() {
        return isFull;
    }

    private void retireLater(long generation) {
        options.later().execute(() -> retireIfActive(generation));
    }

    private synchronized void retireIfActive(long generation) {
        if (isStopped || failure != null || queue.active().number() != generation) {
            return;
        }
        if (queue.retired() == null) {
            queue.retire(false);
            startCheckpoint.run();
        } else {
            retireLater(generation);
        }
    }

    private void scheduleCommit() {
        if (!isCommitScheduled && !isCommitting && queue.oldest() != null) {
            isCommitScheduled = true;
            options.commits().execute(this::commitInBackground);
        }
    }

    private void commitInBackground() {
        Batch batch;
        synchronized (this) {
            isCommitScheduled = false;
            if (isCommitting || queue.oldest() == null) {
                return;
            }
            isCommitting = true;
            batch = queue.seal();
        }
        write(batch);
    }

    /** Returns when a batch and all earlier ones are durable. */
    void commit(long sequence) throws StorageException {
        while (durableSequence < sequence) {
            Batch batch = takeTurn(sequence);
            if (batch != null) {
                write(batch);
            }
        }
    }

    /** Returns the next batch to write; null if another thread has made this one durable. */
    private synchronized @Nullable Batch takeTurn(long sequence) throws StorageException {
        boolean interrupted = false;
        while (isCommitting && durableSequence < sequence && failure == null) {
            try {
                wait();
            } catch (InterruptedException e) {
                interrupted = true;
            }
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
        if (durableSequence >= sequence) {
            return null;
        }
        checkNotFailed();
        isCommitting = true;
        return queue.seal();
    }

    private void write(Batch batch) {
        try {
            files.get(batch.generation.file()).writeDurably(encode(batch), batch.offset);
        } catch (IOException | RuntimeException | Error e) {
            StorageException unused = fail(e);
            return;
        }
        committed(batch).forEach(Runnable::run);
    }

    private ByteBuffer encode(Batch batch) {
        int length = (int) BatchFormat.wholeBlocks(batch.bytes);
        if (buffer.capacity() < length) {
            buffer = aligned(Integer.highestOneBit(length - 1) << 1);
        }
        BatchFormat.encode(
                buffer.clear(), batch.generation.salt(), batch.offset, batch.sequence, batch.previous, batch.records);
        return buffer.put(PADDING, 0, length - batch.bytes).flip();
    }

    /** Returns zeros that can be written to a file that was opened with {@link Disk#openBlocks}. */
    static ByteBuffer aligned(int bytes) {
        return ByteBuffer.allocateDirect(bytes + Disk.BLOCK_BYTES)
                .alignedSlice(Disk.BLOCK_BYTES)
                .slice(0, bytes);
    }

    private synchronized List<Runnable> committed(Batch batch) {
        if (failure != null) {
            return List.of();
        }
        durableSequence = batch.sequence;
        commits++;
        committedBytes += BatchFormat.wholeBlocks(batch.bytes);
        isCommitting = false;
        notifyAll();
        List<Runnable> waiters = queue.remove();
        scheduleCommit();
        return waiters;
    }

    boolean isDurable(long sequence) {
        return durableSequence >= sequence;
    }

    /**
     * Returns whether a batch is durable.
     *
     * @param waiter if the result is false, run once on any thread when that changes or the journal fails; must not
     *     block
     */
    boolean isDurable(long sequence, Runnable waiter) throws StorageException {
        if (isDurable(sequence)) {
            return true;
        }
        synchronized (this) {
            if (isDurable(sequence)) {
                return true;
            }
            checkNotFailed();
            queue.await(sequence, waiter);
            return false;
        }
    }

    /** Returns how long the oldest record that is not durable has waited; 0 if there is none. */
    synchronized long waitingNanos() {
        Batch oldest = queue.oldest();
        return oldest == null ? 0 : options.nanoTime().getAsLong() - oldest.sinceNanos;
    }

    synchronized Journal.Counts counts() {
        return new Journal.Counts(commits, committedBytes, checkpoints);
    }

    synchronized long lastSequence() {
        return queue.lastSequence();
    }

    /** Returns the generation that waits for a checkpoint, if any. */
    synchronized BatchQueue.@Nullable Retired retired() throws StorageException {
        checkNotFailed();
        return queue.retired();
    }

    /** Retires the active generation, if it has records and no other one is retired. */
    synchronized void retire() {
        queue.retire(false);
    }

    /** Ends a checkpoint. The durable mark must name the new generation. */
    synchronized void recycle(Generation next) {
        queue.recycle(next);
        checkpoints++;
        isFull = false;
    }

    /** Makes the journal full until {@link #resume}. Returns the replicas that have records in it. */
    synchronized Set<Long> suspend() {
        isFull = true;
        return queue.suspend();
    }

    /** Starts again with empty files. The mark must be durable, and so must all batches. */
    synchronized void resume(MarkFile.Mark mark) {
        queue = new BatchQueue(mark);
        isFull = false;
    }

    /** Refuses all further records. */
    synchronized void stop() {
        isStopped = true;
    }

    /** Makes the journal permanently unusable, and returns its first failure. */
    StorageException fail(Throwable cause) {
        StorageException first = new StorageException(
                "Writing the journal in " + directory + " failed: " + cause + ". The state of the disk is now unknown,"
                        + " so the write is not retried. Check the disk and restart this host; it will recover from the"
                        + " data on disk.",
                cause);
        List<Runnable> waiters = new ArrayList<>();
        synchronized (this) {
            if (failure != null) {
                return failure;
            }
            failure = first;
            while (queue.oldest() != null) {
                waiters.addAll(queue.remove());
            }
            notifyAll();
        }
        options.onFailure().accept(first);
        waiters.forEach(Runnable::run);
        return first;
    }

    private void checkNotFailed() throws StorageException {
        if (failure != null) {
            throw new StorageException(String.valueOf(failure.getMessage()), failure);
        }
    }
}

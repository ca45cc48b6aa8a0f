package dev.pando.storage.journal;

import dev.pando.storage.Disk;
import dev.pando.storage.store.Notices;
import java.io.IOException;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * The size of a {@link Journal}, and its access to threads, time and randomness. The executors must neither block nor
 * run a task on the calling thread.
 *
 * @param maxFileBytes the size to which each of the two files may grow; at least 32 KiB, rounded down to whole blocks
 * @param commits writes batches, which acknowledgements wait for
 * @param checkpoints syncs the replicas' files
 * @param later runs a task {@link #CHECKPOINT_DELAY_NANOS} later
 * @param random generates salts
 * @param onFailure called once, on any thread, if the journal fails; the host must then stop. Must not block
 * @param events called on any thread, possibly under a lock; must not block
 */
public record JournalOptions(
        long maxFileBytes,
        Executor commits,
        Executor checkpoints,
        Executor later,
        LongSupplier nanoTime,
        LongSupplier random,
        Notices notices,
        Consumer<IOException> onFailure,
        Consumer<JournalEvent> events) {

    /** The default {@link #maxFileBytes}. */
    public static final long MAX_FILE_BYTES = 64 << 20;

    /** The longest time from a write to the start of the checkpoint that covers it. */
    public static final long CHECKPOINT_DELAY_NANOS = 10_000_000_000L;

    private static final long MIN_FILE_BYTES = 32 << 10;
    private static final long INITIAL_FILE_BYTES = 256 << 10;

    public JournalOptions {
        if (maxFileBytes < MIN_FILE_BYTES) {
            throw new IllegalArgumentException(
                    "A journal file must be at least 32 KiB, but maxFileBytes is " + maxFileBytes + ".");
        }
        maxFileBytes &= -Disk.BLOCK_BYTES;
    }

    /**
     * Returns the size of each file when the journal is opened. Files that have grown keep a block per replica, because
     * all replicas may write at once to catch up.
     *
     * @param grownBytes the size that both files have already
     */
    int initialFileBytes(long grownBytes, int replicas) {
        long kept = Math.min(grownBytes, (long) replicas * Disk.BLOCK_BYTES);
        return (int) Math.min(Math.max(INITIAL_FILE_BYTES, kept), maxFileBytes);
    }
}

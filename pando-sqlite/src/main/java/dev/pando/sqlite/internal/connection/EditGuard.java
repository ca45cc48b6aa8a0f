package dev.pando.sqlite.internal.connection;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Protects a live database from other programs, whose changes would be missing from the log. Thread-safe.
 *
 * <p>The file is read-only while the store is open, so an ordinary tool can read it, but refuses to change it. The
 * superuser ignores permissions, so this class also counts the store's own commits, and compares that number with
 * SQLite's count of all commits. {@code PRAGMA data_version} would not do: a reader cannot tell whose commit has changed
 * it, and it also changes after a failed write.
 */
final class EditGuard implements AutoCloseable {
    /** The offset of {@code iChange} in the WAL index. See https://www.sqlite.org/walformat.html. */
    private static final int COMMIT_COUNT_OFFSET = 8;

    /** An idle store has no call that would notice an edit. This executor uses the JDK's shared timer thread. */
    private static final Executor NEXT_POLL = CompletableFuture.delayedExecutor(1, TimeUnit.SECONDS, Runnable::run);

    final Path file;

    private final Runnable onEdit;

    /** Stays open as long as the connections, because closing it releases the process's POSIX locks on the index. */
    private final RandomAccessFile walIndex;

    private final ByteBuffer buffer = ByteBuffer.allocate(Integer.BYTES).order(ByteOrder.nativeOrder());

    // Guarded by this.
    private State state = State.IDLE;

    /** SQLite's count after the last commit of the store. It wraps around. */
    private int ownCount;

    private enum State {
        IDLE,
        /** The store has begun a commit, which raises the count by one if it has changed a page. */
        COMMITTING,
        /** Another program has committed. */
        EDITED,
        CLOSED
    }

    /**
     * @param file a database in WAL mode, on which a connection has run a transaction and is still open
     * @param onEdit runs once, on the thread that notices an edit, and must not block
     */
    EditGuard(Path file, Runnable onEdit) {
        this.file = file;
        this.onEdit = onEdit;
        try {
            walIndex = new RandomAccessFile(file + "-shm", "r");
        } catch (IOException e) {
            throw new UncheckedIOException("Could not open the WAL index of " + file + ".", e);
        }
        ownCount = readCount();
        setWritable(false);
        NEXT_POLL.execute(this::poll);
    }

    private synchronized void poll() {
        compare();
        if (isWatching()) {
            NEXT_POLL.execute(this::poll);
        }
    }

    /** Opens one more connection that can write. SQLite checks the permissions only when it opens the file. */
    synchronized Link whileWritable(Supplier<Link> opener) {
        setWritable(true);
        try {
            return opener.get();
        } finally {
            setWritable(state == State.CLOSED);
        }
    }

    /** Called while the store holds SQLite's write lock. */
    synchronized void beforeCommit() {
        afterCommit(); // a statement that was run directly on the connection may have committed
        compare();
        if (state == State.IDLE) {
            state = State.COMMITTING;
        }
    }

    /** Called once a commit has succeeded or failed. */
    synchronized void afterCommit() {
        if (state != State.COMMITTING) {
            return;
        }
        int count = readCount();
        if (isOwn(count)) {
            ownCount = count;
            state = State.IDLE;
        } else {
            noteEdit();
        }
    }

    /** Returns whether another program has committed. If not, no transaction that has begun can see an edit. */
    synchronized boolean isEdited() {
        compare();
        return state == State.EDITED;
    }

    private void compare() {
        if (isWatching() && !isOwn(readCount()) && !isOwn(readCount())) { // a commit can tear one reading
            noteEdit();
        }
    }

    private boolean isWatching() {
        return state == State.IDLE || state == State.COMMITTING;
    }

    private void noteEdit() {
        state = State.EDITED;
        onEdit.run();
    }

    private boolean isOwn(int count) {
        return count == ownCount || (state == State.COMMITTING && count == ownCount + 1);
    }

    private int readCount() {
        try {
            walIndex.seek(COMMIT_COUNT_OFFSET);
            walIndex.readFully(buffer.array());
            return buffer.getInt(0);
        } catch (IOException e) {
            throw new UncheckedIOException("Could not read the WAL index of " + file + ".", e);
        }
    }

    /** May have no effect. Windows is left out, because it cannot delete the read-only file that a crash leaves. */
    private void setWritable(boolean isWritable) {
        if (file.getFileSystem().supportedFileAttributeViews().contains("posix")) {
            boolean unused = file.toFile().setWritable(isWritable, /* ownerOnly= */ isWritable);
        }
    }

    /** Call this after closing the connections. */
    @Override
    public synchronized void close() {
        try {
            compare(); // the member may keep the file for its next start
        } finally {
            state = State.CLOSED;
            setWritable(true);
            Link.closeQuietly(walIndex);
        }
    }
}

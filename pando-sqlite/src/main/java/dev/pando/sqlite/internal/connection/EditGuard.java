package dev.pando.sqlite.internal.connection;

import java.io.EOFException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Protects a live database from <i>edits</i>: changes by other programs, which the Raft log would lack. Thread-safe.
 *
 * <p>The file is read-only while the store is open, so an ordinary tool can read it, but refuses to change it. The
 * superuser ignores permissions, so this class also counts the store's own commits, and compares that number with
 * SQLite's count of all commits. {@code PRAGMA data_version} would not do: a reader cannot tell whose commit has
 * changed it, and it also changes after a failed write.
 *
 * <p>A program such as {@code cp} bypasses SQLite. The store writes to the file only in a <i>move</i> (a WAL
 * checkpoint), so this class compares the file with its {@link FileStamp} after the last move.
 *
 * <p>A query may see such a write until the next check, but no commit, checkpoint or export uses it. The check misses a
 * write that restores the modification time, happens during a move, or changes pages inside the {@code -wal} file.
 * Truncating the mapped {@code -shm} file can crash the process. A file that was edited while the member was stopped is
 * ignored at the next start.
 *
 * <p>An exclusive file lock would also shut out readers, and the process would lose it by closing any other descriptor
 * of the file.
 */
final class EditGuard {
    /** Schedules the next check on the JDK's shared timer thread, so that an idle store also notices an edit. */
    private static final Executor NEXT_POLL = CompletableFuture.delayedExecutor(1, TimeUnit.SECONDS, Runnable::run);

    final Path file;

    private final Runnable onEdit;
    private final FileStamp logStamp;
    private final FileStamp indexStamp;

    // Guarded by this.
    private final WalIndex index;
    private State state = State.IDLE;

    /** SQLite's count after the last commit of the store. It wraps around. */
    private int ownCount;

    /** The database file after the store's last write to it. */
    private FileStamp stamp;

    /** The number of threads that are moving the write-ahead log into the database file. */
    private int movers;

    /** What a check looks for. Each scope includes the earlier ones, and all but the first add three system calls. */
    enum Scope {
        /** Commits through SQLite. */
        COMMITS,
        /** Writes to the files, which the open connections may have read. */
        CONTENT,
        /** A deleted or replaced {@code -wal} or {@code -shm} file, or a truncated {@code -wal} file. */
        ALL
    }

    private enum State {
        IDLE,
        /** The store has begun a commit, which raises the count by one if it has changed a page. */
        COMMITTING,
        /** The connections are closing, which changes the files, but not the count. */
        CLOSING,
        /** Another program has changed the database. This state is final. */
        EDITED,
        CLOSED
    }

    private interface Evidence {
        boolean showsEdit() throws IOException;
    }

    /**
     * @param file a database in WAL mode, on which a connection has run a transaction and is still open
     * @param onEdit runs once, on the thread that notices an edit, and must not block
     */
    EditGuard(Path file, Runnable onEdit) {
        this.file = file;
        this.onEdit = onEdit;
        try {
            stamp = FileStamp.of(file).backdated();
            logStamp = FileStamp.of(Path.of(file + "-wal"));
            indexStamp = FileStamp.of(Path.of(file + "-shm"));
            index = new WalIndex(file);
            ownCount = readCount();
        } catch (IOException e) {
            throw new UncheckedIOException("Could not open the files of " + file + ".", e);
        }
        setWritable(false);
        NEXT_POLL.execute(this::poll);
    }

    private synchronized void poll() {
        if (isWatching()) {
            NEXT_POLL.execute(this::poll); // first, so that an I/O error does not end the polling
            compare(Scope.ALL);
        }
    }

    /**
     * Opens one more connection that can write. SQLite checks the permissions only when it opens a file.
     *
     * @param opener must also open the write-ahead log, which SQLite does at the connection's first read
     */
    synchronized Link whileWritable(Supplier<Link> opener) {
        setWritable(true);
        try {
            return opener.get();
        } finally {
            setWritable(!isWatching());
        }
    }

    /** Called while the store holds SQLite's write lock. */
    synchronized void beforeCommit() {
        afterCommit(); // a statement that was run directly on the connection may have committed
        compare(Scope.COMMITS);
        if (state == State.IDLE) {
            state = State.COMMITTING;
        }
    }

    /** Called once a commit has succeeded or failed. */
    synchronized void afterCommit() {
        if (state == State.COMMITTING) {
            compare(Scope.COMMITS);
        }
        if (state == State.COMMITTING) {
            ownCount = index.commitCount();
            state = State.IDLE;
        }
    }

    /** See {@link WalIndex#framesToMove}. The value is that of the last check or commit, and costs no system call. */
    synchronized int framesToMove() {
        return index.framesToMove();
    }

    /** See {@link WalIndex#unmovedBytes}. The value is as old as that of {@link #framesToMove}. */
    synchronized long unmovedBytes() {
        return index.unmovedBytes();
    }

    /** See {@link WalIndex#unusedBytes}. Returns 0 once the files are no longer the store's own. */
    synchronized long unusedLogBytes() {
        compare(Scope.COMMITS);
        try {
            return state == State.IDLE ? index.unusedBytes() : 0;
        } catch (IOException e) {
            return 0; // the next write reports a failure that persists
        }
    }

    /** Called before the store writes to the database file, which would hide an earlier edit. */
    synchronized void beforeMove() {
        compare(Scope.CONTENT);
        movers++;
    }

    /** Called once a move has succeeded or failed. */
    synchronized void afterMove() {
        movers--;
        examine(this::renewStamp);
    }

    /** Updates {@link #stamp} after a move. Returns true if the file was replaced instead, which is an edit. */
    private boolean renewStamp() throws IOException {
        FileStamp current = FileStamp.of(file);
        if (!current.isSameFileAs(stamp)) {
            return true;
        }
        if (!current.equals(stamp)) {
            stamp = current.backdated();
            index.read();
        }
        return false;
    }

    /** Returns whether an edit has been found. If not, no transaction has seen an edit of the kinds in the scope. */
    synchronized boolean isEdited(Scope scope) {
        compare(scope);
        return state == State.EDITED;
    }

    private void compare(Scope scope) {
        Scope possible = state == State.CLOSING ? Scope.COMMITS : scope;
        examine(() -> switch (possible) {
            case COMMITS -> hasForeignCommit();
            case CONTENT -> hasForeignCommit() || hasForeignContent();
            case ALL -> hasForeignCommit() || hasForeignContent() || hasForeignCompanion();
        });
    }

    private boolean hasForeignCommit() throws IOException {
        int count = readCount();
        if (!isOwn(count)) {
            count = readCount(); // a concurrent commit may have torn the first read
        }
        return !isOwn(count);
    }

    private boolean hasForeignContent() throws IOException {
        boolean isFileEdited = movers == 0 ? stamp.isChanged() : stamp.isReplaced();
        return isFileEdited || index.hasForeignLog();
    }

    private boolean hasForeignCompanion() throws IOException {
        return logStamp.isReplaced() || indexStamp.isReplaced() || index.hasShortLog();
    }

    private void examine(Evidence evidence) {
        if (!isWatching()) {
            return;
        }
        boolean isEdited;
        try {
            isEdited = evidence.showsEdit();
        } catch (NoSuchFileException | EOFException e) {
            isEdited = true;
        } catch (IOException e) {
            throw new UncheckedIOException("Could not check the files of " + file + ".", e);
        }
        if (isEdited) {
            state = State.EDITED;
            onEdit.run();
        }
    }

    private boolean isWatching() {
        return state != State.EDITED && state != State.CLOSED;
    }

    private boolean isOwn(int count) {
        return count == ownCount || (state == State.COMMITTING && count == ownCount + 1);
    }

    private int readCount() throws IOException {
        index.read();
        return index.commitCount();
    }

    /** SQLite gives an empty log the permissions of the database when it opens it, so the log can be read-only too. */
    private void setWritable(boolean isWritable) {
        setWritable(file, isWritable);
        if (isWritable) {
            setWritable(logStamp.file(), /* isWritable= */ true);
        }
    }

    /** May have no effect. Windows is left out, because it cannot delete the read-only file that a crash leaves. */
    private static void setWritable(Path target, boolean isWritable) {
        if (target.getFileSystem().supportedFileAttributeViews().contains("posix")) {
            boolean unused = target.toFile().setWritable(isWritable, /* ownerOnly= */ isWritable);
        }
    }

    /** Checks the files, and then closes the connections, the last of which moves the log and deletes it. */
    void closeAfter(Runnable closeConnections) {
        try {
            beginClosing();
        } finally {
            try {
                closeConnections.run();
            } finally {
                release();
            }
        }
    }

    private synchronized void beginClosing() {
        afterCommit();
        compare(Scope.ALL); // the member may keep the file for its next start
        if (isWatching()) {
            state = State.CLOSING;
        }
    }

    private synchronized void release() {
        try {
            compare(Scope.COMMITS);
        } finally {
            if (isWatching()) {
                state = State.CLOSED;
            }
            setWritable(true);
            index.close();
        }
    }
}

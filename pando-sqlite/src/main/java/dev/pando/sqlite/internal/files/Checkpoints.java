package dev.pando.sqlite.internal.files;

import dev.pando.service.store.Records;
import dev.pando.sqlite.internal.connection.Link;
import dev.pando.sqlite.internal.connection.Links;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import org.sqlite.core.Codes;
import org.sqlite.core.DB;

/**
 * Copies the database for Pando's checkpoints, and bounds SQLite's write-ahead log, which grows while an older state is
 * being read. Runs on the state machine thread, except for the copying and the {@link LogMover}'s thread.
 *
 * <p>If queries of more than 2 s always overlap, the write-ahead log keeps growing until they pause.
 */
public final class Checkpoints implements AutoCloseable {
    public static final int BATCHES_PER_LOG_CHECK = 16;

    /** How long commands wait for the running queries. It is below the time after which a state machine is stuck. */
    public static final int READER_WAIT_MS = 2_000;

    /** The length of the write-ahead log at which SQLite would move it by default. */
    private static final int FRAMES_WORTH_MOVING = 1_000;

    private static final long MAX_UNUSED_LOG_BYTES = 8 << 20;

    private static final int PAGES_PER_SYNC = 1_024;
    private static final int PAGES_WORTH_SHRINKING = 64;

    private final Links links;
    private final Path file;
    private final Link writer;
    private final LogMover mover;

    /** While this is set, the writer leaves the log alone, because the copying task moves it when it ends. */
    private volatile boolean isCopying;

    private long batches;

    /** The size of the log at which commands next wait for the running queries. */
    private long waitAtBytes = Link.LOG_LIMIT_BYTES;

    /** The size of the log after the last batch that left it to the mover. */
    private long lastLogBytes;

    /** The largest size of the database since its file was last shrunk. */
    private long peakPages;

    /** Whether a commit has freed pages since {@link #shrinkFile} last had nothing left to do. */
    private boolean hasFreedPages;

    public Checkpoints(Links links, Path file, Link writer) {
        this.links = links;
        this.file = file;
        this.writer = writer;
        this.mover = new LogMover(links, file, writer.gate);
        writer.set("busy_timeout = " + READER_WAIT_MS);
        peakPages = writer.count("PRAGMA page_count");
    }

    /**
     * Registers a pool of idle connections that stay pinned, and so would keep a large log from shrinking.
     *
     * @param unpinIdle runs repeatedly on another thread, until the log has shrunk
     */
    public void onLargeLog(Runnable unpinIdle) {
        mover.onLargeLog(unpinIdle);
    }

    /** Pins the state, and returns the task that copies it. */
    public Callable<Set<Path>> begin(Path target) {
        return beginCopy(target, () -> {});
    }

    /** Like {@link #begin(Path)}, and the task also changes the records of the copy. */
    public Callable<Set<Path>> begin(Path target, Consumer<Records> changes) {
        return beginCopy(target, () -> changeRecords(target, changes));
    }

    private Callable<Set<Path>> beginCopy(Path target, Runnable afterCopy) {
        Link source = links.openForReading(file).setUp(Link::pin);
        isCopying = true;
        return () -> {
            try (source) {
                copy(source, target);
                catchUp(source); // its new connection checks that no edit has reached the copy
            } finally {
                isCopying = false;
            }
            afterCopy.run();
            try (Link copy = links.openCopy(target)) {
                StructureCheck.verify(copy);
            }
            return Set.of();
        };
    }

    /** Copies page by page. {@code VACUUM INTO} may renumber the rows of a table that has no integer primary key. */
    private void copy(Link source, Path target) throws IOException {
        long bytes = source.count("SELECT page_count * page_size FROM pragma_page_count, pragma_page_size");
        List<IOException> failures = new ArrayList<>();
        try (RandomAccessFile written = new RandomAccessFile(target.toFile(), "rw")) {
            DB.ProgressObserver syncing = (remaining, total) -> sync(written, failures);
            int code = source.connection.getDatabase().backup("main", target.toString(), syncing, 0, 0, PAGES_PER_SYNC);
            if (code != Codes.SQLITE_OK) {
                throw DB.newSQLException(code, "the copy to " + target + " failed");
            }
            if (!failures.isEmpty()) {
                throw failures.get(0);
            }
            if (written.length() != bytes) { // an empty file would pass for a valid database
                throw new IOException(
                        "SQLite has copied " + written.length() + " of " + bytes + " bytes to " + target + ".");
            }
        } catch (SQLException e) {
            throw links.failure(e);
        }
    }

    /** One fsync of the whole copy would delay those of the Raft log. The driver's callback must not throw. */
    private static void sync(RandomAccessFile written, List<IOException> failures) {
        try {
            written.getFD().sync();
        } catch (IOException e) {
            failures.add(e);
        }
    }

    private void changeRecords(Path target, Consumer<Records> changes) {
        try (Link copy = links.openCopyForWriting(target)) {
            copy.set("locking_mode = EXCLUSIVE"); // needs no -shm file
            copy.run("BEGIN");
            changes.accept(new RecordTable(copy, () -> {}));
            copy.run("COMMIT");
            copy.run("PRAGMA main.wal_checkpoint(TRUNCATE)"); // closing would move the log too, but ignore a failure
        }
    }

    /** Moves the log that has grown during the copy into the database, so that no command has to. */
    private void catchUp(Link source) {
        try (Link link = mover.open()) {
            source.close();
            mover.move(link);
        }
    }

    /**
     * SQLite reuses its log only at a moment without readers, which overlapping queries never leave. No query begins
     * while this method waits for that moment. If a query outlasts the wait, the next one comes at twice the size.
     * Called between the writer's transactions.
     */
    public void limitWriteAheadLog() {
        batches++;
        writer.gate.leave();
        if (mover.isRunning() || mover.hasMuchToMove()) {
            leaveLogToMover();
        } else if (!isCopying && links.framesToMove() >= FRAMES_WORTH_MOVING) {
            mover.move(writer);
        }
        if (isCopying || batches % BATCHES_PER_LOG_CHECK != 0) {
            return;
        }
        long bytes = mover.logBytes();
        if (bytes < Link.LOG_LIMIT_BYTES) {
            waitAtBytes = Link.LOG_LIMIT_BYTES;
        } else if (bytes >= waitAtBytes) {
            boolean unused = mover.truncate(writer);
            waitAtBytes = Math.max(Link.LOG_LIMIT_BYTES, 2 * mover.logBytes());
        }
    }

    /**
     * Frees the disk space that a large transaction has used before its rollback. SQLite would first move the committed
     * part of the log, for which that transaction may have left no space. Called between the writer's transactions.
     */
    public void afterRollback() {
        if (links.unusedLogBytes() > MAX_UNUSED_LOG_BYTES) {
            boolean unused = writer.gate.runIfFree(this::truncateAfterLastCommit);
        }
    }

    private boolean truncateAfterLastCommit() {
        long unusedBytes = links.unusedLogBytes(); // the mover may have truncated the log since
        try (RandomAccessFile log = new RandomAccessFile(file + "-wal", "rw")) {
            log.setLength(log.length() - unusedBytes);
            return true;
        } catch (IOException e) {
            return false; // the log only stays large
        }
    }

    /** Commands still wait for a gap once small commits have doubled the log, because the mover cannot make one. */
    private void leaveLogToMover() {
        long bytes = mover.logBytes();
        boolean isRunning = mover.isRunning();
        boolean isLargeBatch = bytes - lastLogBytes > LogMover.SMALL_LOG_BYTES;
        lastLogBytes = bytes;
        if (!isRunning || isLargeBatch) {
            waitAtBytes = Math.max(waitAtBytes, 2 * bytes);
        }
        if (!isRunning) {
            mover.start();
        }
    }

    /** Notes whether a commit will free pages. That is much cheaper than counting the pages after each commit. */
    public void beforeCommit() {
        if (writer.count("PRAGMA freelist_count") > 0) {
            hasFreedPages = true;
            peakPages = Math.max(peakPages, writer.count("PRAGMA page_count"));
        }
    }

    /**
     * Returns the pages that {@code auto_vacuum} has freed to the file system, which SQLite does only when it moves its
     * log. If a query is in the way, the next call tries again.
     */
    public void shrinkFile() {
        if (!hasFreedPages || isCopying || mover.isRunning()) {
            return;
        }
        long pages = writer.count("PRAGMA page_count");
        if (peakPages - pages < PAGES_WORTH_SHRINKING) {
            hasFreedPages = false;
            return;
        }
        writer.set("busy_timeout = 0");
        boolean isTruncated = mover.truncate(writer);
        writer.set("busy_timeout = " + READER_WAIT_MS);
        if (isTruncated) {
            peakPages = pages;
        }
    }

    /** Ends the work on a large log. Call it before closing the connections. */
    @Override
    public void close() {
        mover.close();
    }
}

package dev.pando.jdbc.internal.connection;

import dev.pando.sqlite.internal.jdbc.Overflow;
import dev.pando.sqlite.internal.jdbc.Rows;
import java.nio.file.Path;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Owns the {@link ResultFile}s of one connection. One call may run its statement several times, and only the file of
 * the result that it returns survives it. An application may never close its results, so the number of files is
 * bounded, as in {@link OpenSnapshots}. One thread uses it at a time.
 */
final class ResultFiles implements Overflow.Spill {
    private static final int MAX_OPEN = 32;

    private final Path directory;
    private final CallLimits limits;

    /** The files that the application has received, from the oldest to the newest. Some may be closed. */
    private final Deque<ResultFile> kept = new ArrayDeque<>();

    /** Those of the {@link #kept} files that belong to the open transaction. */
    private final List<ResultFile> uncommitted = new ArrayList<>();

    /** The latest file of the running call; null if it has none. */
    private @Nullable ResultFile unclaimed;

    ResultFiles(Path directory, CallLimits limits) {
        this.directory = directory;
        this.limits = limits;
    }

    @Override
    public Overflow takeRest(ResultSet result) throws SQLException {
        dropUnclaimed();
        unclaimed = new ResultFile(directory, limits);
        return unclaimed.fill(result);
    }

    /** Keeps the file of the result that the running call returns, if that result has one. */
    void claim(@Nullable Rows rows, boolean isInTransaction) {
        ResultFile file = unclaimed;
        if (file == null || rows == null || rows.overflow() == null) {
            return;
        }
        unclaimed = null;
        kept.removeIf(earlier -> !earlier.isOpen());
        if (kept.size() == MAX_OPEN) {
            kept.removeFirst().end("its connection has " + MAX_OPEN + " later large results open");
        }
        kept.add(file);
        uncommitted.removeIf(earlier -> !earlier.isOpen());
        if (isInTransaction) {
            uncommitted.add(file);
        }
    }

    /** Called at the end of each call that may have made a file. */
    void dropUnclaimed() {
        if (unclaimed != null) {
            unclaimed.close();
            unclaimed = null;
        }
    }

    /** Lets the transaction's results outlive it. */
    void onCommit() {
        uncommitted.clear();
    }

    void onTransactionEnd() {
        uncommitted.forEach(file -> file.end("its transaction was rolled back"));
        uncommitted.clear();
    }

    void close() {
        kept.forEach(ResultFile::close);
    }
}

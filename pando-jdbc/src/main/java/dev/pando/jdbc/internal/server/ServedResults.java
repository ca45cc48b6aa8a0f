package dev.pando.jdbc.internal.server;

import dev.pando.jdbc.internal.connection.CallLimits;
import dev.pando.jdbc.internal.connection.DriverEnvironment;
import dev.pando.jdbc.internal.connection.Errors;
import dev.pando.jdbc.internal.connection.SnapshotCursor;
import dev.pando.jdbc.internal.wire.ErrorCodec;
import dev.pando.jdbc.internal.wire.Fields;
import dev.pando.jdbc.internal.wire.RowMark;
import dev.pando.jdbc.internal.wire.ValueWriter;
import dev.pando.sqlite.internal.jdbc.Backend;
import dev.pando.sqlite.internal.jdbc.RowStream;
import dev.pando.sqlite.internal.jdbc.Rows;
import java.io.IOException;
import java.sql.SQLException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Sends the results of one session in parts, and keeps those that the client has not read to their end. The client
 * requests each part, so that it can run other statements in between. Runs on the session's thread.
 */
final class ServedResults {
    private static final int MAX_OPEN = 32;

    /** The first part is small, because an application often closes a result after a few rows. */
    private static final int FIRST_PART_BYTES = 64 << 10;

    private static final int PART_BYTES = 1 << 20;

    /** A part also ends after this time, so that the rows of a slow query arrive as they are found. */
    private static final long PART_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    /** What an unfinished result holds: the rows that stay on the heap, or the cache of a snapshot. */
    private static final int OPEN_RESULT_BYTES = 1 << 20;

    private static final long UNKNOWN_COUNT = -1;

    private final DriverEnvironment environment;
    private final CallLimits limits;
    private final SessionMemory memory;
    private final ValueWriter out;
    private final BooleanSupplier mayWriteBlock;

    /** By their numbers, from the oldest to the newest. */
    private final SequencedMap<Long, Unfinished> open = new LinkedHashMap<>();

    private long latestNumber;
    private long partEndNanos;

    /** Whether a part waits for its next row, so that everything written so far is complete. */
    private boolean isSeekingRow;

    /** What to do if the client closes the latest result without a look at it. */
    private Runnable ifIgnored = () -> {};

    private record Unfinished(RowStream rows, SessionMemory.Holding holding) {
        void close() {
            rows.close();
            holding.release();
        }
    }

    /** Writes the body of a response. */
    interface Response {
        Response EMPTY = () -> {};

        void write() throws IOException;
    }

    ServedResults(
            DriverEnvironment environment,
            CallLimits limits,
            SessionMemory memory,
            ValueWriter out,
            BooleanSupplier mayWriteBlock) {
        this.mayWriteBlock = mayWriteBlock;
        this.limits = limits;
        this.environment = environment;
        this.memory = memory;
        this.out = out;
    }

    Response of(Backend.Opened opened, long maxRows, Runnable whenIgnored) throws SQLException {
        if (opened.cursor() instanceof SnapshotCursor cursor) {
            return add(CursorRows.of(cursor, maxRows, memory.forRow()), UNKNOWN_COUNT, whenIgnored);
        }
        return of(opened.rows(), whenIgnored);
    }

    /** @param rows null if the statement has no columns */
    Response of(@Nullable Rows rows, Runnable whenIgnored) {
        return rows == null ? () -> out.putFlag(false) : add(rows.stream(), rows.count(), whenIgnored);
    }

    private Response add(RowStream rows, long count, Runnable whenIgnored) {
        latestNumber++;
        long number = latestNumber;
        ifIgnored = whenIgnored;
        open.put(number, new Unfinished(rows, memory.forOpenResult()));
        return () -> {
            out.putFlag(true);
            out.putLong(number);
            out.putLong(count);
            Fields.putColumns(rows.columns(), out);
            writePart(number, FIRST_PART_BYTES);
            keepIfUnfinished(number);
        };
    }

    /** Returns a response that continues a result. */
    Response fetch(long number) throws SQLException {
        if (!open.containsKey(number)) {
            throw Errors.endedResult("its connection has " + MAX_OPEN + " later large results open, or its member has"
                    + " too little memory for the open results of its clients");
        }
        return () -> writePart(number, PART_BYTES);
    }

    /** The newest result always stays, because it may be that of a committed write. Older ones give way to it. */
    private void keepIfUnfinished(long number) {
        Unfinished result = open.get(number);
        if (result == null) {
            return;
        }
        boolean isCounted = result.holding.tryToHold(OPEN_RESULT_BYTES);
        while (open.size() > (isCounted ? MAX_OPEN : 1)) {
            close(open.firstEntry().getKey());
            isCounted = isCounted || result.holding.tryToHold(OPEN_RESULT_BYTES);
        }
    }

    /** Keeps the snapshots of the open results, whose rows the client is still reading. */
    void touch() {
        for (Unfinished result : open.values()) {
            if (result.rows instanceof CursorRows cursor) {
                cursor.touch();
            }
        }
    }

    /** Called often while SQLite works. It sends the rows that a slow query has found so far, unless that would wait. */
    void onProgress() {
        if (isSeekingRow && environment.nowNanos() >= partEndNanos && mayWriteBlock.getAsBoolean()) {
            try {
                out.flush();
            } catch (IOException e) {
                isSeekingRow = false; // the session has ended, which the next write reports
            }
        }
    }

    private @Nullable List<@Nullable Object> nextOf(RowStream rows) throws SQLException {
        isSeekingRow = true;
        try {
            return rows.next();
        } finally {
            isSeekingRow = false;
        }
    }

    private void writePart(long number, int maxBytes) throws IOException {
        RowStream rows = Objects.requireNonNull(open.get(number)).rows;
        long endPosition = out.position() + maxBytes;
        partEndNanos = environment.nowNanos() + PART_NANOS;
        try {
            for (List<@Nullable Object> row = nextOf(rows); row != null; row = nextOf(rows)) {
                out.putConstant(RowMark.ROW);
                out.putRow(row);
                if (out.position() >= endPosition || environment.nowNanos() >= partEndNanos) {
                    out.putConstant(RowMark.PAUSE);
                    return;
                }
            }
            out.putConstant(rows.hasReachedMaxRows() ? RowMark.END_AT_MAX_ROWS : RowMark.END);
        } catch (SQLException e) {
            out.putConstant(RowMark.ERROR);
            ErrorCodec.putOptional(Errors.forClient(e, limits), out);
        }
        close(number);
    }

    void close(long number) {
        Unfinished result = open.remove(number);
        if (result != null) {
            result.close();
        }
    }

    /** Only the latest result matters, because any later statement shows that its transaction is in use. */
    void ignore(long number) {
        if (number == latestNumber) {
            ifIgnored.run();
        }
    }

    void closeAll() {
        List.copyOf(open.keySet()).forEach(this::close);
    }
}

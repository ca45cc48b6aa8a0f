package dev.pando.jdbc.internal.client;

import dev.pando.jdbc.internal.connection.Errors;
import dev.pando.jdbc.internal.wire.ErrorCodec;
import dev.pando.jdbc.internal.wire.Fields;
import dev.pando.jdbc.internal.wire.Operation;
import dev.pando.jdbc.internal.wire.RowMark;
import dev.pando.jdbc.internal.wire.ValueReader;
import dev.pando.sqlite.internal.jdbc.Overflow;
import dev.pando.sqlite.internal.jdbc.RowStream;
import dev.pando.sqlite.internal.jdbc.Rows;
import java.io.IOException;
import java.sql.SQLException;
import java.sql.SQLNonTransientConnectionException;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/**
 * A result that arrives from the member in parts. It reads a part row by row, while the member is still producing it. If
 * the connection needs another request meanwhile, the rest of the part waits on the heap. One thread uses it at a time.
 */
final class RemoteRows implements RowStream, Overflow.Source {
    final long number;

    private final ClientSession session;

    /** Negative if the member computes the rows on demand. */
    private final long count;

    private final List<Rows.Column> columns;
    private final ClientSession.Risk risk;
    private final Queue<List<@Nullable Object>> ahead = new ArrayDeque<>(0);

    /** The statement's query timeout, which applies to each part. */
    private final int timeoutSeconds;

    /** The mark after the rows that have been read. It is {@link RowMark#ROW} in the middle of a part. */
    private RowMark state = RowMark.ROW;

    /** Null unless the state is {@link RowMark#ERROR}. */
    private @Nullable SQLException error;

    private RemoteRows(ClientSession session, ValueReader in, ClientSession.Risk risk) throws IOException {
        this.session = session;
        this.risk = risk;
        this.timeoutSeconds = session.limits.queryTimeoutSeconds();
        this.number = in.getLong();
        this.count = in.getLong();
        this.columns = Fields.columns(in);
    }

    /**
     * Reads the start of a result. Returns null if the statement has no columns.
     *
     * @param risk whether the statement has committed, so that losing its rows must not be reported as having no effect
     */
    static @Nullable RemoteRows read(ClientSession session, ValueReader in, ClientSession.Risk risk)
            throws IOException {
        boolean hasColumns = in.flag();
        if (!hasColumns) {
            return null;
        }
        RemoteRows rows = new RemoteRows(session, in, risk);
        session.stream(rows);
        return rows;
    }

    /** Returns this result in the form of one that the member has read to its end, so that it has stated the count. */
    Rows asRows() {
        return new Rows(columns, List.of(), /* hasReachedMaxRows= */ false, new Overflow(count, "", this));
    }

    @Override
    public List<Rows.Column> columns() {
        return columns;
    }

    @Override
    public @Nullable List<@Nullable Object> next() throws SQLException {
        if (state == RowMark.ROW || state == RowMark.PAUSE) {
            session.touch();
        }
        while (ahead.isEmpty() && (state == RowMark.ROW || state == RowMark.PAUSE)) {
            if (state == RowMark.PAUSE) {
                fetch();
            }
            readNext();
        }
        if (ahead.isEmpty() && error != null) {
            throw error;
        }
        return ahead.poll();
    }

    @Override
    public List<@Nullable Object> take() throws SQLException {
        List<@Nullable Object> row = next();
        if (row == null) {
            throw Errors.endedResult("it is closed");
        }
        return row;
    }

    private void fetch() throws SQLException {
        session.limits.limitCall(timeoutSeconds);
        session.limits.requireNotStopped();
        try {
            boolean _ = session.call(Operation.FETCH, ClientSession.Risk.NONE, out -> out.putLong(number), _ -> true);
        } catch (SQLException e) {
            throw afterCommit(e);
        }
        state = RowMark.ROW;
        session.stream(this);
    }

    /** Reads a row or the end of the part. A failure is kept until the application has received the earlier rows. */
    private void readNext() {
        ValueReader in = session.input();
        try {
            state = in.constant(RowMark.ALL);
            if (state == RowMark.ROW) {
                ahead.add(in.row());
                return;
            }
            if (state == RowMark.ERROR) {
                error = afterCommit(session.ofMember(Objects.requireNonNull(ErrorCodec.optional(in))));
            }
            session.endStream();
        } catch (IOException | OutOfMemoryError e) {
            state = RowMark.ERROR;
            error = afterCommit(session.fail(e, ClientSession.Risk.NONE));
        }
    }

    private SQLException afterCommit(SQLException failure) {
        if (risk == ClientSession.Risk.NONE || !session.hasEnded()) {
            return failure;
        }
        return new SQLNonTransientConnectionException(
                "The statement is committed, but the connection has ended before all of its rows arrived.",
                "08007",
                failure);
    }

    /** Reads the rest of the current part. */
    void readAhead() {
        while (state == RowMark.ROW) {
            readNext();
        }
    }

    @Override
    public boolean hasReachedMaxRows() {
        return state == RowMark.END_AT_MAX_ROWS;
    }

    @Override
    public void close() {
        if (state == RowMark.ROW && count < 0) {
            session.discardResponse();
        }
        readAhead(); // the statement of a counted result has ended, and a cancellation would hit a script's next one
        ahead.clear();
        if (state == RowMark.PAUSE) {
            state = RowMark.END;
            session.notice(Operation.CLOSE_RESULT, out -> out.putLong(number));
            session.flush();
        }
    }
}

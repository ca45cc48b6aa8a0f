package dev.pando.sqlite.internal.jdbc;

import java.sql.SQLException;
import org.jspecify.annotations.Nullable;

/** A result that was read to its end, because SQLite sets no savepoint while a write is open. */
final class BufferedResultProxy extends ResultProxy {
    private final Compiled echo;

    private BufferedResultProxy(Connections connections, @Nullable StatementProxy statement, Rows rows, Compiled echo)
            throws SQLException {
        super(connections, statement, new BufferedResult(rows, echo).cursor());
        this.echo = echo;
    }

    static ResultProxy of(Connections connections, @Nullable StatementProxy statement, Rows rows) throws SQLException {
        Compiled echo = connections.pool.take(BufferedResult.echoOf(rows));
        return new BufferedResultProxy(connections, statement, rows, echo);
    }

    @Override
    void release() {
        connections.pool.release(echo);
    }
}

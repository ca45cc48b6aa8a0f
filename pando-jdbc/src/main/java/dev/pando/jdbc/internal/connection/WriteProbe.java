package dev.pando.jdbc.internal.connection;

import dev.pando.sqlite.internal.jdbc.Backend;
import dev.pando.sqlite.internal.jdbc.Compiled;
import dev.pando.sqlite.internal.jdbc.StatementPool;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Finds out whether a statement would begin a write transaction, without running it. {@code CREATE TABLE IF NOT EXISTS}
 * begins none if its table exists, so SQLite allows it on a read-only connection.
 */
record WriteProbe(String sql) implements Step<Boolean> {
    @Override
    public Boolean run(StatementPool pool, Backend backend) throws SQLException {
        Compiled explain = backend.compile(pool, "EXPLAIN " + sql);
        try {
            List<@Nullable Object> unbound = Collections.nCopies(explain.shape().parameters(), null);
            return backend.read(() -> beginsWrite(explain.open(unbound, 0)));
        } finally {
            pool.discard(explain); // SQLite does not compile an EXPLAIN again after a change of the schema
        }
    }

    private static boolean beginsWrite(ResultSet program) throws SQLException {
        while (program.next()) {
            if (program.getString("opcode").equals("Transaction") && program.getInt("p2") != 0) {
                return true;
            }
        }
        return false;
    }
}

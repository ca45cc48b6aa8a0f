package dev.pando.jdbc.internal.connection;

import dev.pando.sqlite.internal.jdbc.Backend;
import dev.pando.sqlite.internal.jdbc.Compiled;
import dev.pando.sqlite.internal.jdbc.StatementPool;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Finds out what a statement would write, without running it. */
record WriteProbe(String sql) implements Step<WriteProbe.Target> {
    enum Target {
        /** As for a {@code CREATE TABLE IF NOT EXISTS} whose table exists, which a read-only connection may run. */
        NOTHING,
        TEMPORARY,
        /** The database, and perhaps temporary objects too. */
        DATABASE
    }

    @Override
    public Target run(StatementPool pool, Backend backend) throws SQLException {
        Compiled explain = backend.compile(pool, "EXPLAIN " + sql);
        try {
            List<@Nullable Object> unbound = Collections.nCopies(explain.shape().parameters(), null);
            return backend.read(() -> targetOf(explain.open(unbound, 0)));
        } finally {
            pool.discard(explain); // SQLite does not compile an EXPLAIN again after a change of the schema
        }
    }

    /** The instruction {@code Transaction} has a database's number in p1, and p2 is not 0 for a write. */
    private static Target targetOf(ResultSet program) throws SQLException {
        Target target = Target.NOTHING;
        while (target != Target.DATABASE && program.next()) {
            if (program.getString("opcode").equals("Transaction") && program.getInt("p2") != 0) {
                target = program.getInt("p1") == 0 ? Target.DATABASE : Target.TEMPORARY;
            }
        }
        return target;
    }
}

package dev.pando.jdbc.internal.connection;

import dev.pando.sqlite.internal.connection.Extensions;
import dev.pando.sqlite.internal.jdbc.Backend;
import dev.pando.sqlite.internal.jdbc.Compiled;
import dev.pando.sqlite.internal.jdbc.Rows;
import dev.pando.sqlite.internal.jdbc.StatementPool;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.SQLTransactionRollbackException;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Repeats a {@code SELECT} that the application has streamed from a snapshot, and returns the digest of its rows. */
record StreamedRead(String sql, List<@Nullable Object> values, long maxRows, Extensions extensions)
        implements Step<String> {
    /** Matches SQLite's own functions whose result may differ in a second run. */
    private static final Pattern VOLATILE =
            Pattern.compile("random(blob)?|date(time)?|time(diff)?|julianday|unixepoch|strftime|current_\\w+");

    /** Matches a function with its number of arguments, as EXPLAIN prints it: {@code random(0)}. */
    private static final Pattern FUNCTION = Pattern.compile("(.+)\\(-?\\d+\\)");

    @Override
    public String run(StatementPool pool, Backend backend) throws SQLException {
        if (isVolatile(pool, backend)) {
            throw new SQLTransactionRollbackException("A second run cannot show what the first one has returned.");
        }
        Compiled statement = backend.compile(pool, sql);
        try {
            return backend.read(() -> digestOf(statement.open(values, maxRows)));
        } finally {
            pool.release(statement);
        }
    }

    /** Searches the query's bytecode for a volatile function, because a view can hide one from the text. */
    private boolean isVolatile(StatementPool pool, Backend backend) throws SQLException {
        Compiled explain = backend.compile(pool, "EXPLAIN " + sql);
        try {
            return backend.read(() -> callsVolatile(explain.open(values, 0)));
        } finally {
            pool.release(explain);
        }
    }

    private boolean callsVolatile(ResultSet program) throws SQLException {
        boolean isFound = false;
        while (program.next()) {
            String opcode = program.getString("opcode");
            boolean isCall = opcode.contains("Func") || opcode.startsWith("Agg");
            isFound |= isCall && namesVolatile(String.valueOf(program.getString("p4")));
        }
        return isFound;
    }

    private boolean namesVolatile(String operand) {
        Matcher function = FUNCTION.matcher(operand);
        if (!function.matches()) {
            return false;
        }
        String name = function.group(1);
        return VOLATILE.matcher(name).matches() || extensions.isVolatile(name);
    }

    private static String digestOf(ResultSet rows) throws SQLException {
        Digest digest = new Digest();
        digest.add(Rows.columnsOf(rows));
        while (rows.next()) {
            digest.add(Rows.currentRowOf(rows));
        }
        return digest.finish();
    }

    @Override
    public long heapBytes() {
        return Step.heapBytesOf(sql, values);
    }
}

package dev.pando.sqlite.internal.jdbc;

import dev.pando.internal.limit.CallMemory;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.sqlite.jdbc4.JDBC4DatabaseMetaData;

/**
 * Lends out the compiled statements of one connection, and keeps the most recently used ones. One thread uses it at a
 * time.
 */
public final class StatementPool {
    private static final int MAX_IDLE = 256;
    private static final int MAX_KEPT_SQL_CHARS = 8_192;

    final TrackingConnection connection;

    private final Function<String, ParsedSql> parser;
    private final Map<String, Compiled> idle = new LinkedHashMap<>();
    private final Set<Compiled> lent = new LinkedHashSet<>();

    private final int maxIdleChars;

    /** The length of the idle statements' SQL. SQLite needs up to about 60 bytes of native memory per character. */
    private int idleChars;

    public StatementPool(TrackingConnection connection, Function<String, ParsedSql> parser, int maxIdleChars) {
        this.maxIdleChars = maxIdleChars;
        this.connection = connection;
        this.parser = parser;
    }

    /** Returns the first statement in some SQL, for the caller's exclusive use. */
    public Compiled take(String sql) throws SQLException {
        Compiled pooled = takeIdle(sql, /* imitated= */ null);
        return lend(pooled != null ? pooled : new Compiled(connection, sql, parser.apply(sql)));
    }

    /**
     * Returns a statement that never runs, and only converts the parameters of one on another connection. This pool's
     * database must have the table {@code stand_in}.
     */
    public Compiled takeStandIn(String sql, ParsedSql parsed, Compiled.Shape shape) throws SQLException {
        Compiled pooled = takeIdle(sql, shape);
        Compiled statement = pooled != null ? pooled : Compiled.standIn(connection, sql, parsed, shape);
        statement.isRemembered = false;
        return lend(statement);
    }

    /** Returns an idle stand-in for a query or for DML, with the shape of its last use; null if there is none. */
    public @Nullable Compiled takeRemembered(String sql) {
        Compiled pooled = idle.get(sql);
        if (pooled == null || !(pooled.parsed.kind() == ParsedSql.Kind.SELECT || pooled.parsed.isDml())) {
            return null;
        }
        Compiled statement = Objects.requireNonNull(takeIdle(sql, pooled.imitated));
        statement.isRemembered = true;
        return lend(statement);
    }

    private @Nullable Compiled takeIdle(String sql, Compiled.@Nullable Shape imitated) {
        Compiled statement = idle.remove(sql);
        if (statement == null) {
            return null;
        }
        idleChars -= sql.length();
        if (!Objects.equals(statement.imitated, imitated)) {
            closeQuietly(statement);
            return null;
        }
        return statement;
    }

    private Compiled lend(Compiled statement) {
        lent.add(statement);
        return statement;
    }

    /** Classifies the first statement in some SQL, which is quicker if the pool has it. */
    public ParsedSql parse(String sql) {
        Compiled pooled = idle.get(sql);
        return pooled != null ? pooled.parsed : parser.apply(sql);
    }

    public void release(Compiled statement) {
        boolean isReusable = !statement.isOutdated && statement.key.length() <= MAX_KEPT_SQL_CHARS;
        try {
            statement.reset();
            statement.clearParameters();
        } catch (SQLException e) {
            isReusable = false; // the driver has finalized it
        }
        lent.remove(statement);
        if (isReusable && !idle.containsKey(statement.key)) {
            keep(statement);
        } else {
            closeQuietly(statement);
        }
    }

    private void keep(Compiled statement) {
        idle.put(statement.key, statement);
        idleChars += statement.key.length();
        while (idle.size() > MAX_IDLE || idleChars > maxIdleChars) {
            Compiled oldest = idle.values().iterator().next();
            idle.remove(oldest.key);
            idleChars -= oldest.key.length();
            closeQuietly(oldest);
        }
    }

    /** Returns whether a handler may still be reading the result of a statement. */
    public boolean hasOpenResult() {
        for (Compiled statement : lent) {
            if (statement.hasOpenResult()) {
                return true;
            }
        }
        return false;
    }

    /** Calls a method of the metadata of this pool's connection, and reads its whole result. */
    public Rows describe(Backend.MetadataCall call) throws SQLException {
        List<Statement> created = new ArrayList<>();
        connection.created = created;
        try {
            Object result = JdbcProxy.forward(
                    new JDBC4DatabaseMetaData(connection),
                    call.method(),
                    call.arguments().toArray());
            return Rows.read((ResultSet) Objects.requireNonNull(result), CallMemory.PROCESS);
        } finally {
            connection.created = null;
            created.forEach(StatementPool::closeQuietly);
        }
    }

    /** Takes a statement back, and closes it. */
    public void discard(Compiled statement) {
        statement.isOutdated = true;
        release(statement);
    }

    /** Takes back what a handler has left open. An open result would make a later {@code DROP TABLE} fail. */
    void releaseAll() {
        List.copyOf(lent).forEach(this::release);
    }

    /** Closes the idle statements now, and the others when they are released. */
    public void clear() {
        lent.forEach(statement -> statement.isOutdated = true);
        idle.values().forEach(StatementPool::closeQuietly);
        idle.clear();
        idleChars = 0;
    }

    static void closeQuietly(Statement statement) {
        try {
            statement.close();
        } catch (SQLException e) {
            // SQLite repeats the statement's last error, which its caller has already received.
        }
    }
}

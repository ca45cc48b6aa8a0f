package dev.pando.sqlite;

import dev.pando.MachineContext;
import dev.pando.service.Service;
import dev.pando.service.Store;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Function;

/**
 * Keeps a service's state in an embedded SQLite database, and declares its schema. Immutable.
 *
 * <pre>{@code
 * Sqlite database = Sqlite.schema("CREATE TABLE notes (id INTEGER PRIMARY KEY, text TEXT NOT NULL)")
 *         .migration(1, "ALTER TABLE notes ADD COLUMN author TEXT");
 * Handlers<Connection, Connection> handlers = service.version(1).onStore(database);
 * }</pre>
 *
 * <p>Each handler receives a {@link Connection} in a transaction that Pando begins and ends. The connection and its
 * statements are closed when the handler returns. {@code docs/guide/sqlite.md} has the rules for its SQL.
 *
 * @apiNote Application API.
 * @since 0.5
 */
public final class Sqlite implements Function<MachineContext, Store<Connection, Connection>> {
    /** By version. The schema has version 0. */
    private final NavigableMap<Integer, Migrations.Step> steps;

    /** A migration in Java, which follows the rules for the handler of a command. */
    @FunctionalInterface
    public interface Migration {
        void run(Connection connection) throws Exception;
    }

    private Sqlite(NavigableMap<Integer, Migrations.Step> steps) {
        this.steps = steps;
    }

    /**
     * Declares the schema of version 0. Once it is deployed, change it only through migrations.
     *
     * @param sql statements that are separated by semicolons. They do not run on an imported database, but must
     *     describe it
     * @throws IllegalArgumentException if a command would not be allowed to run one of the statements
     */
    public static Sqlite schema(String sql) {
        return new Sqlite(new TreeMap<>(Map.of(0, Migrations.Step.ofScript(0, sql))));
    }

    /**
     * Adds statements that every member runs in one transaction, at the first log entry after a {@linkplain
     * Service#version version} has become active. If they fail there, the service halts until a release corrects them.
     *
     * @throws IllegalArgumentException unless the version is higher than that of the previous migration
     */
    public Sqlite migration(int version, String sql) {
        return with(version, Migrations.Step.ofScript(version, sql));
    }

    /** Like {@link #migration(int, String)}. A member also runs the code on an empty database, to check it. */
    public Sqlite migration(int version, Migration code) {
        return with(version, Migrations.Step.ofCode(Objects.requireNonNull(code, "code")));
    }

    private Sqlite with(int version, Migrations.Step step) {
        if (version <= steps.lastKey()) {
            throw new IllegalArgumentException("Migration " + version + " cannot follow version " + steps.lastKey()
                    + ". Number the migrations in ascending order, from 1.");
        }
        NavigableMap<Integer, Migrations.Step> more = new TreeMap<>(steps);
        more.put(version, step);
        return new Sqlite(more);
    }

    /** Returns the version up to which a handler's database is migrated. Commands and queries may call it. */
    public static int version(Connection connection) throws SQLException {
        try (Statement statement = connection.createStatement();
                ResultSet row = statement.executeQuery("SELECT max(version) FROM pando_migrations")) {
            return row.getInt(1);
        }
    }

    /** Opens the file {@code data.db} in a member's directory. {@link Service#onStore} calls this method. */
    @Override
    public Store<Connection, Connection> apply(MachineContext context) {
        return SqliteStore.open(context, steps);
    }
}

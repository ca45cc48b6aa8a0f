package dev.pando.sqlite;

import dev.pando.MachineContext;
import dev.pando.service.Agenda;
import dev.pando.service.Service;
import dev.pando.service.Store;
import dev.pando.service.TransactionalStore;
import dev.pando.service.agenda.StoredAgenda;
import dev.pando.sqlite.internal.connection.DatabaseOptions;
import dev.pando.sqlite.internal.connection.DriverProperties;
import dev.pando.sqlite.internal.connection.SqliteJdbcVersion;
import dev.pando.sqlite.internal.connection.UrlParameters;
import dev.pando.sqlite.internal.migration.DeclaredMigration;
import dev.pando.sqlite.internal.migration.MigrationCode;
import dev.pando.sqlite.internal.migration.Script;
import dev.pando.sqlite.internal.onstore.Migrations;
import dev.pando.sqlite.internal.onstore.SqliteStore;
import dev.pando.sqlite.internal.transactional.HandlerDataSource;
import dev.pando.sqlite.internal.transactional.RecordedStore;
import dev.pando.sqlite.internal.transactional.SqlAgenda;
import dev.pando.sqlite.internal.transactional.folder.ClassPathFolder;
import dev.pando.sqlite.internal.transactional.folder.MigrationFolder;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.OptionalInt;
import java.util.Properties;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Supplier;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a service's state in an embedded SQLite database, and declares its schema. Immutable.
 *
 * <pre>{@code
 * Sqlite database = Sqlite.migrations("db/migration");
 * Handlers<Connection, Connection> handlers = service.transactional(database);
 * }</pre>
 *
 * <p>Each handler receives a {@link Connection} in a transaction that Pando begins and ends. The connection and its
 * statements are closed when the handler returns. {@code docs/reference/sql.md} has the rules for its SQL.
 *
 * <p>With {@link Service#onStore}, every member runs the SQL, so these rules add to those in
 * {@code docs/guide/state-machines.md}:
 *
 * <ul>
 *   <li>An error in the data, such as a violated constraint or malformed JSON, rejects the command. In a string with
 *       several statements, malformed JSON halts the service instead, so run one statement per call or use a batch.
 *       Deferred constraints are checked when the handler returns.
 *   <li>The command fails after {@code ON CONFLICT ROLLBACK}, {@code RAISE(ROLLBACK)} or a failed rollback, even if the
 *       handler catches the error. A full disk or an I/O error halts the service even then, and so does a full-text
 *       index that is out of step with its table. After an I/O error, fix the disk and restart the member.
 *   <li>{@code commit()} protects the work so far from a later {@code rollback()} or {@code abort()}, but not from the
 *       command's failure. The end of JDBI's {@code inTransaction} is no commit. When the handler returns, all work
 *       that was not rolled back is committed. The function for the next deadline must not commit or roll back.
 *   <li>Without an open transaction, {@code rollback()} undoes all work since the last commit, or since the handler's
 *       start.
 *   <li>{@code last_insert_rowid()} and {@code changes()} see only the current command. {@code random()} is
 *       predictable, so do not use it for secrets.
 *   <li>A migration runs with foreign keys off, and they are checked afterwards. Its {@code BEGIN}, {@code COMMIT} and
 *       {@code PRAGMA foreign_keys} have no effect, and {@code PRAGMA legacy_alter_table} lasts until its end.
 *   <li>An edit of a deployed migration may change only comments, white space and case, outside string literals. In a
 *       Java migration, an edited parameter goes unnoticed, but other SQL from a new library counts as an edit. Stop
 *       the members gracefully then, so that none replays the migration. If a literal spans lines, keep the file's
 *       line endings. If a Java migration builds a write at run time, an edit of its values goes unnoticed too.
 *   <li>An imported database has version 0, so pass the output of {@code sqlite3 old.db '.schema --nosys'} to {@link
 *       #schema}. Commands must supply any value whose default is the current time.
 *   <li>The file never shrinks. To shrink it, run {@code VACUUM} on a backup's database, and import that with the
 *       backup's replicated time.
 * </ul>
 *
 * @apiNote Application API.
 */
public final class Sqlite
        implements TransactionalStore<Connection, Connection>, Function<MachineContext, Store<Connection, Connection>> {
    private static final String URL_PREFIX = "jdbc:sqlite:";

    /** The migrations with a stated version. The schema has version 0. */
    private final NavigableMap<Integer, DeclaredMigration> numbered;

    /** The migrations from a folder, in order. */
    private final List<DeclaredMigration> files;

    /** The argument of {@link #importedAt}; null if it was not called. */
    private final @Nullable String lastImported;

    private final DatabaseOptions options;

    /** Whether the application has chosen the setting of foreign keys, also by adopting an old URL's default. */
    private final boolean statesForeignKeys;

    /** A migration in Java, which follows the rules for the handler of a command. */
    @FunctionalInterface
    public interface Migration {
        void run(Connection connection) throws Exception;
    }

    private Sqlite(
            NavigableMap<Integer, DeclaredMigration> numbered,
            List<DeclaredMigration> files,
            @Nullable String lastImported,
            DatabaseOptions options,
            boolean statesForeignKeys) {
        SqliteJdbcVersion.check();
        this.numbered = numbered;
        this.files = files;
        this.lastImported = lastImported;
        this.options = options;
        this.statesForeignKeys = statesForeignKeys;
    }

    /**
     * Declares the schema of version 0. Once it is deployed, change it only through migrations.
     *
     * <p>If the schema or the migrations of a new transactional service may insert rows, its queries wait until the
     * leader has run them. That needs the service on all members.
     *
     * @param sql statements that are separated by semicolons. They do not run on an imported database, but must
     *     describe it
     * @throws IllegalArgumentException if the script rolls back, attaches a database, or has a placeholder
     */
    public static Sqlite schema(String sql) {
        return new Sqlite(
                new TreeMap<>(Map.of(0, new DeclaredMigration("", new Script(sql)))),
                List.of(),
                null,
                DatabaseOptions.DEFAULT,
                false);
    }

    /**
     * Declares the numbered {@code .sql} files in a folder on the class path as the migrations of a transactional
     * service. The files run in the order of their numbers. The first has version 1, the second version 2, and so on,
     * except that they leave out any version that you pass to {@link #migration(int, Migration)}.
     *
     * <p>If a member's checkpoint lacks some migrations, the member first tries the scripts on an empty database. A
     * syntax error stops its start. So does any failure of the first script, unless you have called {@link
     * #importedAt}. Other failures only log a warning.
     *
     * @param folder such as {@code db/migration}, in the layout of Flyway, Prisma, Drizzle or a similar tool
     * @throws IllegalArgumentException if the folder has no migration, or a file whose place or content is unclear,
     *     such as one with a placeholder
     */
    public static Sqlite migrations(String folder) {
        Class<?> caller = StackWalker.getInstance(StackWalker.Option.RETAIN_CLASS_REFERENCE)
                .getCallerClass();
        MigrationFolder found = new MigrationFolder(folder, ClassPathFolder.read(folder, caller));
        return new Sqlite(new TreeMap<>(), found.migrations(), null, DatabaseOptions.DEFAULT, false);
    }

    /**
     * Adds statements that run in one transaction, once all members have a {@linkplain Service#version version}. If
     * they fail, a transactional service continues without them. Any other service halts until a release corrects them.
     *
     * <p>A cluster or group that was created with a failing migration starts at that release's version. It therefore
     * needs a corrected release, and cannot return to the previous one.
     *
     * @throws IllegalArgumentException unless the version is higher than that of the previous call
     */
    public Sqlite migration(int version, String sql) {
        return withMigration(version, new Script(sql));
    }

    /** Like {@link #migration(int, String)}. A member may also run the code on an empty scratch database. */
    public Sqlite migration(int version, Migration code) {
        return withMigration(version, Objects.requireNonNull(code, "code")::run);
    }

    private Sqlite withMigration(int version, MigrationCode code) {
        int previous = numbered.isEmpty() ? 0 : numbered.lastKey();
        if (version <= previous) {
            throw new IllegalArgumentException("Migration " + version + " cannot follow version " + previous
                    + ". Number the migrations in ascending order, from 1.");
        }
        int nextFree = files.size() + numbered.size() + 1;
        if (!files.isEmpty() && version > nextFree) {
            throw new IllegalArgumentException(
                    "Migration " + version + " leaves a gap, into which the folder's next file"
                            + " would fall. The files count from 1, so give it version " + nextFree + ".");
        }
        NavigableMap<Integer, DeclaredMigration> more = new TreeMap<>(numbered);
        more.put(version, new DeclaredMigration("", code));
        return new Sqlite(more, files, lastImported, options, statesForeignKeys);
    }

    /**
     * Names the last migration that an {@linkplain dev.pando.RaftOptions#importDatabases imported} database already
     * has, so that a transactional service runs only the later ones. An empty database still receives all migrations.
     *
     * @param migration its path within the folder, such as {@code V7__orders.sql}, or its version if it has no file
     */
    public Sqlite importedAt(String migration) {
        return new Sqlite(numbered, files, Objects.requireNonNull(migration, "migration"), options, statesForeignKeys);
    }

    /**
     * Turns foreign keys off in the commands and migrations of a transactional service, as they are by default in plain
     * SQLite. Nothing then checks them, and nothing cascades. A release may add or remove this call, which affects only
     * later commands and migrations.
     */
    public Sqlite withoutForeignKeys() {
        return new Sqlite(numbered, files, lastImported, options.withForeignKeys(false), true);
    }

    /**
     * Adopts the properties with which an application has opened sqlite-jdbc, and that driver's defaults, for a
     * transactional service. Foreign keys are therefore off unless {@code foreign_keys} turns them on. A property that
     * only tunes the driver has no effect. The cluster records the properties for dates, and a member with other ones
     * runs no handler. {@code docs/reference/sql.md} has the rules.
     *
     * @throws IllegalArgumentException naming each property that is unknown or invalid, or that Pando cannot honour
     */
    public Sqlite properties(Properties properties) {
        Map<String, String> values = new TreeMap<>();
        UrlParameters.addAll(properties, values);
        return adopt(values);
    }

    /**
     * Like {@link #properties}, for the parameters of a URL. The URL's file is not opened.
     *
     * @param url such as {@code jdbc:sqlite:old.db?date_class=TEXT&foreign_keys=on}
     */
    public Sqlite propertiesOf(String url) {
        if (!url.strip().regionMatches(true, 0, URL_PREFIX, 0, URL_PREFIX.length())) {
            throw new IllegalArgumentException("The URL must begin with " + URL_PREFIX);
        }
        return adopt(UrlParameters.of(url));
    }

    private Sqlite adopt(Map<String, String> properties) {
        DatabaseOptions base = statesForeignKeys ? options : options.withForeignKeys(false);
        return new Sqlite(numbered, files, lastImported, DriverProperties.apply(properties, base), true);
    }

    /**
     * Declares an SQL function of a transactional service, with any number of arguments. It may read the clock or
     * generate random values: in a write, only the leader calls it, and each result counts towards the size of the
     * command. An aggregate or window function runs on every member instead, like a {@link #deterministicFunction}.
     *
     * @param factory returns a new instance for each connection, such as {@code Uuid4::new}
     * @throws IllegalArgumentException if the name is already declared, or the factory returns one instance twice
     */
    public Sqlite function(String name, Supplier<? extends org.sqlite.Function> factory) {
        return with(options.with(options.extensions().withFunction(name, factory, /* isDeterministic= */ false)));
    }

    /**
     * Like {@link #function}, for a function whose result depends only on its arguments. Indexes and generated columns
     * can use it, and its results take no space in the log. Every member calls it, and a member that gets other rows
     * than the leader halts until it has copied a checkpoint.
     */
    public Sqlite deterministicFunction(String name, Supplier<? extends org.sqlite.Function> factory) {
        return with(options.with(options.extensions().withFunction(name, factory, /* isDeterministic= */ true)));
    }

    /**
     * Declares a collation of a transactional service. Its order must be the same on every member, and must never change
     * while an index uses it.
     *
     * @param order called by several threads. If it throws, the statement fails
     * @throws IllegalArgumentException if the name is already declared
     */
    public Sqlite collation(String name, Comparator<String> order) {
        return with(options.with(options.extensions().withCollation(name, order)));
    }

    /**
     * Like {@link #collation(String, Comparator)}, for a class that was written for sqlite-jdbc.
     *
     * @param factory returns an instance for each connection, such as {@code UnicodeOrder::new}
     */
    public Sqlite collation(String name, Supplier<? extends org.sqlite.Collation> factory) {
        return with(options.with(options.extensions().withCollation(name, factory)));
    }

    private Sqlite with(DatabaseOptions changed) {
        return new Sqlite(numbered, files, lastImported, changed, statesForeignKeys);
    }

    /**
     * Returns the data source for SQL libraries. On the thread of a transactional service's handler or migration, its
     * connections belong to that handler, and end with it. Anywhere else, a connection only describes the driver, and
     * rejects all SQL. {@code docs/guide/sqlite.md} has each library's settings.
     *
     * <p>Use no connection pool, which would keep a connection beyond its handler. Use no id pool either: if the
     * command that reserves a range of ids fails, its reservation is undone, and the same ids are reserved again.
     */
    public static DataSource dataSource() {
        return HandlerDataSource.INSTANCE;
    }

    /**
     * Returns the scheduled commands and outboxes of a transactional service. They are rows in its database, so they take
     * effect with the handler's other changes, and count towards {@code changes()}.
     *
     * @param connection the handler's own
     */
    public static Agenda agenda(Connection connection) {
        return new StoredAgenda(new SqlAgenda(Objects.requireNonNull(connection, "connection")));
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
        if (!files.isEmpty() || lastImported != null) {
            throw new IllegalArgumentException("Sqlite.migrations() and importedAt() need Service.transactional(). With"
                    + " onStore(), use Sqlite.schema() and migration().");
        }
        if (!options.enforcesForeignKeys()) {
            throw new IllegalArgumentException(
                    "withoutForeignKeys() needs Service.transactional(), and so do properties without foreign_keys=on."
                            + " With onStore(), foreign keys are always on.");
        }
        if (!options.equals(DatabaseOptions.DEFAULT)) {
            throw new IllegalArgumentException("Properties, functions and collations need Service.transactional().");
        }
        NavigableMap<Integer, Migrations.Step> steps = new TreeMap<>();
        numbered.forEach((version, migration) -> steps.put(version, Migrations.Step.of(version, migration)));
        return SqliteStore.open(context, steps);
    }

    /** {@inheritDoc} */
    @Override
    public Object provider() {
        NavigableMap<Integer, DeclaredMigration> all = new TreeMap<>(numbered);
        int version = 1;
        for (DeclaredMigration file : files) {
            while (all.containsKey(version)) {
                version++;
            }
            all.put(version, file);
        }
        return new RecordedStore.Provider(all, importedVersion(all), options, statesForeignKeys);
    }

    private OptionalInt importedVersion(NavigableMap<Integer, DeclaredMigration> all) {
        if (lastImported == null) {
            return OptionalInt.empty();
        }
        Map<String, Integer> versions = new LinkedHashMap<>();
        all.forEach((version, migration) ->
                versions.put(migration.file().isEmpty() ? version.toString() : migration.file(), version));
        Integer version = versions.get(lastImported);
        if (version == null) {
            throw new IllegalArgumentException(
                    "importedAt() names " + lastImported + ", but the migrations are " + versions.keySet() + ".");
        }
        return OptionalInt.of(version);
    }
}

package dev.pando.jdbc;

import dev.pando.Archive;
import dev.pando.Member;
import dev.pando.RaftException;
import dev.pando.RaftOptions;
import dev.pando.archive.ProgressLog;
import dev.pando.jdbc.internal.member.ArchiveExport;
import dev.pando.jdbc.internal.member.DriverUrl;
import dev.pando.jdbc.internal.member.UrlDatabase;
import dev.pando.jdbc.internal.member.UrlPrefixes;
import dev.pando.jdbc.internal.store.DeclaredExtensions;
import dev.pando.jdbc.internal.store.DriverService;
import dev.pando.service.Service;
import dev.pando.service.TransactionalStore;
import dev.pando.sqlite.internal.connection.Extensions;
import dev.pando.storage.DataDirectoryInUseException;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.Driver;
import java.sql.DriverManager;
import java.sql.DriverPropertyInfo;
import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;
import java.sql.SQLNonTransientConnectionException;
import java.util.Comparator;
import java.util.Objects;
import java.util.Properties;
import java.util.function.Supplier;
import java.util.logging.Logger;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;
import org.sqlite.Collation;
import org.sqlite.Function;

/**
 * The JDBC driver for URLs such as {@code jdbc:pando:./data}. The first connection starts a member in that directory,
 * and later ones share it. The database is SQLite, and its transactions are serializable across all members.
 * {@code docs/guide/jdbc.md} has the limits, and {@code docs/reference/jdbc.md} the options. Thread-safe.
 *
 * <p>A URL such as {@code jdbc:pando://host1:10240,host2:10240,host3:10240} starts no member. Its connections are
 * <i>clients</i> of the first listed member that accepts them, with the same transactions and errors.
 *
 * <p>A URL that sqlite-jdbc would keep in memory gives a throwaway database: a cluster of one without a port or fsync,
 * in {@code java.io.tmpdir}. Its files and threads go when its last connection closes. If the JVM is killed, the next
 * JVM that opens such a database deletes the files. {@link #database}, {@link #start} and {@link #export} need a URL
 * that connections share, such as {@code jdbc:pando:file:test?mode=memory&cache=shared}.
 *
 * <p>Until its first write, a transaction reads only durable data. If an earlier commit of its process is still in
 * flight and changes a read's result, the read waits for that commit.
 *
 * <p>While the member is not ready, as when it cannot reach a majority, {@link Connection#isValid} returns false, and
 * so Spring's health check fails. A full disk does not count, because the member can still read.
 *
 * @apiNote Application API.
 */
public final class PandoDriver implements Driver {
    private static final String CANNOT_CONNECT = "08001";

    private static final String USE_CLIENT = " To work beside that member, connect as a client with its address, as in"
            + " jdbc:pando://localhost:10240. A cluster of one has an address only with the options"
            + " listen=localhost:10240&found=true.";

    static {
        try {
            DriverManager.registerDriver(new PandoDriver());
        } catch (SQLException e) {
            throw new ExceptionInInitializerError(e);
        }
    }

    /** Creates a driver. {@link DriverManager} finds one by itself. */
    public PandoDriver() {}

    /**
     * Declares an SQL function for every database of this driver, with any number of arguments. Call this before the
     * first connection, as in a static initializer of the main class. Deploy it to all members before any SQL calls it.
     *
     * <p>The function may read the clock or generate random values: in a write, only the transaction's own member calls
     * it, and sends the results to the others. An aggregate or window function runs on every member instead. A
     * transaction may run a statement again, so a function must have no side effects.
     *
     * <p>If a static initializer also connects, it must pass a constructor and no lambda expression. The member's
     * threads cannot run code of that class until the initializer has ended, so the connection would wait forever.
     *
     * <p>Repeating a declaration with the same arguments changes nothing, and is allowed at any time. Another factory
     * of the same class replaces the earlier one.
     *
     * @param factory returns a new instance for each call, such as {@code Uuid4::new}
     * @throws IllegalStateException if a member is running, and so would lack the declaration
     * @throws IllegalArgumentException if another class has the name, or the factory returns one instance twice
     */
    public static void function(String name, Supplier<? extends Function> factory) {
        declare(name, Extensions.NONE.withFunction(name, factory, /* isDeterministic= */ false));
    }

    /**
     * Like {@link #function}, for a function whose result depends only on its arguments. Indexes and generated columns
     * can use it, and its results take no space in the log. Every member calls it, and a member that gets other rows
     * than the leader halts until it has copied a checkpoint.
     */
    public static void deterministicFunction(String name, Supplier<? extends Function> factory) {
        declare(name, Extensions.NONE.withFunction(name, factory, /* isDeterministic= */ true));
    }

    /**
     * Declares a collation, as {@link #function} declares a function. It replaces an earlier one of its name. Its order
     * must be the same on every member, and must never change while an index uses it.
     *
     * @param order called by several threads. If it throws, the statement fails
     * @throws IllegalStateException if a member is running, and so would lack the declaration
     */
    public static void collation(String name, Comparator<String> order) {
        declare(name, Extensions.NONE.withCollation(name, order));
    }

    /**
     * Like {@link #collation(String, Comparator)}, for a class that was written for sqlite-jdbc.
     *
     * @param factory returns an instance for each connection, such as {@code UnicodeOrder::new}
     */
    public static void collation(String name, Supplier<? extends Collation> factory) {
        declare(name, Extensions.NONE.withCollation(name, factory));
    }

    private static void declare(String name, Extensions one) {
        DeclaredExtensions.OF_PROCESS.add(name, one);
    }

    /**
     * Returns the driver's service, which is named {@code jdbc}. Add your own commands and queries to it, and implement
     * them on the {@link #database}. Your declared names must not begin with {@code pando.}.
     *
     * <p>The commands that one thread submits run one after another, even with {@code submitAsync}.
     */
    public static Service service() {
        return DriverService.SERVICE;
    }

    /**
     * Returns a URL's database, as the store of the {@link #service}. Its handlers take turns with the connections'
     * transactions, and have the URL's settings.
     *
     * @throws IllegalArgumentException if the URL is invalid
     */
    public static TransactionalStore<Connection, Connection> database(String url) {
        DriverUrl parsed = DriverUrl.parse(url, new Properties());
        return UrlDatabase.of(parsed).database(parsed);
    }

    /**
     * Starts a URL's member with further options, such as handlers or other state machines. The URL's connections then
     * share that member. Once it has stopped, they fail until this method is called again.
     *
     * <p>A throwaway database lasts until its member stops, and a later connection gets a new one. It takes only the
     * state machines, {@code maxEntryBytes}, {@code maxPendingBytes} and {@code
     * appendTimeout} from the options, so it never joins a cluster or uses a data directory.
     *
     * @param options those in the URL take precedence
     * @throws IllegalArgumentException if the URL is invalid, or the options name another data directory
     * @throws IllegalStateException if the member is running, for example because a connection has started it
     */
    public static Member start(String url, RaftOptions options) {
        DriverUrl parsed = DriverUrl.parse(url, new Properties());
        return UrlDatabase.of(parsed).start(parsed, Objects.requireNonNull(options, "options"));
    }

    /**
     * Stops the member of a URL gracefully, if it is running. Close the connections first, because their calls fail
     * afterwards. The next connection starts the member again, unless {@link #start} had started it. A throwaway
     * database is deleted if it is shared, and otherwise belongs to its connection.
     *
     * <p>If another thread is starting the member, this call waits for that start. To give up a start that waits for
     * its peers, interrupt that thread.
     *
     * @throws IllegalArgumentException if the URL is invalid
     */
    public static void stop(String url) {
        UrlDatabase.of(DriverUrl.parse(url, new Properties())).stop();
    }

    /**
     * Writes a plain SQLite file with every commit that was acknowledged before this call. Transactions continue
     * meanwhile. The call resumes the URL's member unless it is running.
     *
     * @param file a new file, which appears only once it is complete
     * @throws SQLException if the member has no data or cannot serve, or if the file exists or cannot be written
     */
    public static void export(String url, Path file) throws SQLException {
        Objects.requireNonNull(file, "file");
        onMember(url, new Properties(), (member, parsed) -> {
            member.export(parsed, file);
            return file;
        });
    }

    /**
     * Writes the database as it was at a point of an {@linkplain RaftOptions#archive archive} to a plain SQLite file.
     * The call needs no member, and uses the functions and collations that this process has declared.
     *
     * @param point as for {@link Archive#find}
     * @param file a new file, which appears only once it is complete. The temporary files beside it take up to three
     *     times its size
     * @return the point that was found
     * @throws SQLException if the point cannot be found or rebuilt, or if the file exists or cannot be written
     */
    public static Archive.Point exportArchived(String archive, String point, Path file) throws SQLException {
        Objects.requireNonNull(archive, "archive");
        Objects.requireNonNull(point, "point");
        Objects.requireNonNull(file, "file");
        try {
            return ArchiveExport.write(archive.strip(), point, file, new ProgressLog());
        } catch (IOException | IllegalArgumentException | RaftException e) {
            throw new SQLException("Could not export to " + file + ". " + e.getMessage(), e);
        }
    }

    /**
     * Waits until the member is ready. With {@code peers}, that includes waiting for enough of them to start. The first
     * start waits for all peers, without a timeout.
     */
    @Override
    public @Nullable Connection connect(String url, @Nullable Properties properties) throws SQLException {
        if (!acceptsURL(url)) {
            return null;
        }
        Properties given = Objects.requireNonNullElse(properties, new Properties());
        try {
            return onMember(url, given, (member, parsed) -> member.connect(parsed));
        } catch (SQLException e) {
            if (UrlPrefixes.isShared(url)) { // DriverManager throws only the first driver's error
                LoggerFactory.getLogger(PandoDriver.class).warn("Could not connect. {}", e.getMessage());
            }
            throw e;
        }
    }

    private interface Work<T> {
        T run(UrlDatabase member, DriverUrl url) throws SQLException, InterruptedException;
    }

    private static <T> T onMember(String url, Properties properties, Work<T> work) throws SQLException {
        try {
            DriverUrl parsed = DriverUrl.parse(url, properties);
            return work.run(UrlDatabase.of(parsed), parsed);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new SQLNonTransientConnectionException(
                    "The thread was interrupted while the member started.", CANNOT_CONNECT, e);
        } catch (RuntimeException e) {
            boolean isInUse = Stream.<Throwable>iterate(e, Objects::nonNull, Throwable::getCause)
                    .anyMatch(DataDirectoryInUseException.class::isInstance);
            throw new SQLNonTransientConnectionException(
                    e.getMessage() + (isInUse ? USE_CLIENT : ""), CANNOT_CONNECT, e);
        }
    }

    @Override
    public boolean acceptsURL(@Nullable String url) {
        return url != null && UrlPrefixes.accepts(url);
    }

    @Override
    public DriverPropertyInfo[] getPropertyInfo(String url, @Nullable Properties properties) {
        return new DriverPropertyInfo[0];
    }

    @Override
    public int getMajorVersion() {
        return 1;
    }

    @Override
    public int getMinorVersion() {
        return 0;
    }

    @Override
    public boolean jdbcCompliant() {
        return false;
    }

    @Override
    public Logger getParentLogger() throws SQLFeatureNotSupportedException {
        throw new SQLFeatureNotSupportedException("Pando logs through SLF4J.");
    }
}

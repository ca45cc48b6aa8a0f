package dev.pando.jdbc;

import dev.pando.Member;
import dev.pando.RaftOptions;
import dev.pando.jdbc.internal.member.DriverUrl;
import dev.pando.jdbc.internal.member.EmbeddedMember;
import dev.pando.jdbc.internal.member.UrlPrefixes;
import dev.pando.jdbc.internal.store.DriverService;
import dev.pando.service.Service;
import dev.pando.service.TransactionalStore;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.Driver;
import java.sql.DriverManager;
import java.sql.DriverPropertyInfo;
import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;
import java.sql.SQLNonTransientConnectionException;
import java.util.Objects;
import java.util.Properties;
import java.util.logging.Logger;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/**
 * The JDBC driver for URLs such as {@code jdbc:pando:./data}. The first connection starts a member in that directory,
 * and later ones share it. The database is SQLite, and its transactions are serializable across all members.
 * {@code docs/guide/jdbc.md} has the limits, and {@code docs/reference/jdbc.md} the options. Thread-safe.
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
        return EmbeddedMember.of(parsed).database(parsed);
    }

    /**
     * Starts a URL's member with further options, such as handlers or other state machines. The URL's connections then
     * share that member. Once it has stopped, they fail until this method is called again.
     *
     * @param options those in the URL take precedence
     * @throws IllegalArgumentException if the URL is invalid, or the options name another data directory
     * @throws IllegalStateException if the member is running, for example because a connection has started it
     */
    public static Member start(String url, RaftOptions options) {
        DriverUrl parsed = DriverUrl.parse(url, new Properties());
        return EmbeddedMember.of(parsed).start(parsed, Objects.requireNonNull(options, "options"));
    }

    /**
     * Stops the member of a URL gracefully, if it is running. Close the connections first, because their calls fail
     * afterwards. The next connection starts the member again, unless {@link #start} had started it.
     *
     * <p>If another thread is starting the member, this call waits for that start. To give up a start that waits for
     * its peers, interrupt that thread.
     *
     * @throws IllegalArgumentException if the URL is invalid
     */
    public static void stop(String url) {
        EmbeddedMember.of(DriverUrl.parse(url, new Properties())).stop();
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
            member.openExisting(parsed).export(file, parsed.connection().busyTimeout());
            return file;
        });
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
        T run(EmbeddedMember member, DriverUrl url) throws SQLException, InterruptedException;
    }

    private static <T> T onMember(String url, Properties properties, Work<T> work) throws SQLException {
        try {
            DriverUrl parsed = DriverUrl.parse(url, properties);
            return work.run(EmbeddedMember.of(parsed), parsed);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new SQLNonTransientConnectionException(
                    "The thread was interrupted while the member started.", CANNOT_CONNECT, e);
        } catch (RuntimeException e) {
            throw new SQLNonTransientConnectionException(e.getMessage(), CANNOT_CONNECT, e);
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

package dev.pando.jdbc;

import dev.pando.jdbc.internal.member.DriverUrl;
import dev.pando.jdbc.internal.member.EmbeddedMember;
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

/**
 * The JDBC driver for URLs such as {@code jdbc:pando:./data}. The first connection starts a member in that directory,
 * and later ones share it. The database is SQLite, and its transactions are serializable across all members.
 * {@code docs/guide/jdbc.md} has the options and the limits. Thread-safe.
 *
 * @apiNote Application API.
 * @since 0.7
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
     * Stops the member of a URL gracefully, if it is running. Close the connections first, because their calls fail
     * afterwards. The next connection starts the member again.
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

    /** Waits until the member is ready. With {@code peers}, that includes waiting for enough of them to start. */
    @Override
    public @Nullable Connection connect(String url, @Nullable Properties properties) throws SQLException {
        if (!acceptsURL(url)) {
            return null;
        }
        Properties given = Objects.requireNonNullElse(properties, new Properties());
        return onMember(url, given, (member, parsed) -> member.open(parsed).connect(parsed.connection()));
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
        return url != null && url.startsWith(DriverUrl.PREFIX);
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

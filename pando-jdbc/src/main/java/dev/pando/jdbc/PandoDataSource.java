package dev.pando.jdbc;

import dev.pando.jdbc.internal.client.LoginTimeout;
import dev.pando.jdbc.internal.member.DriverUrl;
import java.io.PrintWriter;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;
import java.util.Objects;
import java.util.logging.Logger;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/**
 * A data source for the URLs of {@link PandoDriver}. It is no pool, but its connections are cheap. Thread-safe.
 *
 * @apiNote Application API.
 */
public final class PandoDataSource implements DataSource, AutoCloseable {
    private final PandoDriver driver = new PandoDriver();
    private volatile @Nullable String url;
    private volatile int loginTimeoutSeconds;

    /** Creates a data source for a container that calls {@link #setUrl}. */
    public PandoDataSource() {}

    /** Creates a data source for a URL such as {@code jdbc:pando:./data}. */
    public PandoDataSource(String url) {
        this.url = Objects.requireNonNull(url, "url");
    }

    /** Returns the URL, or null if none is set. */
    public @Nullable String getUrl() {
        return url;
    }

    /** Sets the URL of later connections. */
    public void setUrl(String url) {
        this.url = Objects.requireNonNull(url, "url");
    }

    @Override
    public Connection getConnection() throws SQLException {
        String current = url;
        if (current == null || !driver.acceptsURL(current)) {
            throw new SQLException("The data source needs a URL that begins with " + DriverUrl.PREFIX, "08001");
        }
        return ScopedValue.where(LoginTimeout.OF_DATA_SOURCE, loginTimeoutSeconds)
                .call(() -> Objects.requireNonNull(driver.connect(current, null)));
    }

    /** Ignores its arguments, because SQLite has no users. */
    @Override
    public Connection getConnection(@Nullable String user, @Nullable String password) throws SQLException {
        return getConnection();
    }

    /** Stops the URL's member, as {@link PandoDriver#stop} does. */
    @Override
    public void close() {
        String current = url;
        if (driver.acceptsURL(current)) {
            PandoDriver.stop(Objects.requireNonNull(current));
        }
    }

    @Override
    public @Nullable PrintWriter getLogWriter() {
        return null;
    }

    @Override
    public void setLogWriter(@Nullable PrintWriter out) {}

    @Override
    public int getLoginTimeout() {
        return loginTimeoutSeconds;
    }

    /** Limits how long a client searches for a member. It does not limit the start of this process's own member. */
    @Override
    public void setLoginTimeout(int seconds) {
        loginTimeoutSeconds = seconds;
    }

    @Override
    public Logger getParentLogger() throws SQLFeatureNotSupportedException {
        return driver.getParentLogger();
    }

    @Override
    public boolean isWrapperFor(Class<?> type) {
        return type.isInstance(this);
    }

    @Override
    public <T> T unwrap(Class<T> type) throws SQLException {
        if (!isWrapperFor(type)) {
            throw new SQLException("PandoDataSource does not wrap a " + type.getName() + ".");
        }
        return type.cast(this);
    }
}

package dev.pando.sqlite.internal.transactional;

import dev.pando.sqlite.internal.connection.NativeLibrary;
import dev.pando.sqlite.internal.jdbc.Connections;
import dev.pando.sqlite.internal.jdbc.MetadataConnection;
import java.io.PrintWriter;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;
import java.util.logging.Logger;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/** The result of {@code Sqlite.dataSource}. It has no state, so any thread and any service may use it. */
public final class HandlerDataSource implements DataSource {
    /** Spring finds a thread's transaction by its data source, so all callers get the same one. */
    public static final DataSource INSTANCE = new HandlerDataSource();

    private HandlerDataSource() {}

    @Override
    public Connection getConnection() throws SQLException {
        Connections ofHandler = HandlerScope.current();
        if (ofHandler != null) {
            return ofHandler.open();
        }
        NativeLibrary.require(); // a framework may connect before any store is open
        return MetadataConnection.open();
    }

    /** SQLite has no users. */
    @Override
    public Connection getConnection(@Nullable String user, @Nullable String password) throws SQLException {
        return getConnection();
    }

    @Override
    public @Nullable PrintWriter getLogWriter() {
        return null;
    }

    @Override
    public void setLogWriter(@Nullable PrintWriter out) {}

    @Override
    public int getLoginTimeout() {
        return 0;
    }

    @Override
    public void setLoginTimeout(int seconds) {}

    @Override
    public Logger getParentLogger() throws SQLFeatureNotSupportedException {
        throw new SQLFeatureNotSupportedException("Pando logs through SLF4J.");
    }

    @Override
    public boolean isWrapperFor(Class<?> type) {
        return type.isInstance(this);
    }

    @Override
    public <T> T unwrap(Class<T> type) throws SQLException {
        if (!isWrapperFor(type)) {
            throw new SQLException("Sqlite.dataSource() does not wrap a " + type.getName() + ".");
        }
        return type.cast(this);
    }

    @Override
    public String toString() {
        return "Sqlite.dataSource()";
    }
}

package dev.pando.jdbc.internal.tools;

import dev.pando.jdbc.PandoDriver;
import dev.pando.jdbc.internal.connection.MemberDatabase;
import dev.pando.jdbc.internal.member.UrlPrefixes;
import java.sql.Connection;
import java.sql.SQLException;
import org.flywaydb.core.api.FlywayException;
import org.flywaydb.core.api.configuration.Configuration;
import org.flywaydb.core.internal.database.sqlite.SQLiteDatabase;
import org.flywaydb.core.internal.database.sqlite.SQLiteDatabaseType;
import org.flywaydb.core.internal.jdbc.JdbcConnectionFactory;
import org.flywaydb.core.internal.jdbc.StatementInterceptor;

/** Tells Flyway the driver for Pando's URLs, and lets one of its operations run at a time in the whole cluster. */
public final class PandoDatabaseType extends SQLiteDatabaseType {
    /** Flyway calls this. */
    public PandoDatabaseType() {}

    @Override
    public String getName() {
        return "Pando";
    }

    @Override
    public boolean handlesJDBCUrl(String url) {
        return UrlPrefixes.accepts(url);
    }

    @Override
    public String getDriverClass(String url, ClassLoader classLoader) {
        return PandoDriver.class.getName();
    }

    @Override
    public boolean handlesDatabaseProductNameAndVersion(String name, String version, Connection connection) {
        try {
            return name.startsWith("SQLite")
                    && handlesJDBCUrl(String.valueOf(connection.getMetaData().getURL()));
        } catch (SQLException e) {
            throw new FlywayException("Could not read the connection's URL.", e);
        }
    }

    /** Flyway's own type for SQLite handles the same connections. */
    @Override
    public int getPriority() {
        return super.getPriority() + 1;
    }

    @Override
    public SQLiteDatabase createDatabase(
            Configuration configuration, JdbcConnectionFactory connections, StatementInterceptor interceptor) {
        return new LockedDatabase(configuration, connections, interceptor);
    }

    /**
     * Keeps the write lock during one operation. Flyway takes no lock on SQLite, so two instances could both run a
     * migration that has no transaction.
     */
    private static final class LockedDatabase extends SQLiteDatabase {
        LockedDatabase(
                Configuration configuration, JdbcConnectionFactory connections, StatementInterceptor interceptor) {
            super(configuration, connections, interceptor);
            keepLock(true);
        }

        @Override
        public void close() {
            try {
                keepLock(false);
            } finally {
                super.close();
            }
        }

        private void keepLock(boolean isOn) {
            try {
                if (!rawMainJdbcConnection.isClosed()) {
                    rawMainJdbcConnection.setClientInfo(MemberDatabase.KEEP_LOCK, Boolean.toString(isOn));
                }
            } catch (SQLException e) {
                throw new FlywayException("Could not change the connection's write lock.", e);
            }
        }
    }
}

package dev.pando.jdbc.internal.tools;

import dev.pando.jdbc.PandoDriver;
import dev.pando.jdbc.internal.member.DriverUrl;
import java.sql.Connection;
import org.flywaydb.core.internal.database.sqlite.SQLiteDatabaseType;

/** Tells Flyway the driver for Pando's URLs. Once connected, Flyway recognizes SQLite by itself. */
public final class PandoDatabaseType extends SQLiteDatabaseType {
    /** Flyway calls this. */
    public PandoDatabaseType() {}

    @Override
    public String getName() {
        return "Pando";
    }

    @Override
    public boolean handlesJDBCUrl(String url) {
        return url.startsWith(DriverUrl.PREFIX);
    }

    @Override
    public String getDriverClass(String url, ClassLoader classLoader) {
        return PandoDriver.class.getName();
    }

    @Override
    public boolean handlesDatabaseProductNameAndVersion(String name, String version, Connection connection) {
        return false;
    }
}

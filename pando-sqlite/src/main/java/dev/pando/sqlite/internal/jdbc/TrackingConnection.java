package dev.pando.sqlite.internal.jdbc;

import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Properties;
import org.jspecify.annotations.Nullable;
import org.sqlite.jdbc4.JDBC4Connection;

/** A connection of the driver that can list the statements which the driver's metadata creates and leaves open. */
public final class TrackingConnection extends JDBC4Connection {
    /** Receives each new statement; null outside a call of the metadata. */
    @Nullable List<Statement> created;

    /** Null until it is needed. */
    private @Nullable String encoding;

    public TrackingConnection(String location, Properties properties) throws SQLException {
        super("jdbc:sqlite:" + location, location, properties);
    }

    @Override
    public Statement createStatement(int type, int concurrency, int holdability) throws SQLException {
        return track(super.createStatement(type, concurrency, holdability));
    }

    @Override
    public PreparedStatement prepareStatement(String sql, int type, int concurrency, int holdability)
            throws SQLException {
        return track(super.prepareStatement(sql, type, concurrency, holdability));
    }

    /** Returns whether the database stores its texts in UTF-8. That is fixed once it has a table. */
    boolean storesUtf8() throws SQLException {
        if (encoding == null) {
            try (Statement statement = createStatement();
                    ResultSet row = statement.executeQuery("PRAGMA encoding")) {
                encoding = row.getString(1);
            }
        }
        return encoding.equals("UTF-8");
    }

    private <S extends Statement> S track(S statement) {
        if (created != null) {
            created.add(statement);
        }
        return statement;
    }
}

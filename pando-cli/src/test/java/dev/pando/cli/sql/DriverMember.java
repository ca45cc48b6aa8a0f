package dev.pando.cli.sql;

import dev.pando.Raft;
import dev.pando.jdbc.PandoDataSource;
import dev.pando.jdbc.PandoDriver;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;

/** A cluster of one member that runs the JDBC driver, with the table {@code items}. */
final class DriverMember implements AutoCloseable {
    private final String url;
    private PandoDataSource source;

    /** @param options further options of the URL, each after an ampersand */
    DriverMember(Path dir, String address, String options) throws SQLException {
        url = "jdbc:pando:" + dir.resolve("data") + "?found=true&listen=" + address + options;
        start();
        try (Connection db = source.getConnection()) {
            db.createStatement().execute("CREATE TABLE items (id INTEGER PRIMARY KEY, name TEXT)");
            db.createStatement().execute("INSERT INTO items VALUES (1, 'tea'), (2, 'milk')");
        }
    }

    private void start() throws SQLException {
        source = new PandoDataSource(url);
        PandoDriver.start(url, Raft.options());
    }

    Connection connect() throws SQLException {
        return source.getConnection();
    }

    void restart() throws SQLException {
        close();
        start();
    }

    /** Returns the committed names in {@code items}. */
    String names() throws SQLException {
        try (Connection db = source.getConnection();
                ResultSet row = db.createStatement().executeQuery("SELECT group_concat(name) FROM items")) {
            return row.getString(1);
        }
    }

    @Override
    public void close() throws SQLException {
        source.close();
    }
}

package dev.pando.libraries.app;

import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;

/** Uses the JDBC driver on the URL in its argument, and prints the results or the error of the connection. */
public final class FirstConnection {
    private FirstConnection() {}

    public static void main(String[] arguments) {
        try (Connection db = DriverManager.getConnection(arguments[0]);
                Statement sql = db.createStatement()) {
            sql.execute("CREATE TABLE IF NOT EXISTS notes (id INTEGER PRIMARY KEY, text UNIQUE, at)");
            db.setAutoCommit(false);
            sql.execute("INSERT INTO notes (text, at) VALUES (hex(randomblob(8)), datetime('now'))");
            db.commit();
            db.setAutoCommit(true);
            try (ResultSet count = sql.executeQuery("SELECT count(*) FROM notes")) {
                count.next();
                IO.println(count.getInt(1) + " notes");
            }
            sql.execute("INSERT INTO notes (text) SELECT text FROM notes");
        } catch (SQLException e) {
            IO.println(e.getSQLState() + " " + e.getMessage());
        }
    }
}

package dev.pando.examples;

import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;

/**
 * Adds a name to a guest book, and prints all names. It is plain JDBC, so the URL alone decides whether the data is in
 * one file, as with {@code jdbc:sqlite:guests.db}, or replicated, as with {@code jdbc:pando:./guests}.
 */
public final class GuestBook {
    private GuestBook() {}

    /** Takes a URL and a name. */
    public static void main(String[] args) throws SQLException {
        try (Connection db = DriverManager.getConnection(args[0])) {
            sign(db, args[1]).forEach(System.out::println);
        }
    }

    /** Adds a name in one transaction, and returns all names up to that one. */
    static List<String> sign(Connection db, String name) throws SQLException {
        db.setAutoCommit(false);
        List<String> names = new ArrayList<>();
        try (Statement statement = db.createStatement()) {
            statement.execute("CREATE TABLE IF NOT EXISTS guests (id INTEGER PRIMARY KEY, name TEXT NOT NULL)");
            try (PreparedStatement insert = db.prepareStatement("INSERT INTO guests (name) VALUES (?)")) {
                insert.setString(1, name);
                insert.executeUpdate();
            }
            try (ResultSet rows = statement.executeQuery("SELECT name FROM guests ORDER BY id")) {
                while (rows.next()) {
                    names.add(rows.getString(1));
                }
            }
        }
        db.commit();
        return names;
    }
}

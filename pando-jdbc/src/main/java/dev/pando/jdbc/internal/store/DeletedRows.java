package dev.pando.jdbc.internal.store;

import dev.pando.sqlite.internal.sql.SqlText;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Removes the traces of deleted and overwritten rows from a private copy of the database. SQLite leaves them in the
 * unused parts of pages, in full-text indexes, in the nodes of an R*Tree, and in the samples of its statistics.
 * Stateless.
 */
final class DeletedRows {
    /** A node of an R*Tree begins with its depth and its number of cells, in two bytes each. */
    private static final int NODE_HEADER_BYTES = 4;

    private DeletedRows() {}

    /** Changes the copy, and writes what remains to a file that is new or empty. */
    static void writeWithout(Connection copy, Path target) throws SQLException {
        for (String table : virtualTablesWith(copy, "_idx", "_segdir")) {
            String name = SqlText.quote(table);
            run(copy, "INSERT INTO " + name + " (" + name + ") VALUES ('optimize')");
        }
        for (String table : virtualTablesWith(copy, "_node")) {
            clearUnusedCells(copy, table);
        }
        for (String samples : names(copy, "SELECT name FROM sqlite_schema WHERE name GLOB 'sqlite_stat[234]'")) {
            run(copy, "DELETE FROM " + samples);
        }
        try (PreparedStatement vacuum = copy.prepareStatement("VACUUM INTO ?")) { // a plain VACUUM renumbers rows
            vacuum.setString(1, target.toAbsolutePath().toUri().toASCIIString());
            vacuum.execute();
        }
    }

    /** Returns the virtual tables that have a shadow table with one of some suffixes. */
    private static List<String> virtualTablesWith(Connection copy, String... suffixes) throws SQLException {
        return names(
                copy,
                "SELECT v.name FROM pragma_table_list v, pragma_table_list s WHERE v.type = 'virtual'"
                        + " AND s.type = 'shadow' AND s.name IN (v.name || '" + String.join("', v.name || '", suffixes)
                        + "')");
    }

    /** Zeroes each R*Tree node after its last cell. A cell has an id and coordinates, but no auxiliary columns. */
    private static void clearUnusedCells(Connection copy, String table) throws SQLException {
        int coordinates = countColumns(copy, table) - 1 - (countColumns(copy, table + "_rowid") - 2);
        int cellBytes = Long.BYTES + coordinates * Integer.BYTES;
        String nodes = SqlText.quote(table + "_node");
        try (Statement select = copy.createStatement();
                ResultSet node = select.executeQuery("SELECT nodeno, data FROM " + nodes);
                PreparedStatement update =
                        copy.prepareStatement("UPDATE " + nodes + " SET data = ? WHERE nodeno = ?")) {
            while (node.next()) {
                byte[] data = node.getBytes(2);
                int cells = ByteBuffer.wrap(data).getChar(2);
                Arrays.fill(data, NODE_HEADER_BYTES + cells * cellBytes, data.length, (byte) 0);
                update.setBytes(1, data);
                update.setLong(2, node.getLong(1));
                update.execute();
            }
        }
    }

    private static int countColumns(Connection copy, String table) throws SQLException {
        try (Statement statement = copy.createStatement();
                ResultSet none = statement.executeQuery("SELECT * FROM " + SqlText.quote(table) + " LIMIT 0")) {
            return none.getMetaData().getColumnCount();
        }
    }

    private static List<String> names(Connection copy, String query) throws SQLException {
        List<String> names = new ArrayList<>();
        try (Statement statement = copy.createStatement();
                ResultSet rows = statement.executeQuery(query)) {
            while (rows.next()) {
                names.add(rows.getString(1));
            }
        }
        return names;
    }

    private static void run(Connection copy, String sql) throws SQLException {
        try (Statement statement = copy.createStatement()) {
            statement.execute(sql);
        }
    }
}

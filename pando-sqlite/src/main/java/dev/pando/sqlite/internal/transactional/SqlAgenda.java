package dev.pando.sqlite.internal.transactional;

import dev.pando.service.agenda.AgendaRows;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Stores a service's {@link dev.pando.service.Agenda} in the table {@code pando_agenda}, which the first write creates.
 * It uses the handler's connection, so its writes replicate with the handler's. One thread uses it.
 */
public final class SqlAgenda implements AgendaRows {
    public static final String TABLE = "pando_agenda";

    private final Connection db;
    private boolean isKnownToExist;

    public SqlAgenda(Connection db) {
        this.db = db;
    }

    @Override
    public @Nullable String get(String key) {
        List<Map.Entry<String, String>> found = list(key, key + '\1', 1);
        return found.isEmpty() ? null : found.get(0).getValue();
    }

    @Override
    public void put(String key, String json) {
        if (!exists()) {
            update("CREATE TABLE pando_agenda (key TEXT PRIMARY KEY, value TEXT NOT NULL) WITHOUT ROWID");
        }
        update("REPLACE INTO pando_agenda VALUES (?, ?)", key, json);
    }

    @Override
    public void remove(String key) {
        update("DELETE FROM pando_agenda WHERE key = ?", key);
    }

    @Override
    public List<Map.Entry<String, String>> list(String from, String to, int limit) {
        List<Map.Entry<String, String>> found = new ArrayList<>();
        if (!exists()) {
            return found;
        }
        try (PreparedStatement select = prepare(
                        "SELECT key, value FROM pando_agenda WHERE key >= ? AND key < ? ORDER BY key", from, to);
                ResultSet rows = select.executeQuery()) {
            long chars = 0;
            while (found.size() < limit && chars < MAX_LISTED_CHARS && rows.next()) {
                String value = rows.getString(2);
                chars += value.length();
                found.add(Map.entry(rows.getString(1), value));
            }
            return found;
        } catch (SQLException e) {
            throw failure(e);
        }
    }

    private boolean exists() {
        if (isKnownToExist) {
            return true;
        }
        try (PreparedStatement select = prepare("SELECT 1 FROM sqlite_schema WHERE name = 'pando_agenda'");
                ResultSet row = select.executeQuery()) {
            isKnownToExist = row.next();
            return isKnownToExist;
        } catch (SQLException e) {
            throw failure(e);
        }
    }

    private void update(String sql, String... values) {
        try (PreparedStatement statement = prepare(sql, values)) {
            statement.executeUpdate();
        } catch (SQLException e) {
            throw failure(e);
        }
    }

    private PreparedStatement prepare(String sql, String... values) throws SQLException {
        PreparedStatement statement = db.prepareStatement(sql);
        for (int i = 0; i < values.length; i++) {
            statement.setString(i + 1, values[i]);
        }
        return statement;
    }

    private static IllegalStateException failure(SQLException cause) {
        return new IllegalStateException("The agenda cannot use the database. " + cause.getMessage(), cause);
    }
}

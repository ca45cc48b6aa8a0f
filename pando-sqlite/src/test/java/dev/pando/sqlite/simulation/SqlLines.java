package dev.pando.sqlite.simulation;

import dev.pando.MachineContext;
import dev.pando.service.Agenda;
import dev.pando.service.store.EffectStore;
import dev.pando.service.store.StoreProvider;
import dev.pando.sqlite.Sqlite;
import dev.pando.testkit.world.World;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The ledger's rows in SQLite. */
record SqlLines(Connection db) implements Lines {
    private static final Sqlite DATABASE = Sqlite.schema("""
            CREATE TABLE line (position INTEGER PRIMARY KEY, id, nonce, previous_nonce, due_ms, padding,
                               created DEFAULT CURRENT_TIMESTAMP)
            """);

    /** @param migration the migration to version 1; null if the release has none */
    @SuppressWarnings("unchecked") // the provider's type is internal
    static StoreProvider<Connection, Connection> provider(World world, EffectStore.@Nullable Update<Lines> migration) {
        Sqlite database = migration == null ? DATABASE : DATABASE.migration(1, db -> migration.run(new SqlLines(db)));
        StoreProvider<Connection, Connection> real = (StoreProvider<Connection, Connection>) database.provider();
        return new StoreProvider<>() {
            @Override
            public int lastMigration() {
                return real.lastMigration();
            }

            @Override
            public EffectStore<Connection, Connection> open(MachineContext context) {
                EffectStore<Connection, Connection> store = real.open(context);
                world.onClose(store::close); // a simulated crash closes nothing
                return store;
            }
        };
    }

    @Override
    public Line last() throws SQLException {
        return select("SELECT * FROM line ORDER BY position DESC LIMIT 1").stream()
                .findFirst()
                .orElse(Line.START);
    }

    @Override
    public List<Line> all() throws SQLException {
        return select("SELECT * FROM line ORDER BY position");
    }

    @Override
    public Optional<Agenda> agenda() {
        return Optional.of(Sqlite.agenda(db));
    }

    private List<Line> select(String sql) throws SQLException {
        List<Line> lines = new ArrayList<>();
        try (PreparedStatement select = db.prepareStatement(sql);
                ResultSet row = select.executeQuery()) {
            while (row.next()) {
                lines.add(new Line(row.getLong(1), row.getLong(2), row.getLong(3), row.getLong(4), row.getLong(5)));
            }
        }
        return lines;
    }

    /** Lets SQLite choose the position. */
    @Override
    public void add(Line line, int paddingBytes) throws SQLException {
        try (PreparedStatement insert = db.prepareStatement(
                "INSERT INTO line (id, nonce, previous_nonce, due_ms, padding) VALUES (?, ?, ?, ?, ?)")) {
            insert.setLong(1, line.id());
            insert.setLong(2, line.nonce());
            insert.setLong(3, line.previousNonce());
            insert.setLong(4, line.dueMs());
            insert.setBytes(5, new byte[paddingBytes]);
            insert.executeUpdate();
        }
    }
}

package dev.pando.sqlite.internal.transactional;

import static dev.pando.sqlite.TestStore.rows;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.ConcurrentQueryable;
import dev.pando.CorruptStoreException;
import dev.pando.MachineContext;
import dev.pando.service.store.EffectStore;
import dev.pando.sqlite.internal.connection.DatabaseOptions;
import dev.pando.sqlite.internal.files.DatabaseFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * A leader's and a follower's database, without members. The leader applies a whole batch at once. The follower
 * restarts from a checkpoint before each batch, and commits each effect alone.
 */
public final class RecordedPair implements AutoCloseable {
    final RecordedDatabase leader;

    /** The attempt of the next handler. Each is one second later than the previous one. */
    TestAttempt attempt = new TestAttempt(TestAttempt.DATE_MS);

    private final Path directory;
    private final DatabaseOptions options;
    private final Map<Long, byte[]> batch = new TreeMap<>();
    private RecordedDatabase follower;
    private int restarts;

    public record Context(Path directory) implements MachineContext {
        @Override
        public Optional<String> group() {
            return Optional.empty();
        }

        @Override
        public void reportCorruption(CorruptStoreException corruption) {
            // The tests see the exception itself.
        }
    }

    RecordedPair(Path directory, String schema) throws Exception {
        this(directory, schema, DatabaseOptions.DEFAULT, 7);
    }

    RecordedPair(Path directory, String schema, DatabaseOptions options, int protocolLevel) throws Exception {
        this.directory = directory;
        this.options = options;
        attempt.protocolLevel = protocolLevel;
        leader = open(directory.resolve("leader"), options);
        follower = open(directory.resolve("follower"), options);
        migrate(schema);
    }

    static RecordedDatabase open(Path directory) throws IOException {
        return open(directory, DatabaseOptions.DEFAULT);
    }

    static RecordedDatabase open(Path directory, DatabaseOptions options) throws IOException {
        return new RecordedDatabase(new Context(Files.createDirectories(directory)), DatabaseFiles.DATA, options);
    }

    void migrate(String script) throws Exception {
        byte[] changes =
                leader.evaluateAlone(attempt, false, db -> db.createStatement().executeUpdate(script));
        leader.applyAlone(changes, attempt.dateMs());
        follower.applyAlone(changes, attempt.dateMs());
    }

    byte[] evaluate(EffectStore.Update<Connection> handler) throws Exception {
        TestAttempt current = attempt;
        attempt = new TestAttempt(current.dateMs() + 1_000);
        attempt.protocolLevel = current.protocolLevel;
        byte[] changes = leader.evaluate(current, handler);
        batch.put(current.dateMs(), changes);
        return changes;
    }

    byte[] evaluate(String... statements) throws Exception {
        return evaluate(db -> rows(db, statements));
    }

    /** Applies the batch, and requires that both members have the rows that its handlers saw. */
    void replicate() throws Exception {
        String seen = leader.inspect(attempt, RecordedPair::dump);
        leader.rollBack();
        restartFollower();
        batch.forEach((dateMs, changes) -> {
            leader.apply(changes, dateMs);
            follower.apply(changes, dateMs);
            follower.records().write(Map.of("key" + dateMs, new byte[1]), List.of());
            follower.endBatch();
        });
        leader.endBatch();
        batch.clear();
        assertThat(read(leader, RecordedPair::dump)).as("the leader").isEqualTo(seen);
        assertThat(read(follower, RecordedPair::dump)).as("the follower").isEqualTo(seen);
    }

    /** Replicates the batch, and queries the follower. */
    String replicated(String sql) throws Exception {
        replicate();
        return read(follower, db -> rows(db, sql));
    }

    private void restartFollower() throws Exception {
        restarts++;
        Path next = Files.createDirectories(directory.resolve("follower" + restarts));
        follower.checkpoint(next).call();
        follower.close();
        follower = open(next, options);
    }

    static <T> T read(RecordedDatabase database, EffectStore.Lookup<Connection, T> query) throws Exception {
        try (ConcurrentQueryable.Read<T> read = database.beginRead(query)) {
            return read.run();
        }
    }

    /** Lists all rows with their ids and types, also those of SQLite's own tables. */
    static String dump(Connection db) throws SQLException {
        StringBuilder dump = new StringBuilder(rows(db, "SELECT sql FROM sqlite_schema WHERE name NOT LIKE 'pando%'"));
        String tables = rows(
                db,
                "SELECT name, sql LIKE '%WITHOUT ROWID%' OR name LIKE 'sqlite_stat%' FROM sqlite_schema"
                        + " WHERE type = 'table' AND rootpage AND name NOT LIKE 'pando%'");
        for (String entry : tables.split(" ", -1)) {
            String table = entry.substring(0, entry.indexOf('|'));
            String columns =
                    rows(db, "SELECT group_concat('quote(' || name || ')') FROM pragma_table_xinfo('" + table + "')");
            String sql = "SELECT " + (entry.endsWith("1") ? "0, " : "rowid, ") + columns + " FROM " + table
                    + " ORDER BY 1, 2";
            dump.append('\n').append(table).append(": ").append(rows(db, sql));
        }
        return dump.toString();
    }

    @Override
    public void close() {
        leader.close();
        follower.close();
    }
}

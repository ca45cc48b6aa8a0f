package dev.pando.jdbc;

import static dev.pando.jdbc.Sql.rows;

import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.stream.Stream;

/** Makes random calls on one driver's connections, and collects their outcomes. The calls depend only on the seed. */
final class RandomCalls {
    private static final String CONTENT = "SELECT name FROM sqlite_master UNION ALL SELECT id || ':' || quote(u) FROM p"
            + " UNION ALL SELECT id || ':' || quote(n) FROM s UNION ALL SELECT count(*) FROM log"
            + " UNION ALL SELECT n FROM counter ORDER BY 1";

    private static final String INCREMENT = "UPDATE counter SET n = n + 1";

    final List<String> outcomes = new ArrayList<>();

    private final SplittableRandom random;
    private final RandomSql sql;

    /** Where the copies of the database go; null to make none, as a client cannot. */
    private final Path directory;

    RandomCalls(int seed, Path directory) {
        this.random = new SplittableRandom(seed);
        this.sql = new RandomSql(random);
        this.directory = directory;
    }

    /** Makes calls on one connection, and leaves it without a transaction, for which the others would wait. */
    void playRound(List<Connection> connections) throws SQLException {
        Connection db = connections.get(random.nextInt(connections.size()));
        rows(db, "SELECT count(*) FROM sqlite_master"); // makes the plain driver notice the others' DDL
        for (int left = random.nextInt(25); left > 0; left--) {
            call(db);
        }
        note("query_only off", () -> rows(db, "PRAGMA query_only = 0"));
        note("COMMIT", () -> rows(db, "COMMIT"));
        note("ROLLBACK", () -> rows(db, "ROLLBACK")); // a deferred constraint may have failed the commit
        note("auto-commit", () -> setAutoCommit(db, true));
        if (random.nextInt(10) == 0) {
            copy(db, random.nextBoolean() ? "VACUUM INTO '%s'" : "backup to '%s'");
            // SQLite's VACUUM leaves last_insert_rowid() at an arbitrary row of the copy's schema.
            rows(db, "CREATE TEMP TABLE reset (v)", "INSERT INTO reset VALUES (1)", "DROP TABLE reset");
        }
    }

    /** Lets a {@code DEFERRED} transaction read beside another connection's write, and then write what it has read. */
    void readBesideWriter(Connection reader, Connection writer) throws SQLException {
        rows(reader, "BEGIN DEFERRED");
        note("first read", () -> rows(reader, CONTENT));
        if (random.nextBoolean()) {
            note("other's write", () -> rows(writer, INCREMENT));
        }
        note("second read", () -> rows(reader, CONTENT));
        if (random.nextInt(4) == 0) {
            copy(reader, "backup to '%s'");
        }
        if (random.nextBoolean()) {
            note("own write", () -> rows(reader, INCREMENT));
        }
        rows(reader, AcceptedDifference.endAfter(outcomes.getLast()));
        note("later read", () -> rows(reader, CONTENT));
    }

    /** Notes whether {@code data_version} changes, because its values mean nothing. */
    void watchDataVersion(Connection watcher, Connection other) throws SQLException {
        String query = random.nextBoolean() ? "PRAGMA data_version" : "SELECT * FROM pragma_data_version";
        String before = rows(watcher, query);
        Connection writer = random.nextBoolean() ? watcher : other;
        String end = random.nextInt(3) == 0 ? "ROLLBACK" : "COMMIT";
        rows(writer, "BEGIN", INCREMENT, end); // matches a row: see AcceptedDifference.PRAGMAS_OF_THE_FILE
        note("data_version is the same", () -> String.valueOf(before.equals(rows(watcher, query))));
    }

    private void copy(Connection db, String template) {
        if (directory == null) {
            return;
        }
        Path file = directory.resolve("copy-" + outcomes.size() + ".db");
        note(template, () -> {
            try (Statement statement = db.createStatement()) {
                statement.executeUpdate(template.replace("%s", file.toString()));
            }
            try (Connection copy = DriverManager.getConnection("jdbc:sqlite:" + file)) {
                return rows(copy, CONTENT);
            }
        });
    }

    private void note(String call, Callable<String> work) {
        outcomes.add(call + ": " + Outcomes.of(work));
    }

    private void call(Connection db) throws SQLException {
        switch (random.nextInt(30)) {
            case 0, 1 -> note("auto-commit", () -> setAutoCommit(db, random.nextInt(3) == 0));
            case 2 -> note("commit()", () -> end(db, /* commits= */ true));
            case 3 -> note("rollback()", () -> end(db, /* commits= */ false));
            case 4 -> note("metadata", () -> describe(db.getMetaData()));
            case 5 -> preparedBatch(db);
            case 6 -> plainBatch(db);
            case 7 -> script(db);
            case 8 -> note("table_list", () -> sorted(rows(db, "PRAGMA table_list")));
            default -> execute(db);
        }
        AcceptedDifference.resumeAfter(outcomes.getLast(), db);
    }

    private static String setAutoCommit(Connection db, boolean isOn) throws SQLException {
        AcceptedDifference.beforeSetAutoCommit(db, isOn);
        db.setAutoCommit(isOn);
        return String.valueOf(isOn);
    }

    private static String end(Connection db, boolean commits) throws SQLException {
        if (commits) {
            db.commit();
        } else {
            db.rollback();
        }
        return "auto-commit " + db.getAutoCommit();
    }

    /** SQLite lists its tables in the order of a hash table. */
    private static String sorted(String rows) {
        return Stream.of(rows.split(" ", -1)).sorted().toList().toString();
    }

    private String describe(DatabaseMetaData metadata) throws SQLException {
        try (ResultSet result = switch (random.nextInt(5)) {
            case 0 -> metadata.getTables(null, null, "%", null);
            case 1 -> metadata.getPrimaryKeys(null, null, "k");
            case 2 -> metadata.getImportedKeys(null, null, "c");
            case 3 -> metadata.getIndexInfo(null, null, "words", false, false);
            default -> metadata.getColumns(null, null, "x", "%");
        }) {
            return Sql.text(result);
        }
    }

    private void preparedBatch(Connection db) {
        String write = sql.batchedWrite();
        List<Object> values = Stream.generate(sql::value).limit(3).toList();
        note("batch of " + write, () -> {
            try (PreparedStatement statement = db.prepareStatement(write)) {
                for (Object value : values) {
                    statement.setObject(1, value);
                    statement.addBatch();
                }
                return Arrays.toString(statement.executeBatch());
            }
        });
    }

    private void plainBatch(Connection db) {
        List<String> writes = Stream.generate(sql::literalWrite).limit(3).toList();
        note("batch " + writes, () -> {
            try (Statement statement = db.createStatement()) {
                for (String write : writes) {
                    statement.addBatch(write);
                }
                return Arrays.toString(statement.executeBatch());
            }
        });
    }

    private void script(Connection db) {
        String script = sql.literalWrite() + "; " + sql.literalWrite();
        note("script " + script, () -> {
            try (Statement statement = db.createStatement()) {
                return String.valueOf(statement.executeUpdate(script));
            }
        });
    }

    private void execute(Connection db) {
        String text = sql.statement();
        Object value = sql.value();
        note(text, () -> execute(db, text, value));
    }

    private static String execute(Connection db, String text, Object value) throws SQLException {
        try (PreparedStatement statement = db.prepareStatement(text)) {
            int parameters = statement.getParameterMetaData().getParameterCount();
            String prepared = parameters + " " + Outcomes.of(() -> Outcomes.ofColumns(statement.getMetaData()));
            if (parameters > 0) {
                statement.setObject(1, value);
            }
            boolean hasRows = statement.execute();
            if (hasRows) {
                return prepared + " " + Outcomes.ofResult(statement.getResultSet());
            }
            String keys = text.startsWith("INSERT") ? Sql.text(statement.getGeneratedKeys()) : "";
            return prepared + " " + statement.getUpdateCount() + " " + keys;
        }
    }
}

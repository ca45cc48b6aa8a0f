package dev.pando.sqlite.internal.transactional;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pando.CorruptStoreException;
import dev.pando.service.store.EffectStore;
import dev.pando.sqlite.Sqlite;
import dev.pando.sqlite.TestStore;
import dev.pando.sqlite.internal.connection.DatabaseOptions;
import dev.pando.sqlite.internal.connection.Links;
import dev.pando.sqlite.internal.files.DatabaseFiles;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.Timestamp;
import java.util.Comparator;
import java.util.List;
import java.util.Properties;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.sqlite.Collation;
import org.sqlite.SQLiteConfig;

/** Tests the driver's properties, and an application's functions and collations. */
@Tag("extended")
final class ApplicationSettingsTest {
    private static final Sqlite BOOKS = Sqlite.schema("""
            CREATE TABLE books (title TEXT, sort TEXT, uuid DEFAULT (uuid4()));
            CREATE INDEX by_length ON books (title COLLATE by_length);
            CREATE INDEX by_key ON books (sort_key(title));
            CREATE TRIGGER sorting AFTER INSERT ON books BEGIN
                UPDATE books SET sort = sort_key(title) WHERE rowid = new.rowid;
            END
            """);
    private static final Sqlite DECLARED = BOOKS.function(
                    "uuid4", SqlFunctions.ofText(none -> UUID.randomUUID().toString()))
            .deterministicFunction("sort_key", SqlFunctions.ofText(title -> title.replaceFirst("^The ", "")))
            .collation("by_length", Comparator.comparing(ApplicationSettingsTest::lengthOf));

    @TempDir
    Path dir;

    private static int lengthOf(String title) {
        if (title.equals("fail")) {
            throw new IllegalStateException("no length");
        }
        return title.length();
    }

    /** No name has a capital I, because the driver ignores such a name in a Turkish locale. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "date_class=TEXT", "date_class=real", "Date_Precision=seconds&journal_mode=WAL",
                "date_class=TEXT&date_string_format=yyyy-MM-dd'T'HH:mm", "recursive_triggers=on&busy_timeout=5000", ""
            })
    void handlersAndQueriesBehaveAsWithTheOldUrl(String parameters) throws Exception {
        String url = "jdbc:sqlite::memory:?" + parameters;
        String schema = "CREATE TABLE t (v); CREATE TRIGGER again AFTER INSERT ON t WHEN (SELECT count(*) FROM t) < 4"
                + " BEGIN INSERT INTO t VALUES (new.v); END";
        EffectStore.Update<Connection> insert = db -> {
            PreparedStatement statement = db.prepareStatement("INSERT INTO t VALUES (?)");
            statement.setTimestamp(1, new Timestamp(TestAttempt.DATE_MS));
            statement.execute();
        };
        EffectStore.Lookup<Connection, String> select = db -> TestStore.rows(db, "SELECT quote(v) FROM t")
                + db.createStatement().executeQuery("SELECT v FROM t").getTimestamp(1);
        DatabaseOptions options = SqlFunctions.optionsOf(Sqlite.schema("").propertiesOf(url));
        try (RecordedPair pair = new RecordedPair(dir, schema, options, /* protocolLevel= */ 6);
                Connection plain = DriverManager.getConnection(url)) {
            plain.createStatement().executeUpdate(schema);
            insert.run(plain);
            pair.evaluate(insert);
            pair.replicate();

            assertThat(RecordedPair.read(pair.leader, select)).isEqualTo(select.run(plain));
        }
    }

    @Test
    void collationOfSqliteJdbcOrdersAWrite() throws Exception {
        Sqlite declared = Sqlite.schema("").collation("reverse", () -> new Collation() {
            @Override
            protected int xCompare(String one, String other) {
                return other.compareTo(one);
            }
        });
        DatabaseOptions options = SqlFunctions.optionsOf(declared);
        try (RecordedPair pair = new RecordedPair(dir, "CREATE TABLE t (v)", options, /* protocolLevel= */ 6)) {
            pair.evaluate(db -> db.createStatement().execute("INSERT INTO t VALUES ('b' < 'a' COLLATE reverse)"));
            pair.replicate();

            String stored = RecordedPair.read(pair.leader, db -> TestStore.rows(db, "SELECT v FROM t"));
            assertThat(stored).isEqualTo("1");
        }
    }

    @Test
    void propertiesOfTheDriversConfigurationAreAccepted() {
        SQLiteConfig config = new SQLiteConfig();
        config.enforceForeignKeys(false);
        config.setJournalMode(SQLiteConfig.JournalMode.WAL);
        Properties properties = config.toProperties();
        properties.put("cache_size", 2000);

        assertThat(SqlFunctions.optionsOf(BOOKS.properties(properties)).enforcesForeignKeys())
                .isFalse();
    }

    @Test
    void foreignKeysAreOffUnlessTheOldApplicationTurnedThemOn() {
        Sqlite on = BOOKS.propertiesOf("jdbc:sqlite:old.db?foreign_keys=on");

        assertThat(Stream.of(
                                BOOKS.propertiesOf("jdbc:sqlite:old.db"),
                                BOOKS.properties(new Properties()),
                                on,
                                on.properties(new Properties()),
                                BOOKS)
                        .map(database -> SqlFunctions.optionsOf(database).enforcesForeignKeys()))
                .containsExactly(false, false, true, true, true);
    }

    @ParameterizedTest
    @ValueSource(strings = {"ON DELETE CASCADE", "ON UPDATE SET NULL"})
    void importWithCascadingForeignKeysMustStateWhetherTheyAreEnforced(String action) throws Exception {
        String schema = "CREATE TABLE p (id PRIMARY KEY); CREATE TABLE c (p REFERENCES p " + action + ");";
        for (String copy : List.of("unstated", "stated")) {
            Path file = Files.createDirectory(dir.resolve(copy)).resolve(DatabaseFiles.DATA);
            try (Connection old = DriverManager.getConnection("jdbc:sqlite:" + file)) {
                old.createStatement().executeUpdate(schema + "INSERT INTO p VALUES (1); INSERT INTO c VALUES (1)");
            }
        }

        assertThatThrownBy(() -> new MigratingStore(dir.resolve("unstated"), Sqlite.schema(schema)))
                .hasMessageContainingAll("foreign keys of [c]", "propertiesOf()");
        Sqlite stated = Sqlite.schema(schema).propertiesOf("jdbc:sqlite:old.db");
        try (MigratingStore db = new MigratingStore(dir.resolve("stated"), stated)) {
            db.command("REPLACE INTO p VALUES (1)", "UPDATE p SET id = 2");
            assertThat(db.query("SELECT p FROM c")).isEqualTo("1");
        }
    }

    @Test
    void handlersConnectionCanBeMadeReadOnlyUntilTheHandlerReturns() throws Exception {
        Sqlite database = Sqlite.schema("").propertiesOf("jdbc:sqlite:old.db?jdbc.explicit_readonly=true");
        try (RecordedPair pair =
                new RecordedPair(dir, "CREATE TABLE t (v)", SqlFunctions.optionsOf(database), /* protocolLevel= */ 7)) {
            pair.evaluate(db -> {
                db.setReadOnly(true);
                RecordedFixture.fails(db, "INSERT INTO t VALUES (1)", "jdbc.explicit_readonly");
            });
            pair.evaluate(db -> {
                assertThat(TestStore.rows(db, "PRAGMA query_only = ON", "PRAGMA query_only"))
                        .isEqualTo("1");
                RecordedFixture.fails(db, "INSERT INTO t VALUES (2)", "query_only");
            });
            pair.evaluate("INSERT INTO t VALUES (3)");

            assertThat(pair.replicated("SELECT v FROM t")).isEqualTo("3");
        }
    }

    @Test
    void eachPropertyThatCannotBeHonouredIsNamed() {
        String url = "jdbc:sqlite:old.db?case_sensitive_like=true&date_clas=TEXT&date_class=DATE&foreign_keys=maybe";

        assertThatThrownBy(() -> BOOKS.propertiesOf(url))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContainingAll(
                        "case_sensitive_like is not supported",
                        "date_clas is unknown",
                        "date_class must be one of",
                        "foreign_keys must be true or false");
    }

    @Test
    void membersHaveTheLeadersResultsOfFunctionsAndCollations() throws Exception {
        try (MigratingStore leader = new MigratingStore(dir.resolve("a"), DECLARED).migrate();
                MigratingStore follower = new MigratingStore(dir.resolve("b"), DECLARED)) {
            leader.command("INSERT INTO books (title) VALUES ('The Trial'), ('Emma'), ('Walden')");
            leader.log.forEach(follower::apply);

            assertThat(follower.query("SELECT sort FROM books ORDER BY title COLLATE by_length"))
                    .isEqualTo("Emma Walden Trial");
            assertThat(follower.query("SELECT count(DISTINCT uuid) FROM books")).isEqualTo("3");
            assertThat(follower.query("SELECT uuid FROM books")).isEqualTo(leader.query("SELECT uuid FROM books"));
            assertThat(follower.query("PRAGMA integrity_check")).isEqualTo("ok");
        }
    }

    @Test
    void exceptionOfAFunctionOrACollationFailsOnlyItsStatement() throws Exception {
        Sqlite database = DECLARED.function("failing", SqlFunctions.ofText(title -> "" + lengthOf(title)));
        try (MigratingStore db = new MigratingStore(dir, database).migrate()) {
            db.command("INSERT INTO books (title) VALUES ('Emma')");

            assertThatThrownBy(() -> db.command("INSERT INTO books (title) VALUES ('fail')"))
                    .isInstanceOf(SQLException.class)
                    .hasMessageContainingAll("collation by_length", "no length");
            assertThatThrownBy(() -> db.query("SELECT 'fail' < title COLLATE by_length FROM books"))
                    .hasMessageContaining("no length");
            assertThatThrownBy(() -> db.command("UPDATE books SET sort = failing('fail')"))
                    .isInstanceOf(SQLException.class)
                    .hasMessageContainingAll("failing() failed", "no length");
            db.command("INSERT INTO books (title) VALUES ('Walden')");
            assertThat(db.query("SELECT sort FROM books")).isEqualTo("Emma Walden");
        }
    }

    @Test
    void belowLevel6AWriteCannotUseAFunction() throws Exception {
        Sqlite database = Sqlite.schema("CREATE TABLE t (v)").function("f", SqlFunctions.ofText(v -> v));
        try (MigratingStore db = new MigratingStore(dir, database)) {
            db.protocolLevel = 5;

            assertThatThrownBy(() -> db.migrate().command("INSERT INTO t VALUES (f(1))"))
                    .hasMessageContaining("no such function");
        }
    }

    @Test
    void importNamesEveryMissingFunctionAndCollation() throws Exception {
        Path file = dir.resolve(DatabaseFiles.DATA);
        try (Links links = new Links(
                new RecordedPair.Context(dir),
                SqlFunctions.optionsOf(DECLARED.collation("unused", String::compareTo)))) {
            links.openForWriting(file).connection.createStatement().executeUpdate("""
                    CREATE TABLE books (title TEXT, sort TEXT COLLATE unused, uuid DEFAULT (uuid4()));
                    CREATE INDEX by_length ON books (title COLLATE by_length);
                    CREATE INDEX by_key ON books (sort_key(title));
                    CREATE TRIGGER purge AFTER DELETE ON books BEGIN SELECT on_delete(old.title); END;
                    CREATE VIEW matching AS SELECT * FROM books WHERE title REGEXP 'a'
                    """);
        }

        assertThatThrownBy(() -> RecordedPair.open(dir))
                .hasMessageContainingAll(
                        "functions [on_delete, REGEXP, sort_key, uuid4]", "collations [by_length, unused]");
        Sqlite mistaken = BOOKS.function("sort_key", SqlFunctions.ofText(title -> title));
        assertThatThrownBy(() -> RecordedPair.open(dir, SqlFunctions.optionsOf(mistaken)))
                .isNotInstanceOf(CorruptStoreException.class)
                .hasMessageContaining("deterministicFunction()");
    }

    @Test
    void factoryMustReturnANewInstance() {
        org.sqlite.Function shared = SqlFunctions.ofText(v -> v).get();

        assertThatThrownBy(() -> BOOKS.function("f", () -> shared)).hasMessageContaining("new instance");
    }

    @Test
    void onStoreRejectsFunctions() {
        assertThatThrownBy(() -> new TestStore(dir, DECLARED)).hasMessageContaining("need Service.transactional()");
    }
}

package dev.pando.sqlite.internal.transactional;

import static dev.pando.sqlite.TestStore.rows;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.sqlite.internal.connection.DatabaseOptions;
import dev.pando.testsupport.Sweep;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Passes a few names among tables at random, and compares a leader with the plain driver and with a follower. */
@Tag("extended")
final class RandomRenamesTest {
    static final String SCHEMA = """
            CREATE TABLE kept (v);
            CREATE TABLE a (k PRIMARY KEY, v) WITHOUT ROWID;
            CREATE TABLE b (k, v, PRIMARY KEY (v, k)) WITHOUT ROWID""";

    private static final List<String> TABLES = List.of("a", "A", "b", "c", "new");
    private static final List<String> COLUMNS = List.of("k", "K", "v", "w");

    /** {@code @} stands for a table, {@code $} for a column, and {@code #} for a small number. */
    private static final List<String> STATEMENTS = """
            ALTER TABLE @ RENAME TO @
            ALTER TABLE @ RENAME TO @
            ALTER TABLE a RENAME TO c; CREATE TABLE a (k, v PRIMARY KEY) WITHOUT ROWID
            ALTER TABLE a RENAME TO d; ALTER TABLE b RENAME TO a; ALTER TABLE d RENAME TO b
            ALTER TABLE @ RENAME $ TO $
            CREATE TABLE @ (k PRIMARY KEY, v) WITHOUT ROWID
            CREATE TABLE @ (k, v, PRIMARY KEY (v, k)) WITHOUT ROWID
            CREATE TABLE @ (k, v)
            DROP TABLE @
            DROP TABLE d
            CREATE TEMP TABLE y (v); ALTER TABLE y RENAME TO z; DROP TABLE z
            INSERT INTO @ VALUES (#, #)
            INSERT INTO @ VALUES (#, #), (#, #) RETURNING *
            INSERT OR ROLLBACK INTO @ VALUES (#, #)
            REPLACE INTO @ VALUES (#, #)
            UPDATE OR IGNORE @ SET $ = #
            DELETE FROM @ WHERE $ > #
            DELETE FROM @
            SAVEPOINT s
            ROLLBACK TO s
            RELEASE s""".lines().toList();

    @TempDir
    Path dir;

    static int[] seeds() {
        return Sweep.seeds(Integer.getInteger("pando.jdbcSeeds", 60), 4);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void allMembersHaveTheRowsOfThePlainDriver(int seed) throws Exception {
        SplittableRandom random = new SplittableRandom(seed);
        int protocolLevel = seed % 4 == 0 ? 6 : 7;
        try (RecordedPair pair = new RecordedPair(dir, SCHEMA, DatabaseOptions.DEFAULT, protocolLevel);
                Connection plain = DriverManager.getConnection("jdbc:sqlite::memory:")) {
            plain.createStatement().executeUpdate(SCHEMA);
            for (int i = 0; i < 30; i++) {
                List<String> script = scriptOf(random);
                List<String> expected = run(plain, script);
                pair.evaluate(db -> assertThat(run(db, script)).isEqualTo(expected));
                if (random.nextInt(4) == 0) {
                    pair.replicate();
                }
            }
            pair.replicate();
            assertThat(RecordedPair.read(pair.leader, RecordedPair::dump)).isEqualTo(RecordedPair.dump(plain));
        }
    }

    static List<String> scriptOf(SplittableRandom random) {
        List<String> script = new ArrayList<>();
        for (int left = random.nextInt(12); left >= 0; left--) {
            String statements = Pattern.compile("[@$#]")
                    .matcher(pick(STATEMENTS, random))
                    .replaceAll(match -> switch (match.group()) {
                        case "@" -> pick(TABLES, random);
                        case "$" -> pick(COLUMNS, random);
                        default -> Integer.toString(random.nextInt(6));
                    });
            script.addAll(List.of(statements.split(";", -1)));
        }
        script.add("COMMIT");
        return script;
    }

    private static String pick(List<String> choices, SplittableRandom random) {
        return choices.get(random.nextInt(choices.size()));
    }

    /** Returns each statement with its rows or its error code. */
    static List<String> run(Connection db, List<String> script) {
        List<String> outcomes = new ArrayList<>();
        for (String sql : script) {
            try {
                outcomes.add(sql + ": " + rows(db, sql));
            } catch (SQLException e) {
                outcomes.add(sql + ": error " + e.getErrorCode());
            }
        }
        return outcomes;
    }
}

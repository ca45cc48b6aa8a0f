package dev.pando.jdbc;

import java.sql.Timestamp;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.regex.Pattern;

/** Generates the SQL and the values of {@link RandomCalls}. In a template, {@code #} stands for a small number. */
final class RandomSql {
    static final String SCHEMA = """
            CREATE TABLE p (id INTEGER PRIMARY KEY AUTOINCREMENT, u UNIQUE, v CHECK (v IS NOT 7));
            CREATE TABLE c (p REFERENCES p ON DELETE CASCADE, v TEXT NOT NULL);
            CREATE TABLE k (k PRIMARY KEY, v) WITHOUT ROWID;
            CREATE TABLE s (id INTEGER PRIMARY KEY, n INT UNIQUE ON CONFLICT FAIL) STRICT;
            CREATE TABLE d (p REFERENCES p DEFERRABLE INITIALLY DEFERRED, price DECIMAL(10, 2));
            CREATE TABLE words (word VARCHAR(20) COLLATE reverse UNIQUE);
            CREATE TABLE log (row_id, changed, total);
            CREATE TABLE counter (n);
            INSERT INTO counter VALUES (0);
            CREATE INDEX folded ON words (fold(word));
            CREATE TRIGGER five AFTER UPDATE ON p BEGIN SELECT RAISE(ROLLBACK, 'five') WHERE new.v = 5; END;
            CREATE TRIGGER logged BEFORE INSERT ON s BEGIN
                INSERT INTO log VALUES (last_insert_rowid(), changes(), total_changes());
                INSERT INTO log VALUES (last_insert_rowid(), changes(), total_changes());
                SELECT RAISE(FAIL, 'eight') WHERE new.n = 8;
                SELECT RAISE(ABORT, 'six') WHERE new.n = 6;
            END;
            CREATE TRIGGER removed AFTER DELETE ON s BEGIN
                UPDATE k SET v = last_insert_rowid() WHERE k < old.n;
                INSERT INTO log VALUES (last_insert_rowid(), changes(), total_changes());
            END""";

    private static final List<String> TABLES = """
            INSERT INTO p (u, v) VALUES (#, ?)
            INSERT INTO p (u, v) VALUES (?, #) RETURNING id, v AS "a""b"
            INSERT OR ROLLBACK INTO p VALUES (#, #, ?)
            REPLACE INTO p VALUES (#, #, ?)
            INSERT INTO c VALUES (#, ?)
            INSERT INTO k VALUES (#, ?) ON CONFLICT DO UPDATE SET v = excluded.v
            UPDATE p SET v = # WHERE id % 3 = # % 3
            DELETE FROM p WHERE id % 5 = #
            SELECT * FROM p WHERE id > #
            SELECT count(*), ? FROM c
            SELECT * FROM k
            SELECT missing FROM p
            SELECT name FROM sqlite_master ORDER BY name
            CREATE TABLE x AS SELECT * FROM k
            ALTER TABLE x ADD c# DEFAULT #
            SELECT * FROM x
            DROP TABLE x
            PRAGMA table_info(x)
            PRAGMA user_version = #
            PRAGMA user_version
            SELECT * FROM d
            INSERT INTO d VALUES (#, ?)
            SELECT p.id, u AS other, c.v, 1.5 FROM p JOIN c ON c.p = p.id ORDER BY 1, 3
            SELEC 1""".lines().toList();

    private static final List<String> TEMPORARY = """
            CREATE TEMP TABLE m (id INTEGER PRIMARY KEY, v UNIQUE, g AS (id + 1))
            CREATE TEMP TABLE IF NOT EXISTS n AS SELECT * FROM k
            CREATE TEMP VIEW w AS SELECT * FROM p JOIN m USING (id)
            CREATE INDEX by_value ON n (v)
            CREATE TEMP TRIGGER noted AFTER INSERT ON c BEGIN INSERT INTO n VALUES (new.p, new.v); END
            INSERT INTO m (v) VALUES (#)
            INSERT INTO m (v) VALUES (?) RETURNING id
            INSERT OR ROLLBACK INTO m VALUES (#, ?)
            INSERT INTO n SELECT id, v FROM p WHERE id > #
            DELETE FROM n WHERE rowid % 3 = # % 3
            UPDATE p SET v = # WHERE id IN (SELECT id FROM m)
            INSERT INTO k VALUES (last_insert_rowid(), changes())
            SELECT last_insert_rowid(), changes()
            SELECT * FROM m
            SELECT rowid, * FROM temp.n
            SELECT * FROM w ORDER BY id
            PRAGMA table_info(m)
            DROP TABLE m
            DROP TRIGGER noted
            SELECT name FROM sqlite_temp_master ORDER BY name
            CREATE TEMP TRIGGER counted AFTER INSERT ON m BEGIN INSERT INTO n VALUES (0, 0), (1, 1); \
            INSERT INTO n VALUES (last_insert_rowid(), changes() || ' ' || total_changes()); END
            INSERT OR FAIL INTO m (v) VALUES (#), (?), (#)""".lines().toList();

    private static final List<String> CONTROL = """
            SAVEPOINT a
            RELEASE a
            ROLLBACK TO a
            BEGIN IMMEDIATE
            COMMIT
            ROLLBACK
            BEGIN DEFERRED""".lines().toList();

    /** Writes that stop halfway, and the counters that statements and their triggers read. */
    private static final List<String> COUNTERS = """
            INSERT INTO s (n) VALUES (#), (#), (#)
            INSERT INTO s VALUES (#, ?)
            INSERT OR IGNORE INTO s (n) VALUES (#), (#)
            INSERT OR FAIL INTO p (u, v) VALUES (#, ?), (#, #), (#, #)
            INSERT OR FAIL INTO k VALUES (#, ?), (#, #) RETURNING k
            INSERT OR FAIL INTO c VALUES (#, 'a'), (#, ?)
            UPDATE OR FAIL s SET n = n + # - 4
            DELETE FROM s WHERE n % 3 = # % 3
            INSERT INTO log VALUES (last_insert_rowid(), changes(), total_changes())
            SELECT last_insert_rowid(), changes(), total_changes()
            SELECT total_changes() FROM counter
            SELECT * FROM s
            SELECT * FROM log ORDER BY rowid DESC LIMIT 6
            ANALYZE s""".lines().toList();

    private static final List<String> OWN_CODE = """
            INSERT INTO words VALUES ('W#'), ('w#')
            UPDATE words SET word = fold(word) WHERE word REGEXP 'W[0-#]'
            DELETE FROM words WHERE word > 'w#'
            SELECT word FROM words WHERE fold(word) >= 'w#' ORDER BY word
            SELECT own_sum(id) OVER (ORDER BY id ROWS 1 PRECEDING) FROM p
            INSERT INTO k SELECT #, own_sum(id) FROM p
            SELECT fold('bad') FROM counter
            INSERT INTO words VALUES ('x#'), ('bad')
            SELECT undeclared(#)
            SELECT 1 FROM words ORDER BY word COLLATE undeclared""".lines().toList();

    private static final List<String> PRAGMAS = """
            PRAGMA foreign_keys
            PRAGMA foreign_keys = ON
            pragma main.foreign_keys(0)
            SELECT * FROM pragma_foreign_keys
            PRAGMA recursive_triggers = 'yes'
            SELECT * FROM pragma_recursive_triggers()
            PRAGMA cache_size = -#00
            PRAGMA "cache_size"
            SELECT cache_size FROM main.pragma_cache_size
            PRAGMA busy_timeout = 3000#
            PRAGMA busy_timeout
            SELECT * FROM pragma_busy_timeout
            PRAGMA query_only = 1
            PRAGMA query_only = off
            PRAGMA query_only(false)
            SELECT * FROM pragma_query_only
            PRAGMA application_id(#)
            SELECT * FROM pragma_application_id, pragma_user_version
            PRAGMA index_list(words)
            PRAGMA main.index_xinfo('folded')
            PRAGMA foreign_key_list = c
            PRAGMA foreign_key_check
            PRAGMA integrity_check
            PRAGMA table_list(k)
            SELECT schema, name, ncol FROM pragma_table_list ORDER BY 1, 2
            SELECT t.name, a.wr FROM pragma_table_list t, pragma_table_list('k') a ORDER BY 1
            SELECT name, type FROM pragma_table_xinfo('d')""".lines().toList();

    private static final List<List<String>> SUBJECTS =
            List.of(TABLES, TABLES, TEMPORARY, TEMPORARY, CONTROL, COUNTERS, COUNTERS, OWN_CODE, PRAGMAS);

    /** Writes with one parameter and no result. */
    private static final List<String> BATCHED = """
            INSERT INTO p (u, v) VALUES (?, #)
            INSERT INTO s (n) VALUES (#), (?)
            INSERT OR IGNORE INTO k VALUES (?, changes())
            UPDATE c SET v = ? WHERE p > #
            INSERT INTO m (v) VALUES (?)""".lines().toList();

    private static final List<Object> VALUES =
            Arrays.asList(null, 3, Long.MIN_VALUE, 0.1, true, "", "\u00e9", new byte[] {65}, new Timestamp(86_400_123));

    private static final Pattern NUMBER = Pattern.compile("#");

    private final SplittableRandom random;

    RandomSql(SplittableRandom random) {
        this.random = random;
    }

    String statement() {
        return fill(oneOf(oneOf(SUBJECTS)));
    }

    String batchedWrite() {
        return fill(oneOf(BATCHED));
    }

    /** Like {@link #batchedWrite}, with a number instead of the parameter. */
    String literalWrite() {
        return fill(oneOf(BATCHED).replace('?', '#'));
    }

    Object value() {
        return oneOf(VALUES);
    }

    private String fill(String template) {
        return NUMBER.matcher(template).replaceAll(_ -> Integer.toString(random.nextInt(9)));
    }

    private <T> T oneOf(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }
}

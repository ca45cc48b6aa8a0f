package dev.pando.sqlite.internal.transactional;

import static dev.pando.sqlite.TestStore.rows;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pando.internal.service.EffectMismatchException;
import dev.pando.sqlite.Sqlite;
import dev.pando.sqlite.internal.changes.Changes;
import dev.pando.sqlite.internal.changes.ChangesReader;
import dev.pando.sqlite.internal.changes.Inputs;
import dev.pando.sqlite.internal.changes.RowChecksum;
import dev.pando.sqlite.internal.changes.SqlCode;
import dev.pando.sqlite.internal.changes.Write;
import dev.pando.sqlite.internal.connection.DatabaseOptions;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Checks the row checksums of writes to a table {@code WITHOUT ROWID} after a <i>reuse</i>, in which a table takes the
 * former name of another. A member <i>disputes</i> a write if its replay gives another checksum than the leader
 * recorded. The <i>last release</i> is 0.7.
 */
@Tag("extended")
final class RenamedTablesTest {
    private static final String NEW_A = "CREATE TABLE a (k PRIMARY KEY, v) WITHOUT ROWID";
    private static final String SCHEMA = NEW_A + "; CREATE TABLE b (k, v, PRIMARY KEY (v, k)) WITHOUT ROWID;"
            + " CREATE TABLE plain (k, v); INSERT INTO a VALUES (1, 1); INSERT INTO b VALUES (2, 2)";
    private static final String[] ARCHIVE = {"ALTER TABLE a RENAME TO archive", NEW_A};
    private static final String INSERT = "INSERT INTO a VALUES (7, 8)";

    @TempDir
    Path dir;

    @ParameterizedTest
    @ValueSource(
            strings = {
                "ALTER TABLE a RENAME TO archive; " + NEW_A,
                "ALTER TABLE a RENAME TO t; ALTER TABLE b RENAME TO a; ALTER TABLE t RENAME TO b",
                "DROP TABLE b; ALTER TABLE a RENAME TO b; CREATE TABLE a (k, v, PRIMARY KEY (k, v)) WITHOUT ROWID",
                "DROP TABLE b; ALTER TABLE a RENAME TO b; CREATE TABLE a (k, v)",
                "DROP TABLE b; ALTER TABLE a RENAME TO B; CREATE TABLE A (k PRIMARY KEY, v) WITHOUT ROWID",
                "ALTER TABLE a RENAME TO t; ALTER TABLE t RENAME TO A",
                "DROP TABLE a; CREATE TABLE a (k, v PRIMARY KEY) WITHOUT ROWID",
                "ALTER TABLE a RENAME k TO t; ALTER TABLE a RENAME v TO k; ALTER TABLE a RENAME t TO v",
                "PRAGMA legacy_alter_table = 1; ALTER TABLE a RENAME TO archive; " + NEW_A,
                "SAVEPOINT s; ALTER TABLE a RENAME TO t; " + NEW_A + "; DELETE FROM t; ROLLBACK TO s; RELEASE s",
                "ALTER TABLE a RENAME TO t; " + NEW_A + "; SAVEPOINT s; DELETE FROM t; ROLLBACK TO s; RELEASE s"
            })
    void aRestartedMemberComputesTheLeadersChecksums(String script) throws Exception {
        try (RecordedPair pair = new RecordedPair(dir, SCHEMA)) {
            pair.evaluate(script.split(";"));
            pair.replicate();
            byte[] changes = pair.evaluate(INSERT, "INSERT INTO b VALUES (8, 9)");

            assertThat(new ChangesReader(changes).next().checksum()).isNotNull();
            assertThat(pair.replicated("SELECT * FROM a WHERE v > 6")).isEqualTo("7|8");
        }
    }

    @Test
    void belowLevel7OnlyAWriteThatTheLastReleaseMayDisputeHasNoChecksum() throws Exception {
        try (RecordedPair pair = new RecordedPair(dir, SCHEMA, DatabaseOptions.DEFAULT, /* protocolLevel= */ 6)) {
            pair.evaluate("ALTER TABLE a RENAME TO archive");
            assertThat(checksumOf(pair.evaluate("DELETE FROM archive"))).isNotNull();

            pair.evaluate(NEW_A);
            assertThat(checksumOf(pair.evaluate(INSERT))).isNull();
            assertThat(checksumOf(pair.evaluate("INSERT INTO plain VALUES (1, 2)")))
                    .isNotNull();
        }
    }

    private static RowChecksum checksumOf(byte[] changes) {
        return new ChangesReader(changes).next().checksum();
    }

    /** Returns a write of one row whose change no trigger has reported, which is what release 0.7 records. */
    private static byte[] unreported(Changes changes, String sql) {
        return withChecksum(changes, sql, 0);
    }

    private static byte[] withChecksum(Changes changes, String sql, int value) {
        changes.add(new Write(
                sql, List.of(), 0, null, Inputs.forReplay(), 1, new RowChecksum(value, /* isSampled= */ false)));
        return changes.toBytes();
    }

    private MigratingStore open() throws Exception {
        MigratingStore store = new MigratingStore(dir, Sqlite.schema(SCHEMA));
        store.protocolLevel = 6;
        return store.migrate();
    }

    private static SqlCode codeOf(MigratingStore store) throws Exception {
        return new SqlCode(store.query("SELECT sqlite_version()"), /* hasExtensions= */ false);
    }

    @Test
    void theLastReleasesWriteAfterAReuseIsReplayedWhateverItsVersionOfSqlite() throws Exception {
        try (MigratingStore store = open()) {
            store.command(ARCHIVE);
            store.apply(unreported(
                    new Changes(/* hasForeignKeys= */ true, new SqlCode("3.0.0", /* hasExtensions= */ true)), INSERT));

            assertThat(store.query("SELECT * FROM a")).isEqualTo("7|8");
        }
    }

    @Test
    void afterARestartOnlyAChecksumOfOtherCodeThatCoversRowsIsDisputed() throws Exception {
        try (MigratingStore store = open()) {
            store.command(ARCHIVE);
        }
        try (MigratingStore store = open()) {
            store.apply(unreported(new Changes(/* hasForeignKeys= */ true, codeOf(store)), INSERT));
            assertThat(store.query("SELECT * FROM a")).isEqualTo("7|8");

            SqlCode older = new SqlCode("3.0.0", /* hasExtensions= */ false);
            store.apply(unreported(new Changes(/* hasForeignKeys= */ true, older), "UPDATE a SET v = 9"));
            assertThat(store.query("SELECT * FROM a")).isEqualTo("7|9");

            assertDisputed(store, withChecksum(new Changes(/* hasForeignKeys= */ true, older), "DELETE FROM a", 1));
        }
    }

    @Test
    void aWrongChecksumWithoutARenameIsDisputed() throws Exception {
        try (MigratingStore store = open()) {
            assertDisputed(store, unreported(new Changes(/* hasForeignKeys= */ true, codeOf(store)), INSERT));
        }
    }

    @Test
    void aWrongChecksumOfLevel7OrOfATableWithRowIdsIsDisputedAfterAReuse() throws Exception {
        try (MigratingStore store = open()) {
            store.command(ARCHIVE);

            assertDisputed(store, unreported(Changes.dated(/* hasForeignKeys= */ true, codeOf(store)), INSERT));
            assertDisputed(
                    store,
                    unreported(
                            new Changes(/* hasForeignKeys= */ true, codeOf(store)), "INSERT INTO plain VALUES (1, 2)"));
        }
    }

    private static void assertDisputed(MigratingStore store, byte[] changes) {
        assertThatThrownBy(() -> store.apply(changes))
                .isInstanceOf(EffectMismatchException.class)
                .hasMessageContaining("gives other rows");
    }

    @Test
    void writeKeepsItsChecksumIfAnotherTableIsCreatedWhileAResultIsOpen() throws Exception {
        try (RecordedPair pair = new RecordedPair(dir, SCHEMA)) {
            byte[] changes = pair.evaluate(db -> {
                db.createStatement().executeQuery("SELECT * FROM b");
                rows(db, "CREATE TABLE other (v)", INSERT);
            });

            ChangesReader writes = new ChangesReader(changes);
            writes.next();
            assertThat(writes.next().checksum()).isNotNull();
        }
    }
}

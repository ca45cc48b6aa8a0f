package dev.pando.sqlite.internal.transactional;

import static dev.pando.sqlite.TestStore.rows;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pando.ConcurrentQueryable;
import dev.pando.sqlite.internal.files.DatabaseFiles;
import dev.pando.testsupport.ChildJvm;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The stored format of changes, and the database's file. */
@Tag("extended")
class RecordedFilesTest extends RecordedFixture {
    private static final String FILL = numbers(500) + "INSERT INTO t (v) SELECT i || hex(zeroblob(2000)) FROM n";

    private static String text(String ascii) {
        return "03" + HexFormat.of().toHexDigits((byte) ascii.length())
                + HexFormat.of().formatHex(ascii.getBytes(UTF_8));
    }

    private String applied(String hex) throws Exception {
        pair.leader.apply(HexFormat.of().parseHex(hex.replace(" ", "")), TestAttempt.DATE_MS);
        pair.leader.endBatch();
        return RecordedPair.read(pair.leader, db -> rows(db, "SELECT quote(v) FROM t ORDER BY id"));
    }

    @Test
    void theDocumentedFormatApplies() throws Exception {
        String first = text(insert("?), (?")) + "02 01ac02 023ff8000000000000 00 00 00 00 02";
        String sameSql = "0102 02 00 0401ff 00 00 00 00 02";
        String counters = text(insert("last_insert_rowid() * changes()")) + "00 00 0107 00 01" + text("#1") + "0106 01";
        String seeded = text(insert("substr(randomblob(34), 31)")) + "00 00 00 0410" + "00".repeat(16) + "00 01";
        assertThat(applied("01 01" + first + sameSql + counters + seeded))
                .isEqualTo("300 1.5 NULL X'FF' 42 X'0AA0ED8B'");
        assertThatThrownBy(() -> applied("09")).hasMessageContaining("unknown format 9");
    }

    /** Prints the changes of an insert that reads the process's time zone. */
    static final class OtherZone {
        public static void main(String[] args) throws Exception {
            try (RecordedPair other =
                    new RecordedPair(Path.of(args[0]), "CREATE TABLE t (id INTEGER PRIMARY KEY, v)")) {
                System.out.print(HexFormat.of().formatHex(other.evaluate(insert("time('now', 'localtime')"))));
            }
        }
    }

    @Test
    void localTimeIsThatOfTheLeadersZone() throws Exception {
        ProcessBuilder builder = ChildJvm.builder(
                List.of("-XX:TieredStopAtLevel=1"),
                OtherZone.class,
                dir.resolve("other").toString());
        builder.environment().put("TZ", "XYZ-3:17");
        Process leader = builder.redirectError(ProcessBuilder.Redirect.DISCARD).start();
        String changes = new String(leader.getInputStream().readAllBytes(), UTF_8);
        assertThat(leader.waitFor()).isZero();
        assertThat(applied(changes)).isEqualTo("'07:22:06'");
    }

    @Test
    void deletingRowsFreesDiskSpaceOnceNoQueryNeedsThem() throws Exception {
        pair.evaluate(FILL);
        pair.replicate();
        try (ConcurrentQueryable.Read<String> read = pair.leader.beginRead(db -> rows(db, "SELECT count(*) FROM t"))) {
            pair.evaluate("DELETE FROM t");
            pair.replicate();
            assertThat(read.run()).isEqualTo("500");
            assertThat(bytesIn(dir.resolve("leader"))).isGreaterThan(2_000_000);
        }
        pair.leader.endBatch();
        assertThat(bytesIn(dir.resolve("leader"))).isLessThan(100_000);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"journal_mode = DELETE", "journal_mode = WAL", "auto_vacuum = INCREMENTAL", "encoding = 'UTF-16'"
            })
    void anImportedDatabaseShrinksAndKeepsItsRowIds(String setting) throws Exception {
        Path imported =
                writeFile("PRAGMA " + setting + "; CREATE TABLE t (v);" + FILL + "; DELETE FROM t WHERE rowid < 9");
        try (RecordedDatabase database = RecordedPair.open(imported)) {
            byte[] changes = database.evaluate(pair.attempt, db -> rows(db, "DELETE FROM t WHERE rowid > 10"));
            database.rollBack();
            database.apply(changes, 0);
            database.endBatch();
            assertThat(RecordedPair.<String>read(database, db -> rows(db, "SELECT rowid FROM t")))
                    .isEqualTo("9 10");
            assertThat(bytesIn(imported)).isLessThan(100_000);
        }
    }

    @Test
    void anImportedDatabaseCannotHaveTheHighestRowId() throws Exception {
        Path imported = writeFile("CREATE TABLE t (v); INSERT INTO t (rowid) VALUES (" + Long.MAX_VALUE + ")");
        assertThatThrownBy(() -> RecordedPair.open(imported)).hasMessageContaining("row ids at random");
    }

    private Path writeFile(String script) throws Exception {
        Path directory = Files.createDirectory(dir.resolve("an import"));
        try (Connection plain = DriverManager.getConnection("jdbc:sqlite:" + directory.resolve(DatabaseFiles.DATA))) {
            plain.createStatement().executeUpdate(script);
        }
        return directory;
    }

    private static long bytesIn(Path directory) {
        return Arrays.stream(directory.toFile().listFiles())
                .mapToLong(File::length)
                .sum();
    }
}

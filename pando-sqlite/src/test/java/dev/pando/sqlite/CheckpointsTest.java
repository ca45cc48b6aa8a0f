package dev.pando.sqlite;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.pando.CorruptStoreException;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class CheckpointsTest {
    private static final Sqlite DATABASE = Sqlite.schema("CREATE TABLE t (v)");

    @TempDir
    Path live;

    @TempDir
    Path copy;

    @Test
    void checkpointKeepsRowIdsAndRecordsAndOmitsLaterCommands() throws Exception {
        try (TestStore db = new TestStore(live, DATABASE).at(0)) {
            db.command("INSERT INTO t (rowid, v) VALUES (7, 'a'), (90, 'b')");
            db.store.writeRecords(Map.of("a", new byte[] {1}, "b", new byte[0]), List.of());
            Callable<Set<Path>> task = db.store.checkpoint(copy);
            db.command("DELETE FROM t");
            db.store.writeRecords(Map.of(), List.of("a"));
            task.call();
        }
        assertThat(copy.toFile().list()).containsExactly("data.db");
        try (TestStore db = new TestStore(copy, DATABASE)) {
            assertThat(db.query("SELECT rowid, v FROM t")).isEqualTo("7|a 90|b");
            assertThat(db.store.listRecords("a", 5)).containsExactly("a", "b");
            assertThat(db.store.readRecord("a")).containsExactly(1);
        }
    }

    @Test
    void corruptPageIsReportedAndNeverEntersACheckpoint() throws Exception {
        new TestStore(live, DATABASE).at(0).close();
        corruptLastPage(live.resolve(SqliteStore.FILE));

        try (TestStore db = new TestStore(live, DATABASE)) {
            assertThatThrownBy(db.store.checkpoint(copy)::call).isInstanceOf(CorruptStoreException.class);
            assertThatThrownBy(() -> db.update(
                            connection -> catchThrowable(() -> TestStore.rows(connection, "SELECT * FROM t"))))
                    .isInstanceOf(CorruptStoreException.class);
            assertThat(db.corruptions).hasSize(2);
        }
    }

    static void corruptLastPage(Path file) throws IOException {
        try (RandomAccessFile data = new RandomAccessFile(file.toFile(), "rw")) {
            data.seek(data.length() - 4096);
            data.writeLong(-1);
        }
    }
}

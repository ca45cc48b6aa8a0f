package dev.pando.sqlite.internal.transactional;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import dev.pando.sqlite.Sqlite;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Tests the end of the scratch database, which answers queries until the first migrations have been applied. */
@Tag("extended")
class PreviewTest {
    @TempDir
    Path dir;

    @Test
    @DisabledOnOs(value = OS.WINDOWS, disabledReason = "A directory with open files cannot be moved.")
    void storeClosesAfterItsDirectoryIsGone() throws Exception {
        Path directory = dir.resolve("store");
        MigratingStore store = new MigratingStore(directory, Sqlite.schema("CREATE TABLE t (v)"));
        assertThat(store.query("SELECT count(*) FROM t")).isEqualTo("0");

        Files.move(directory, dir.resolve("elsewhere"));

        assertThatCode(store::close).doesNotThrowAnyException();
    }
}

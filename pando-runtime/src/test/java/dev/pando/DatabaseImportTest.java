package dev.pando;

import static dev.pando.SumFile.TYPE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * An imported database, or files that a factory writes, are state that no command in the log has created. Such state
 * must reach every member and backup, or be rejected.
 */
@Tag("real-clock")
@Tag("extended")
final class DatabaseImportTest {
    private static final String LISTEN = "127.0.0.1:0";

    @TempDir
    Path dir;

    private RaftOptions options(String name) {
        return SumFile.options(dir.resolve(name), SumFile::new);
    }

    private Path database(String content) throws IOException {
        Path database = Files.createDirectories(dir.resolve("old").resolve("data"));
        Files.writeString(database.resolve("sum"), content);
        return database;
    }

    private Backup importFrom(Path database) throws IOException {
        return options("unused").importDatabases(Map.of(TYPE, database), dir.resolve("import.backup"));
    }

    /** Expects the first member to hold the sum 1,000, and adds 1 through a new member. */
    private void assertReachesAJoinerAndABackup(Member first) throws IOException {
        try (Member second = options("second").join(LISTEN, first.self().address())) {
            assertThat(second.machine(TYPE).submit(1L)).isEqualTo(1_001);
            try (PandoClient client = PandoClient.connect(first.self().address());
                    OutputStream out = Files.newOutputStream(dir.resolve("later.backup"))) {
                client.backup(out);
            }
        }
        try (Member restored = options("restored").restore(LISTEN, dir.resolve("later.backup"))) {
            assertThat(restored.machine(TYPE).read(0L)).isEqualTo(1_001);
        }
    }

    @ParameterizedTest
    @ValueSource(longs = {0, 1_000_000})
    void importedDatabaseReachesEveryMemberAndBackup(long advanceIndexBy) throws IOException {
        Path database = database("1000");

        assertThat(importFrom(database)).isEqualTo(Backup.verify(dir.resolve("import.backup")));

        try (Member first = options("first").restore(LISTEN, dir.resolve("import.backup"), advanceIndexBy)) {
            assertReachesAJoinerAndABackup(first);
        }
        assertThat(database.resolve("sum")).hasContent("1000");
    }

    @Test
    void filesThatTheFirstMembersFactoryWritesReachEveryMemberAndBackup() throws IOException {
        RaftOptions filling = SumFile.options(dir.resolve("first"), context -> {
            SumFile store = new SumFile(context);
            store.store(1_000);
            return store;
        });
        try (Member first = filling.start(LISTEN)) {
            assertReachesAJoinerAndABackup(first);
        }
    }

    @Tag("slow")
    @ParameterizedTest
    @ValueSource(longs = {0, 1_000})
    void backupIsRestoredWithoutAStoreThatHasOnlyUndeclaredFiles(long advanceIndexBy) throws IOException {
        Path backup = dir.resolve("backup");
        RaftOptions withStore = SumFile.options(dir.resolve("first"), context -> {
            SumFile store = new SumFile(context);
            store.store(0);
            return store;
        });
        try (Member first = withStore.machine(WordCount.TYPE, WordCount::new).start(LISTEN);
                PandoClient client = PandoClient.connect(first.self().address());
                OutputStream out = Files.newOutputStream(backup)) {
            client.backup(out);
        }
        RaftOptions withoutStore = TestOptions.realClock()
                .segmentBytes(64 << 10)
                .dataDir(dir.resolve("restored"))
                .machine(WordCount.TYPE, WordCount::new);

        try (Member restored = withoutStore.restore(LISTEN, backup, advanceIndexBy)) {
            assertThat(restored.machine(WordCount.TYPE).submit("word")).isOne();
            assertThat(restored.status().machines().orElseThrow().trouble()).isEmpty();
        }
    }

    @Test
    void backupIsNotReplayedOntoInitialState() throws IOException {
        Path backup = dir.resolve("backup");
        try (Member first =
                        options("first").compaction(CompactionPolicy.never()).start(LISTEN);
                PandoClient client = PandoClient.connect(first.self().address());
                OutputStream out = Files.newOutputStream(backup)) {
            first.machine(TYPE).submit(1L);
            client.backup(out);
        }
        RaftOptions filling = SumFile.options(dir.resolve("restored"), context -> new SumFile(context) {
            @Override
            public Optional<Boolean> hasInitialState() {
                return Optional.of(true);
            }
        });

        assertThatThrownBy(() -> filling.restore(LISTEN, backup, 1_000).close())
                .isInstanceOf(InvalidDataException.class)
                .hasMessageContaining("importDatabases");
    }

    @Test
    void wrongOrCorruptSourceLeavesNothingBehind() throws IOException {
        Path database = database("garbage");

        assertThatThrownBy(() -> importFrom(database)).hasMessageContaining("holds no number");
        assertThatThrownBy(() -> importFrom(database.getParent()))
                .hasMessageContainingAll("holds no database that this store opens", "Give the directory");
        assertThatThrownBy(() -> importFrom(database.resolve("sum"))).hasMessageContaining("is a file");
        assertThatThrownBy(() -> importFrom(dir.resolve("missing"))).hasMessageContaining("does not exist");
        assertThatThrownBy(() -> importFrom(dir)).hasMessageContaining("outside the database");
        assertThat(dir.toFile().list()).containsExactly("old");
    }

    @Test
    void existingBackupIsKept() throws IOException {
        Path earlier = Files.writeString(dir.resolve("import.backup"), "earlier");

        assertThatThrownBy(() -> importFrom(database("1"))).isInstanceOf(FileAlreadyExistsException.class);
        assertThat(earlier).hasContent("earlier");
    }
}

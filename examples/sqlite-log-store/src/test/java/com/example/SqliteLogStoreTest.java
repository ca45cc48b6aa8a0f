package com.example;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pando.storage.CustomLogStore;
import dev.pando.storage.CustomLogStore.Transaction;
import dev.pando.storage.DiskFullException;
import dev.pando.testkit.contract.CustomLogStoreContract;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The log store contract, plus behaviour that is specific to SQLite. */
class SqliteLogStoreTest extends CustomLogStoreContract {
    @Override
    protected CustomLogStore openStore(Path folder) throws IOException {
        return SqliteLogStore.open(folder);
    }

    @Test
    void aFullDatabaseChangesNothingAndCanBeRetried(@TempDir Path folder) throws Exception {
        try (SqliteLogStore store = SqliteLogStore.open(folder)) {
            store.write(new Transaction(0, Long.MAX_VALUE, 1, List.of(new byte[] {1}), new byte[] {1}));
            Transaction large = new Transaction(0, 1, 1, List.of(new byte[] {2}, new byte[1 << 20]), new byte[] {2});
            store.execute("PRAGMA max_page_count = 20");

            assertThatThrownBy(() -> store.write(large)).isInstanceOf(DiskFullException.class);
            assertThat(store.metadata()).containsExactly(1);
            assertThat(store.read(1, 2, 100)).containsExactly(new byte[] {1});

            store.execute("PRAGMA max_page_count = 20000");
            store.write(large);
            assertThat(store.read(1, 2, 100)).containsExactlyElementsOf(large.entries());
        }
    }

    @Test
    void openingCheckpointsWhatAKilledProcessWrote(@TempDir Path running, @TempDir Path killed, @TempDir Path copy)
            throws Exception {
        try (SqliteLogStore store = SqliteLogStore.open(running)) {
            store.execute("PRAGMA wal_checkpoint");
            store.write(new Transaction(0, Long.MAX_VALUE, 1, List.of(), new byte[] {1}));
            Files.copy(running.resolve("log.db"), killed.resolve("log.db"));
            Files.copy(running.resolve("log.db-wal"), killed.resolve("log.db-wal"));
        }
        try (SqliteLogStore store = SqliteLogStore.open(killed)) {
            assertThat(store.metadata()).containsExactly(1);
            Files.copy(killed.resolve("log.db"), copy.resolve("log.db")); // as if the power failure lost the WAL
        }
        try (SqliteLogStore store = SqliteLogStore.open(copy)) {
            assertThat(store.metadata()).containsExactly(1);
        }
    }

    @Test
    void anOpenDatabaseCannotBeOpenedAgain(@TempDir Path folder) throws IOException {
        SqliteLogStore.open(folder).close();
        try (SqliteLogStore store = SqliteLogStore.open(folder)) {
            assertThatThrownBy(() -> SqliteLogStore.open(folder)).hasMessageContaining("SQLITE_BUSY");
            assertThat(store.metadata()).isNull();
        }
    }
}

package dev.pando.storage.snapshot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pando.storage.snapshot.format.SnapshotNames;
import dev.pando.storage.store.CorruptLogException;
import dev.pando.storage.store.LogOptions;
import dev.pando.storage.store.SnapshotStore;
import dev.pando.storage.testing.MemoryDisk;
import dev.pando.storage.testing.Platform;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Objects;
import java.util.SplittableRandom;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Replaces and deletes snapshots that readers have open, which Windows restricts. */
class OpenSnapshotOnWindowsTest {
    private static final Path GROUP = Path.of("/group");
    private static final Path FOLDER = SnapshotNames.folder(GROUP);
    private static final Path FILE = SnapshotNames.snapshot(FOLDER, 10, 1);
    private static final byte[] CONTENT = TestSnapshot.content(1, 30_000);

    private final MemoryDisk disk = new MemoryDisk(new SplittableRandom(0), Platform.WINDOWS);
    private final LogOptions options = LogOptions.defaults().withRandom(new SplittableRandom(1));
    private FileSnapshotStore store;

    /** A reader of the snapshot of entry 10, opened before each test. */
    private SnapshotStore.Reader reader;

    @BeforeEach
    void takeAndOpen() throws IOException {
        start();
        TestSnapshot.take(store, TestSnapshot.point(10, 1), CONTENT);
        reader = Objects.requireNonNull(store.open());
    }

    private void start() throws IOException {
        store = FileSnapshotStore.find(disk, GROUP, 7, options);
        store.start();
    }

    private void corrupt() throws IOException {
        disk.flip(FILE, 1000, 1);
        assertThatThrownBy(() -> TestSnapshot.readCurrent(store)).isInstanceOf(CorruptLogException.class);
    }

    private void replaceWith(TestSnapshot made) throws IOException {
        try (SnapshotStore.Transfer transfer = store.replace(made.snapshot())) {
            made.give(transfer, made.file().length);
            assertThat(transfer.complete()).isEqualTo(made.snapshot().point());
        }
    }

    @Test
    void a_reader_continues_when_its_snapshot_is_rewritten() throws IOException {
        corrupt();
        disk.flip(FILE, 1000, 1);
        store.checkAgain();
        assertThat(store.isDamaged()).isFalse();
        assertThat(TestSnapshot.readAll(reader)).isEqualTo(CONTENT);
    }

    @Test
    void a_reader_fails_when_a_peers_snapshot_replaces_its_corrupt_one() throws IOException {
        corrupt();
        TestSnapshot made = TestSnapshot.of(TestSnapshot.point(10, 1), TestSnapshot.content(2, 30_000), 2);
        replaceWith(made);
        assertThatThrownBy(() -> reader.piece(0, 100))
                .isInstanceOf(CorruptLogException.class)
                .hasMessageContaining("replaced");
        reader.close();
        assertThat(store.isDamaged()).isFalse();
        assertThat(TestSnapshot.readCurrent(store)).isEqualTo(made.content());
        assertThat(disk.files()).containsOnlyKeys(FILE);
    }

    @Test
    void a_local_snapshot_replaces_an_open_corrupt_one() throws IOException {
        corrupt();
        byte[] content = TestSnapshot.content(3, 20_000);
        assertThat(TestSnapshot.take(store, TestSnapshot.point(10, 1), content)).isTrue();
        assertThatThrownBy(() -> TestSnapshot.readAll(reader)).isInstanceOf(CorruptLogException.class);
        assertThat(store.isDamaged()).isFalse();
        assertThat(TestSnapshot.readCurrent(store)).isEqualTo(content);
    }

    @Test
    void an_open_corrupt_snapshot_stays_replaced_by_an_older_one_after_a_power_failure() throws IOException {
        corrupt();
        TestSnapshot older = TestSnapshot.of(TestSnapshot.point(8, 1), TestSnapshot.content(2, 30_000), 2);
        replaceWith(older);
        disk.crash(1);
        start();
        assertThat(store.current()).isEqualTo(older.snapshot());
        assertThat(disk.files()).containsOnlyKeys(SnapshotNames.snapshot(FOLDER, 8, 1));
    }

    @Test
    void the_name_of_an_open_corrupt_snapshot_can_be_used_again() throws IOException {
        corrupt();
        replaceWith(TestSnapshot.of(TestSnapshot.point(8, 1), TestSnapshot.content(2, 30_000), 2));
        assertThat(TestSnapshot.take(store, TestSnapshot.point(10, 1), CONTENT)).isTrue();
        reader.close();
        assertThat(TestSnapshot.readCurrent(store)).isEqualTo(CONTENT);
        assertThat(disk.files()).containsOnlyKeys(FILE);
    }

    @Test
    void a_reader_that_outlives_its_store_does_not_prevent_later_starts() throws IOException {
        TestSnapshot.take(store, TestSnapshot.point(20, 1), CONTENT);
        for (int i = 0; i < 2; i++) {
            store.close();
            start();
        }
        assertThat(TestSnapshot.take(store, TestSnapshot.point(30, 1), CONTENT)).isTrue();
        assertThat(TestSnapshot.readAll(reader)).isEqualTo(CONTENT);
        reader.close();
        assertThat(disk.files()).containsOnlyKeys(SnapshotNames.snapshot(FOLDER, 30, 1));
    }
}

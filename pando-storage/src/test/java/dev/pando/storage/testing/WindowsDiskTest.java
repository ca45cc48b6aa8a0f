package dev.pando.storage.testing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pando.storage.Disk;
import dev.pando.storage.JournalBarrier;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/** The rules that a {@link MemoryDisk} follows on {@link Platform#WINDOWS}. */
class WindowsDiskTest {
    private static final Path FOLDER = Path.of("/data");
    private static final Path A = FOLDER.resolve("a");
    private static final Path B = FOLDER.resolve("b");
    private static final Path C = FOLDER.resolve("c");

    private final MemoryDisk disk = newDisk(Platform.WINDOWS);

    WindowsDiskTest() throws IOException {}

    private static MemoryDisk newDisk(Platform platform) throws IOException {
        MemoryDisk disk = new MemoryDisk(new SplittableRandom(0), platform);
        disk.createDirectories(FOLDER);
        return disk;
    }

    @Test
    void an_open_file_can_be_renamed_but_not_replaced() throws IOException {
        Disk.File open = disk.create(A);
        disk.create(B).close();
        assertThatThrownBy(() -> disk.rename(B, A)).isInstanceOf(AccessDeniedException.class);
        disk.rename(A, C);
        assertThatThrownBy(() -> disk.rename(B, C)).isInstanceOf(AccessDeniedException.class);
        open.close();
        disk.rename(B, C);
        assertThat(disk.list(FOLDER)).containsExactly("c");
    }

    @Test
    void a_deleted_file_blocks_its_name_until_its_last_handle_is_closed() throws IOException {
        Disk.File first = disk.create(A);
        Disk.File second = disk.open(A);
        disk.delete(A);
        first.close();
        first.close();
        second.write(ByteBuffer.allocate(3), 0);
        assertThat(disk.list(FOLDER)).containsExactly("a");
        assertThat(disk.exists(A)).isFalse();
        assertThatThrownBy(() -> disk.open(A)).isInstanceOf(AccessDeniedException.class);
        assertThatThrownBy(() -> disk.openBlocks(A)).isInstanceOf(AccessDeniedException.class);
        assertThatThrownBy(() -> disk.create(A)).isInstanceOf(AccessDeniedException.class);
        assertThatThrownBy(() -> disk.delete(A)).isInstanceOf(AccessDeniedException.class);
        assertThatThrownBy(() -> disk.rename(A, B)).isInstanceOf(AccessDeniedException.class);
        assertThatThrownBy(() -> disk.delete(FOLDER)).isInstanceOf(DirectoryNotEmptyException.class);
        second.close();
        assertThat(disk.list(FOLDER)).isEmpty();
    }

    @Test
    void posix_allows_replacing_and_deleting_open_files() throws IOException {
        MemoryDisk posix = newDisk(Platform.POSIX);
        posix.create(A);
        posix.create(B);
        posix.rename(B, A);
        posix.delete(A);
        assertThat(posix.list(FOLDER)).isEmpty();
    }

    @Test
    void a_pending_deletion_completes_at_a_kill_but_not_at_a_power_failure() throws IOException {
        disk.create(A).sync();
        disk.delete(A);
        disk.syncDirectory(FOLDER);
        disk.crash(1);
        disk.open(A);
        disk.delete(A);
        disk.kill();
        assertThat(disk.list(FOLDER)).doesNotContain("a");
    }

    @Test
    void a_lock_excludes_other_handles_and_pins_its_directory() throws IOException {
        Disk.Lock lock = disk.lock(A);
        try (Disk.File other = disk.open(A)) {
            assertThatThrownBy(() -> other.read(ByteBuffer.allocate(1), 0)).hasMessageContaining("locked");
            assertThatThrownBy(() -> other.write(ByteBuffer.allocate(1), 0)).hasMessageContaining("locked");
        }
        assertThatThrownBy(() -> disk.rename(FOLDER, Path.of("/moved"))).isInstanceOf(AccessDeniedException.class);
        lock.close();
        disk.delete(A);
        assertThat(disk.list(FOLDER)).isEmpty();
    }

    @Test
    void names_become_durable_in_order_and_up_to_the_synced_file() throws IOException {
        assertThat(afterCrashes(each -> {
                    each.create(A).close();
                    each.create(B).sync();
                    each.create(C).close();
                    each.delete(A);
                }))
                .containsExactlyInAnyOrder(List.of("a", "b"), List.of("a", "b", "c"), List.of("b", "c"));
    }

    @Test
    void the_barrier_makes_renames_and_deletions_durable_and_may_leave_its_file() throws IOException {
        assertThat(afterCrashes(each -> {
                    each.create(A).close();
                    each.create(B).close();
                    each.rename(A, C);
                    each.delete(B);
                    each.syncDirectory(FOLDER);
                }))
                .containsExactlyInAnyOrder(List.of("c"), List.of("c", JournalBarrier.FILE_NAME));
    }

    @Test
    void a_failed_barrier_is_a_failed_sync_of_its_directory() {
        disk.failSync(1);
        assertThatThrownBy(() -> disk.syncDirectory(FOLDER)).isInstanceOf(IOException.class);
        assertThat(disk.failed()).isEqualTo(FOLDER);
    }

    private interface Changes {
        void applyTo(MemoryDisk disk) throws IOException;
    }

    /** Returns the directory listings that power failures leave after some changes. */
    private static Set<List<String>> afterCrashes(Changes changes) throws IOException {
        Set<List<String>> outcomes = new HashSet<>();
        for (int seed = 0; seed < 100; seed++) {
            MemoryDisk each = newDisk(Platform.WINDOWS);
            changes.applyTo(each);
            each.crash(seed);
            outcomes.add(each.list(FOLDER));
        }
        return outcomes;
    }
}

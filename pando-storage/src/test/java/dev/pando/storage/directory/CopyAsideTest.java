package dev.pando.storage.directory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pando.core.membership.ClusterId;
import dev.pando.core.membership.MemberId;
import dev.pando.storage.Disk;
import dev.pando.storage.FileDisk;
import dev.pando.storage.StorageException;
import dev.pando.storage.offline.OfflineDirectory;
import dev.pando.storage.store.LogOptions;
import dev.pando.storage.testing.ForwardingDisk;
import dev.pando.storage.testing.MemoryDisk;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Where the copy before a recovery or repair goes, and what it contains. */
final class CopyAsideTest {
    private static final Path VOLUME = Path.of("/volume");
    private static final String SUFFIX = ".before-recovery";

    private static DataDirectory withMember(Disk disk, Path path) throws IOException {
        DataDirectory directory =
                DataDirectory.open(disk, path, LogOptions.defaults().withSegmentBytes(8 << 10));
        Identity founder =
                new Identity(new MemberId(1, 2), new ClusterId(3, 4), Identity.State.FOUNDING, "a:1", Admission.NONE);
        directory.save(founder);
        directory.openGroup(0).close();
        directory.save(founder.withState(Identity.State.ESTABLISHED));
        return directory;
    }

    /** A disk on which the directory is a mount point with an unreadable {@code lost+found}. */
    private static Disk mounted(MemoryDisk disk) throws IOException {
        disk.createDirectories(VOLUME.resolve("lost+found"));
        return new ForwardingDisk(disk) {
            @Override
            public boolean canCreateSibling(Path directory) {
                return false;
            }

            @Override
            public List<String> list(Path directory) throws IOException {
                if (directory.endsWith("lost+found")) {
                    throw new AccessDeniedException(directory.toString());
                }
                return super.list(directory);
            }
        };
    }

    private static String problem(Disk disk, Path path) throws IOException {
        try (OfflineDirectory directory = OfflineDirectory.open(disk, path)) {
            return directory.verify().problem();
        }
    }

    @Test
    void onAMountPointCopiesAreMadeInsideAndDoNotNest() throws IOException {
        Disk disk = mounted(new MemoryDisk());
        Path second = VOLUME.resolve("before-recovery.2");
        try (DataDirectory directory = withMember(disk, VOLUME)) {
            assertThat(directory.copyAside(SUFFIX)).isEqualTo(VOLUME.resolve("before-recovery"));
            assertThat(directory.copyAside(SUFFIX)).isEqualTo(second);
        }

        assertThat(disk.list(second)).containsExactly("groups", "identity");
        assertThat(problem(disk, second)).isNull();
        assertThat(problem(disk, VOLUME)).isNull();
    }

    @Test
    void aCrashAtAnyStepLeavesTheDataIntactAndNoUsablePartialCopy() throws IOException {
        Path copy = VOLUME.resolve("before-recovery");
        for (int step = 1; ; step++) {
            MemoryDisk memory = new MemoryDisk();
            Disk disk = mounted(memory);
            DataDirectory directory = withMember(disk, VOLUME);
            memory.dieAtOperation(step);
            try {
                directory.copyAside(SUFFIX);
                assertThat(step).isGreaterThan(10);
                return;
            } catch (StorageException e) {
                memory.crash(step);
            }

            assertThat(problem(disk, VOLUME)).isNull();
            if (DataDirectory.holdsMember(disk, copy)) {
                for (Path file : memory.files().keySet()) {
                    if (file.startsWith(VOLUME.resolve("groups"))
                            && !file.toString().endsWith(".new")) {
                        assertThat(memory.bytes(copy.resolve(VOLUME.relativize(file))))
                                .isEqualTo(memory.bytes(file));
                    }
                }
            }
            try (DataDirectory again = DataDirectory.openExisting(disk, VOLUME, LogOptions.defaults())) {
                assertThat(problem(disk, again.copyAside(SUFFIX))).isNull();
            }
        }
    }

    @Test
    void aCopyThatDoesNotFitIsDeleted() throws IOException {
        MemoryDisk memory = new MemoryDisk();
        try (DataDirectory directory = withMember(mounted(memory), VOLUME)) {
            Set<Path> before = memory.files().keySet();
            memory.setCapacity(memory.used() + memory.used() / 2);

            assertThatThrownBy(() -> directory.copyAside(SUFFIX)).hasMessageContaining("could not be copied");

            assertThat(memory.files().keySet()).isEqualTo(before);
        }
    }

    @Test
    void aDirectoryNamedByADotIsCopiedBesideItself(@TempDir Path root) throws IOException {
        Path data = Files.createDirectories(root.resolve("data/lost+found")).getParent();
        try (DataDirectory directory = withMember(new FileDisk(), data.resolve("."))) {
            assertThat(directory.copyAside(SUFFIX)).isEqualTo(root.resolve("data" + SUFFIX));
        }
        assertThat(new FileDisk().list(root.resolve("data" + SUFFIX))).containsExactly("groups", "identity");
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void aRealMountPointHasNoSiblings() {
        assertThat(new FileDisk().canCreateSibling(Path.of("/proc"))).isFalse();
        assertThat(new FileDisk().canCreateSibling(Path.of("/"))).isFalse();
    }
}

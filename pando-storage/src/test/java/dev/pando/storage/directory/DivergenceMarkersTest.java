package dev.pando.storage.directory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pando.core.membership.ClusterId;
import dev.pando.core.membership.MemberId;
import dev.pando.storage.Disk;
import dev.pando.storage.DiskFullException;
import dev.pando.storage.FileDisk;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/**
 * A member must record that a state machine has diverged even if its disk is full. Each test takes away one more way to
 * do so: a new marker file, a marker that is a hard link, and a longer identity file.
 */
final class DivergenceMarkersTest {
    /** A state machine's id may be negative, which a marker's name must preserve. */
    private static final int MACHINE = -7;

    private static final long DIVERGED_INDEX = 100;

    private final Disk disk = new FileDisk();

    @Test
    @DisabledOnOs(OS.WINDOWS) // Pando creates no hard links there
    void markerIsALinkIfNoFileCanBeCreated(@TempDir Path directory) throws IOException {
        Identity saved = identityOf(new MemberId(1, 2));
        Identity diverged = saved.withWrongSnapshot(MACHINE, DIVERGED_INDEX);
        Identity otherMember = identityOf(new MemberId(3, 4));
        Files.write(directory.resolve("identity"), IdentityFile.encode(saved));

        DivergenceMarkers.write(withoutInodes(), directory, saved, diverged);
        assertThat(DataDirectory.identityIn(disk, directory)).contains(diverged);
        assertThat(DivergenceMarkers.addTo(otherMember, disk.list(directory))).isEqualTo(otherMember);

        DivergenceMarkers.clear(disk, directory);
        assertThat(DataDirectory.identityIn(disk, directory)).contains(saved);
    }

    @Test
    void identityIsOverwrittenIfNoMarkerCanBeCreated(@TempDir Path directory) throws IOException {
        Identity saved = identityOf(new MemberId(1, 2));
        Identity diverged = saved.withWrongSnapshot(MACHINE, DIVERGED_INDEX);
        Files.write(directory.resolve("identity"), IdentityFile.encode(saved));

        boolean isSaved = FullDiskIdentity.save(
                withoutNames(Disk.BLOCK_BYTES), directory, saved, diverged, /* hasCustomLog= */ false);

        assertThat(isSaved).isTrue();
        assertThat(DataDirectory.identityIn(disk, directory)).contains(diverged);
    }

    @Test
    void identityThatCannotGrowPreventsAStartUntilARetrySucceeds(@TempDir Path directory) throws IOException {
        Identity saved = identityOf(new MemberId(1, 2));
        Identity diverged = saved.withWrongSnapshot(MACHINE, DIVERGED_INDEX);
        Path file = Files.write(directory.resolve("identity"), IdentityFile.encode(saved));
        Disk full = withoutNames(Files.size(file));

        boolean isSaved = FullDiskIdentity.save(full, directory, saved, diverged, /* hasCustomLog= */ false);
        assertThat(isSaved).isFalse();
        assertThatThrownBy(() -> DataDirectory.identityIn(disk, directory)).hasMessageContaining("has diverged");

        FullDiskIdentity.save(withoutInodes(), directory, saved, diverged, /* hasCustomLog= */ false);
        assertThat(DataDirectory.identityIn(disk, directory)).contains(diverged);
    }

    /** Returns a disk that can create neither files nor links, and whose files cannot grow beyond a size. */
    private Disk withoutNames(long maxFileBytes) {
        return (Disk) Proxy.newProxyInstance(
                Disk.class.getClassLoader(),
                new Class<?>[] {Disk.class},
                (proxy, method, arguments) -> switch (method.getName()) {
                    case "create" -> throw new DiskFullException("The directory cannot grow.");
                    case "link" -> false;
                    case "open" -> limited(disk.open((Path) arguments[0]), maxFileBytes);
                    default -> method.invoke(disk, arguments);
                });
    }

    private static Disk.File limited(Disk.File file, long maxBytes) {
        return (Disk.File) Proxy.newProxyInstance(
                Disk.class.getClassLoader(), new Class<?>[] {Disk.File.class}, (proxy, method, arguments) -> {
                    Object result = method.invoke(file, arguments);
                    if (method.getName().equals("write") && file.size() > maxBytes) {
                        file.truncate(maxBytes);
                        throw new DiskFullException("The file cannot grow.");
                    }
                    return result;
                });
    }

    private static Identity identityOf(MemberId member) {
        Admission admission = new Admission(List.of("a:1"), false, null);
        return new Identity(member, ClusterId.UNKNOWN, Identity.State.ESTABLISHED, "host:1", admission);
    }

    /** Returns a disk that can create links, but no files. */
    private Disk withoutInodes() {
        return (Disk) Proxy.newProxyInstance(
                Disk.class.getClassLoader(), new Class<?>[] {Disk.class}, (proxy, method, arguments) -> {
                    if (method.getName().equals("create")) {
                        throw new DiskFullException("No inode is left.");
                    }
                    return method.invoke(disk, arguments);
                });
    }
}

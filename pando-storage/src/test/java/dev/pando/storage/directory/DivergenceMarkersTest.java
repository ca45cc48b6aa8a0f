package dev.pando.storage.directory;

import static org.assertj.core.api.Assertions.assertThat;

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
import org.junit.jupiter.api.io.TempDir;

final class DivergenceMarkersTest {
    private final Disk disk = new FileDisk();

    @Test
    void markerIsALinkIfNoFileCanBeCreated(@TempDir Path directory) throws IOException {
        Identity saved = identityOf(new MemberId(1, 2));
        Identity diverged = saved.withWrongSnapshot(-7, 100);
        Identity successor = identityOf(new MemberId(3, 4));
        Files.write(directory.resolve("identity"), IdentityFile.encode(saved));

        DivergenceMarkers.write(withoutInodes(), directory, saved, diverged);
        assertThat(DataDirectory.identityIn(disk, directory)).contains(diverged);
        assertThat(DivergenceMarkers.addTo(successor, disk.list(directory))).isEqualTo(successor);

        DivergenceMarkers.clear(disk, directory);
        assertThat(DataDirectory.identityIn(disk, directory)).contains(saved);
    }

    private static Identity identityOf(MemberId member) {
        Admission admission = new Admission(List.of("a:1"), false, null);
        return new Identity(member, ClusterId.UNKNOWN, Identity.State.ESTABLISHED, "host:1", admission);
    }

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

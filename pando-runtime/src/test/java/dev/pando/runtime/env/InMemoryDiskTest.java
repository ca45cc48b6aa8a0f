package dev.pando.runtime.env;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.core.membership.MemberId;
import dev.pando.storage.Disk;
import dev.pando.storage.host.HostDirectory;
import dev.pando.storage.host.ReplicaRecord;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

class InMemoryDiskTest {
    private final Disk disk = new InMemoryDisk();

    @Test
    void directoryHoldsOnlyTheFilesUnderIt() throws IOException {
        for (String name : List.of("a", "b-1/x", "b.x", "b/c/d", "b/e", "b0/y", "c")) {
            disk.create(Path.of("data", name)).close();
        }
        assertThat(disk.list(Path.of("data"))).containsExactly("a", "b", "b-1", "b.x", "b0", "c");
        assertThat(disk.list(Path.of("data/b"))).containsExactly("c", "e");
        assertThat(disk.exists(Path.of("data/b/c"))).isTrue();
        assertThat(disk.exists(Path.of("data/b-"))).isFalse();
    }

    @Test
    void hostKeepsAndDeletesReplicas() throws IOException {
        Path path = Path.of("host");
        ReplicaRecord kept;
        try (HostDirectory host = HostDirectory.open(disk, path, () -> new MemberId(1, 2))) {
            host.checkInPlace();
            kept = host.create("a").withState(ReplicaRecord.State.REMOVED);
            ReplicaRecord forgotten = host.create("b");
            for (ReplicaRecord record : List.of(kept, forgotten)) {
                host.replicaDisk()
                        .create(host.pathOf(record).resolve("groups/0/vote"))
                        .close();
            }
            host.save(kept);
            host.deleteFiles(kept, host.replicaDisk());
            host.forget(forgotten, host.replicaDisk());
            host.checkInPlace();
        }
        try (HostDirectory host = HostDirectory.open(disk, path, () -> new MemberId(3, 4))) {
            assertThat(host.id()).isEqualTo(new MemberId(1, 2));
            assertThat(host.records()).containsExactly(kept);
            assertThat(disk.list(path)).containsExactly("catalog", "host-identity");
        }
    }
}

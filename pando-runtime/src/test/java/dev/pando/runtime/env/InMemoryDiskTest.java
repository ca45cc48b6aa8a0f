package dev.pando.runtime.env;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import dev.pando.core.membership.MemberId;
import dev.pando.storage.Disk;
import dev.pando.storage.host.HostDirectory;
import dev.pando.storage.host.ReplicaRecord;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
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

    /** An ephemeral host has several small files for each of its groups. */
    @Test
    void smallFilesTakeLittleMemory() throws IOException {
        InMemoryDisk memory = new InMemoryDisk();
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        long before = threads.getCurrentThreadAllocatedBytes();

        for (int i = 0; i < 1_000; i++) {
            memory.create(Path.of("/file-" + i)).write(ByteBuffer.wrap(new byte[] {1}), 0);
        }

        assertThat(threads.getCurrentThreadAllocatedBytes() - before).isLessThan(1_000 * 8_000);
    }

    @Test
    void fileReadsAsAnArrayAfterRandomWritesAndTruncations() throws IOException {
        Random random = new Random(1);
        Disk.File file = disk.create(Path.of("file"));
        byte[] expected = {};
        for (int step = 0; step < 1_000; step++) {
            int position = random.nextInt(200_000);
            byte[] written = new byte[1 + random.nextInt(random.nextBoolean() ? 100 : 80_000)];
            if (random.nextBoolean()) {
                random.nextBytes(written);
            }
            file.write(ByteBuffer.wrap(written), position);
            expected = Arrays.copyOf(expected, Math.max(expected.length, position + written.length));
            System.arraycopy(written, 0, expected, position, written.length);
            if (random.nextInt(3) == 0) {
                expected = Arrays.copyOf(expected, random.nextInt(expected.length));
                file.truncate(expected.length);
            }

            int from = random.nextInt(expected.length + 1);
            ByteBuffer read = ByteBuffer.allocate(expected.length);
            file.read(read, from);
            assertThat(read.flip()).isEqualTo(ByteBuffer.wrap(expected, from, expected.length - from));
        }
    }
}

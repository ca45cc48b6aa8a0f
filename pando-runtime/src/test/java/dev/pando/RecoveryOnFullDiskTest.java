package dev.pando;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pando.storage.Disk;
import dev.pando.storage.DiskFullException;
import dev.pando.storage.FileDisk;
import dev.pando.storage.offline.OfflineDirectory;
import dev.pando.storage.testing.ForwardingDisk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Recovers a member on a real file system, of which it may use only a little more than its data takes. */
@Tag("real-clock")
@Tag("slow")
@DisabledOnOs(value = OS.WINDOWS, disabledReason = "Files have no keys there.")
final class RecoveryOnFullDiskTest {
    private static final int ENTRIES = 60;
    private static final int ENTRY_BYTES = 50_000;
    private static final int FREE_BYTES = 1 << 20;

    @TempDir
    Path volume;

    private Path data;
    private RaftOptions options;

    @BeforeEach
    void fillVolume() {
        data = volume.resolve("data");
        options = TestOptions.realClock().segmentBytes(256 << 10).dataDir(data);
        try (Member member = options.start(":0")) {
            append(member);
        }
    }

    private static void append(Member member) {
        for (int i = 0; i < ENTRIES; i++) {
            member.log().append(new byte[ENTRY_BYTES]);
        }
    }

    private Disk nearlyFullDisk(boolean hasLinks) throws IOException {
        long capacity = usedBytes() + FREE_BYTES;
        return new ForwardingDisk(new FileDisk()) {
            @Override
            public long usableBytes(Path directory) throws IOException {
                return Math.max(0, capacity - usedBytes());
            }

            @Override
            public boolean link(Path existing, Path link) throws IOException {
                return hasLinks && new FileDisk().link(existing, link);
            }

            @Override
            public File create(Path path) throws IOException {
                if (usableBytes(volume) == 0) {
                    throw new DiskFullException("No space left on device");
                }
                return super.create(path);
            }
        };
    }

    /** Counts a file once, however many links it has. */
    private long usedBytes() throws IOException {
        Map<Object, Long> sizes = new HashMap<>();
        try (Stream<Path> files = Files.walk(volume)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                sizes.put(new FileDisk().fileKey(file), Files.size(file));
            }
        }
        return sizes.values().stream().mapToLong(Long::longValue).sum();
    }

    private static Map<Path, ByteBuffer> contents(Path directory) throws IOException {
        Map<Path, ByteBuffer> contents = new HashMap<>();
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                contents.put(file, ByteBuffer.wrap(Files.readAllBytes(file)));
            }
        }
        return contents;
    }

    @Test
    void aLinkedCopyAndItsOriginalDoNotChangeEachOther() throws IOException {
        Path aside;
        try (Recovery recovery = options.disk(nearlyFullDisk(true)).recovery()) {
            aside = recovery.run().aside();
        }

        Map<Path, ByteBuffer> copied = contents(aside);
        try (Member recovered = options.resume(":0")) {
            append(recovered);
        }
        assertThat(contents(aside)).isEqualTo(copied);

        Map<Path, ByteBuffer> original = contents(data);
        try (Member old = options.dataDir(aside).resume(":0")) {
            append(old);
        }
        assertThat(contents(data)).isEqualTo(original);
        try (OfflineDirectory copy = OfflineDirectory.open(new FileDisk(), aside)) {
            assertThat(copy.verify().problem()).isNull();
        }
    }

    @Test
    void aDiskWithoutLinksKeepsNoPartialCopyAndRecoversWithoutOne() throws IOException {
        try (Recovery recovery = options.disk(nearlyFullDisk(false)).recovery()) {
            assertThatThrownBy(recovery::run)
                    .isInstanceOf(StorageFailedException.class)
                    .hasMessageContainingAll("--no-copy", "skipCopy()");
            assertThat(volume.toFile().list()).containsExactly("data");

            recovery.skipCopy();

            assertThat(recovery.run().aside()).doesNotExist();
        }
        try (Member recovered = options.resume(":0")) {
            assertThat(recovered.log().append(new byte[1]).index()).isGreaterThan(ENTRIES);
        }
    }

    @Test
    void aCopyOnASpaciousDiskSharesNoFile() throws IOException {
        long before = usedBytes();

        try (Recovery recovery = options.recovery()) {
            recovery.run();
        }

        assertThat(usedBytes() - before).isGreaterThan(ENTRIES * ENTRY_BYTES);
    }
}

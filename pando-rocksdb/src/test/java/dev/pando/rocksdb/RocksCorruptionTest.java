package dev.pando.rocksdb;

import static dev.pando.rocksdb.Scripted.all;
import static dev.pando.rocksdb.Scripted.putKeys;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.pando.CorruptStoreException;
import dev.pando.testsupport.RealClock;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Whichever operation finds a corrupt file must report it to Pando, so that the member can repair its store. */
@Tag("slow")
@Tag("real-clock")
final class RocksCorruptionTest {
    private static final int KEYS = 2000;

    @TempDir
    Path dir;

    /** The context of the state machine that was opened last. */
    private Scripted.Context context;

    /** Opens a state machine that flushes each batch, and keeps its values in blob files. */
    private Scripted open(String name) {
        context = new Scripted.Context(dir.resolve(name));
        return new Scripted(
                context, (family, options) -> options.setEnableBlobFiles(true).setWriteBufferSize(1));
    }

    /**
     * Creates a checkpoint in the directory {@code copy}. Its files have second hard links in {@code first}, so that
     * {@link CheckpointVerifier} regards them as part of a snapshot.
     */
    private void createCopy() throws Exception {
        try (Scripted machine = open("first")) {
            machine.run(batch -> putKeys(batch, 0, KEYS));
            machine.checkpointTo(dir.resolve("copy"));
        }
    }

    /**
     * Corrupts the newest file in the directory {@code copy} whose name contains a text.
     *
     * @param fault "delete", "truncate", or "flip" to change one bit
     */
    private void corrupt(String namePart, String fault) throws IOException {
        Path copy = dir.resolve("copy");
        Path file = copy.resolve(ExistingFiles.list(copy).stream()
                .filter(name -> name.contains(namePart))
                .max(Comparator.naturalOrder())
                .orElseThrow());
        byte[] data = Files.readAllBytes(file);
        switch (fault) {
            case "delete" -> Files.delete(file);
            case "truncate" -> Files.write(file, Arrays.copyOf(data, data.length / 2));
            default -> {
                data[data.length / 3] ^= 1;
                Files.write(file, data);
            }
        }
    }

    private void assertReported(Throwable thrown) {
        assertThat(thrown).isInstanceOf(CorruptStoreException.class);
        assertThat(context.corruption()).isCompleted();
    }

    /** A snapshot <i>adopts</i> a checkpoint's files by keeping them. Until then, each checkpoint must verify them. */
    @ParameterizedTest
    @CsvSource({
        ".sst,flip", ".sst,truncate", ".sst,delete",
        ".blob,flip", ".blob,truncate", ".blob,delete",
        "MANIFEST,flip", "MANIFEST,truncate", "MANIFEST,delete"
    })
    void checkpointVerifiesFilesThatNoSnapshotHasAdoptedEvenIfTheyAreCached(String namePart, String fault)
            throws Exception {
        try (Scripted machine = open("copy")) {
            machine.run(batch -> putKeys(batch, 0, KEYS));
            // Verifies the files once, and discards the checkpoint as a failed snapshot would.
            for (Path file : machine.checkpointTo(dir.resolve("failed"))) {
                Files.delete(file);
            }
            assertThat(machine.contents()).hasSize(KEYS);
            corrupt(namePart, fault);
            assertReported(catchThrowable(() -> machine.checkpointTo(dir.resolve("next"))));
        }
    }

    /**
     * A store that opens from a checkpoint inherits its files. The {@link CheckpointVerifier#MARKER} file records that
     * they were verified. The next checkpoint skips those that a snapshot shares, because Pando's checksums cover them.
     */
    @Test
    void inheritedFilesAreVerifiedOnlyWithoutTheMarker() throws Exception {
        createCopy();
        corrupt(".sst", "flip");
        try (Scripted machine = open("copy")) {
            machine.checkpointTo(dir.resolve("trusting"));
        }
        corrupt(CheckpointVerifier.MARKER, "delete");
        try (Scripted machine = open("copy")) {
            assertReported(catchThrowable(() -> machine.checkpointTo(dir.resolve("verifying"))));
        }
    }

    @Test
    void manifestOfManyBlocksIsIntact() throws Exception {
        try (Scripted machine = open("live")) {
            // The manifest holds the first and last key of each table, and such a key is longer than a block.
            IntStream.range(0, 3).forEach(i -> machine.put(i + "k".repeat(50_000), ""));
            assertThat(machine.checkpointTo(dir.resolve("copy"))).isNotEmpty();
        }
    }

    @ParameterizedTest
    @CsvSource({
        ".sst,flip",
        ".sst,truncate",
        ".sst,delete",
        ".blob,flip",
        ".blob,truncate",
        ".blob,delete",
        "MANIFEST,flip",
        "MANIFEST,delete",
        "CURRENT,flip",
        "CURRENT,delete"
    })
    void openingOrMultiGetReportsCorruption(String namePart, String fault) throws Exception {
        createCopy();
        corrupt(namePart, fault);
        List<byte[]> keys = IntStream.range(0, KEYS).mapToObj(Scripted::key).toList();
        assertReported(catchThrowable(() -> {
            try (Scripted machine = open("copy")) {
                machine.read(reader -> reader.multiGet(keys));
            }
        }));
    }

    @Test
    void queryCannotHideCorruption() throws Exception {
        createCopy();
        corrupt(".sst", "flip");
        try (Scripted machine = open("copy")) {
            assertReported((Throwable) machine.read(reader -> catchThrowable(() -> all(reader))));
        }
    }

    @Test
    void compactionReportsCorruptionWithoutAFurtherCall() throws Exception {
        createCopy();
        corrupt(".sst", "flip");
        context = new Scripted.Context(dir.resolve("copy"));
        try (Scripted machine = new Scripted(
                context, (family, options) -> options.setWriteBufferSize(1).setLevel0FileNumCompactionTrigger(2))) {
            // A second table that overlaps the corrupt one starts a compaction of both.
            machine.run(batch -> putKeys(batch, 5, 6));
            machine.endBatch();
            assertThat(context.corruption().get(RealClock.TIMEOUT_MS, TimeUnit.MILLISECONDS))
                    .hasMessageContaining(".sst");
        }
    }
}

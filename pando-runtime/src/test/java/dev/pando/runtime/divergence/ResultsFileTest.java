package dev.pando.runtime.divergence;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.Codec;
import dev.pando.storage.FileDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ResultsFileTest {
    private static final String CLUSTER = "one";
    private static final int LAST_INDEX = 3;

    private Path path;
    private ResultsFile file;

    @BeforeEach
    void recordThreeCommands(@TempDir Path dir) throws IOException {
        path = dir.resolve("results");
        file = new ResultsFile(new FileDisk(), path);
        Instance<Long> instance = Instance.of(Codec.longs()).apply(1, 2, index -> index);
        ChecksumReport report = instance.checksums.reportAfter(0);
        file.replace(CLUSTER, new RecordedResults(7, /* checkedIndex= */ 1, List.of(Checkpoint.ORIGIN), report));
        instance.apply(LAST_INDEX, LAST_INDEX, index -> index);
        file.append(8, instance.checksums.history().last());
        file.close();
    }

    private static Mismatch replay(RecordedResults recorded, long changedIndex) {
        Instance<Long> replay =
                Instance.of(Codec.longs()).apply(1, LAST_INDEX, index -> index == changedIndex ? 0 : index);
        return Objects.requireNonNull(recorded.compareFrom(0)).compare(replay.checksums);
    }

    private void assertGivesOnlyTrueRows(byte[] corrupt) throws IOException {
        Files.write(path, corrupt);
        RecordedResults recorded = file.read(CLUSTER);
        if (recorded != null) {
            assertThat(recorded.lastIndex()).isLessThan(LAST_INDEX);
            assertThat(replay(recorded, /* changedIndex= */ 0)).isNull();
        }
    }

    @Test
    void replacedAndAppendedRowsAreRead() throws IOException {
        RecordedResults recorded = file.read(CLUSTER);

        assertThat(recorded.term()).isEqualTo(8);
        assertThat(recorded.checkedIndex()).isEqualTo(1);
        assertThat(replay(recorded, /* changedIndex= */ 0)).isNull();
        assertThat(replay(recorded, 1).describe()).isEqualTo("the result of entry 1");
        assertThat(replay(recorded, LAST_INDEX).describe()).isEqualTo("the result of entry 3");
    }

    @Test
    void recordIsIgnoredAfterARecoveryOrFromAnotherSnapshot() throws IOException {
        assertThat(file.read("another cluster")).isNull();
        assertThat(file.read(CLUSTER).compareFrom(1)).isNull();
    }

    @Test
    void truncatedOrCorruptFileGivesOnlyTrueRows() throws IOException {
        byte[] intact = Files.readAllBytes(path);

        for (int offset = 0; offset < intact.length; offset++) {
            assertGivesOnlyTrueRows(Arrays.copyOf(intact, offset));
            byte[] flipped = intact.clone();
            flipped[offset] ^= 1;
            assertGivesOnlyTrueRows(flipped);
        }
    }
}

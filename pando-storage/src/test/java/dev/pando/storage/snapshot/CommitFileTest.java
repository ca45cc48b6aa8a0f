package dev.pando.storage.snapshot;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.core.StoredLog;
import dev.pando.core.TermRun;
import dev.pando.core.membership.ClusterId;
import dev.pando.storage.FileDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class CommitFileTest {
    private static final ClusterId CLUSTER = new ClusterId(1, 2);

    /** Entries 1 to 5 have term 1, and entries 6 to 10 have term 3. */
    private static final StoredLog LOG =
            new StoredLog(List.of(new TermRun(1, 1), new TermRun(6, 3)), 10, 0, List.of(), 4);

    @TempDir
    Path folder;

    private CommitFile file(ClusterId cluster) {
        return new CommitFile(new FileDisk(), folder, cluster);
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource({
        "the last entry, 10, 3, 10",
        "the last entry of a term, 5, 1, 5",
        "the first entry of a term, 6, 3, 6",
        "an entry that the log already knows to be committed, 2, 1, 4",
        "an entry that was truncated, 11, 3, 4",
        "an entry that was replaced, 8, 2, 4"
    })
    void recordCountsOnlyIfTheLogHasItsEntry(String entry, long index, long term, long expected) throws IOException {
        file(CLUSTER).write(1_000_000, 1_000); // a longer record, which the next one must replace completely
        file(CLUSTER).write(index, term);

        assertThat(file(CLUSTER).applyTo(LOG)).isEqualTo(new StoredLog(LOG.runs(), 10, 0, List.of(), expected));
    }

    @Test
    void recordFromBeforeARecoveryIsIgnored() throws IOException {
        file(CLUSTER).write(10, 3);

        assertThat(file(new ClusterId(3, 4)).applyTo(LOG)).isEqualTo(LOG);
    }

    @Test
    void missingOrTornFileIsIgnored() throws IOException {
        assertThat(file(CLUSTER).applyTo(LOG)).isEqualTo(LOG);

        file(CLUSTER).write(10, 3);
        byte[] whole = Files.readAllBytes(folder.resolve("committed"));
        for (int length = 0; length < whole.length; length++) {
            Files.write(folder.resolve("committed"), Arrays.copyOf(whole, length));
            assertThat(file(CLUSTER).applyTo(LOG)).isEqualTo(LOG);
        }
    }
}

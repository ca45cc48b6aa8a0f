package dev.pando.runtime.bootstrap;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.backup.InitialData.Content;
import dev.pando.core.membership.ClusterId;
import dev.pando.core.membership.Descent;
import dev.pando.internal.descent.ClusterOrigins;
import dev.pando.internal.descent.RestoredIds;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/**
 * A cluster <i>contradicts</i> an {@link InitialFile} if its id shows that it started from something else. That part of
 * the id is its <i>record</i>: see {@link ClusterOrigins}. The id {@code RANDOM} has no record.
 */
final class InitialFileTest {
    private static final ClusterId RANDOM = new ClusterId(0x1122334455667788L, 9);
    private static final ClusterId SOURCE = new ClusterId(1, 2);
    private static final long INDEX = 500;
    private static final ClusterId EMPTY = ClusterOrigins.bootstrapped(RANDOM, List.of("a:1", "b:1"));
    private static final ClusterId FROM_SOURCE = ClusterOrigins.restored(RANDOM, SOURCE, INDEX);
    private static final ClusterId FROM_OTHER = ClusterOrigins.restored(RANDOM, new ClusterId(3, 4), INDEX);

    private final InitialFile file = backupOf(SOURCE);
    private final InitialFile missing = new InitialFile(Path.of("file"), /* content= */ null, /* isUsed= */ false);

    private static InitialFile backupOf(ClusterId cluster) {
        return new InitialFile(Path.of("file"), new Content(cluster, INDEX, "fingerprint"), /* isUsed= */ false);
    }

    private static Descent recoveredFrom(ClusterId predecessor) {
        return new Descent(List.of(predecessor), Map.of(), List.of());
    }

    @Test
    void theRecordsArePartOfTheStorageFormat() {
        assertThat(EMPTY).hasToString("11223344556677884285f30aeb11670e");
        assertThat(FROM_SOURCE).hasToString("1122334f6fb351a9c166932ff06ac1f1");
    }

    @Test
    void aClusterThatStartedFromSomethingElseContradictsTheFile() {
        assertThat(file.contradiction(FROM_SOURCE, Descent.NONE)).isNull();
        assertThat(file.contradiction(EMPTY, Descent.NONE)).contains("started empty");
        assertThat(file.contradiction(FROM_OTHER, Descent.NONE)).contains("started from other data");
    }

    @Test
    void aClusterFromAnotherBackupOfTheSameSourceContradictsTheFile() {
        ClusterId fromEarlierBackup = ClusterOrigins.restored(RANDOM, SOURCE, INDEX - 1);

        assertThat(file.contradiction(fromEarlierBackup, Descent.NONE)).contains("started from other data");
    }

    @Test
    void aMissingFileContradictsOnlyAClusterThatStartedEmpty() {
        assertThat(missing.contradiction(FROM_OTHER, Descent.NONE)).isNull();
        assertThat(missing.contradiction(EMPTY, Descent.NONE)).contains("started empty");
    }

    @Test
    void aClusterWithoutARecordMayHaveStartedFromTheFile() {
        assertThat(file.contradiction(RANDOM, Descent.NONE)).isNull();
        assertThat(file.contradiction(RestoredIds.of(RANDOM, new ClusterId(3, 4)), Descent.NONE))
                .isNull();
    }

    @Test
    void aClusterOfAnyReleaseContradictsItsOwnBackup() {
        assertThat(backupOf(RANDOM).contradiction(RANDOM, Descent.NONE)).contains("was taken");
        assertThat(file.contradiction(RANDOM, recoveredFrom(SOURCE))).contains("was taken");
    }

    @Test
    void aRecoveredClusterKeepsTheRecordOfItsPredecessor() {
        assertThat(file.contradiction(RANDOM, recoveredFrom(FROM_SOURCE))).isNull();
        assertThat(file.contradiction(RANDOM, recoveredFrom(EMPTY))).contains("started empty");
    }
}

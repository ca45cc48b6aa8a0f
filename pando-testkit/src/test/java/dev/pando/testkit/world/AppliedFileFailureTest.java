package dev.pando.testkit.world;

import static dev.pando.testkit.world.JournalMachine.A;
import static dev.pando.testkit.world.JournalMachine.status;
import static dev.pando.testkit.world.JournalMachine.submit;
import static dev.pando.testkit.world.SimulatedCluster.member;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.StorageFailedException;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Disk failures while a member records a halt, or its end. */
final class AppliedFileFailureTest extends BuildsScenario {

    @Test
    void failedFsyncStopsTheMember() {
        CompletableFuture<?> closed = member(third).closed();
        cluster.runFor(1_000);
        third.stallLogFor(5_000_000_000L); // so that the next fsync is not the log's
        third.disk().failSync(1);

        CompletableFuture<?> unused = submit(first, A, "!");

        assertThat(cluster.failureOf(closed)).isInstanceOf(StorageFailedException.class);
    }

    @Test
    void skipEndsAHaltThatAFullDiskCouldNotRecord() {
        third.disk().setCapacity(third.disk().used());
        poison();

        cluster.await(member(first).skipAsync(status(first).haltedIndex()));
        cluster.await(submit(first, A, "x"));
        cluster.runFor(1_000);

        assertThat(status(third).haltedIndex()).isZero();
    }
}

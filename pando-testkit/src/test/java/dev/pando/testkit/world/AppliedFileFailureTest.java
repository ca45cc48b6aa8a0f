package dev.pando.testkit.world;

import static dev.pando.testkit.world.JournalMachine.A;
import static dev.pando.testkit.world.JournalMachine.read;
import static dev.pando.testkit.world.JournalMachine.status;
import static dev.pando.testkit.world.JournalMachine.submit;
import static dev.pando.testkit.world.SimulatedCluster.member;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.StorageFailedException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * A state machine halts when it throws: it applies no further command, although its member still replicates the log.
 * The member records the halt, and later its end, in a file beside the log. These tests make the disk fail at those
 * writes.
 */
@Tag("extended")
final class AppliedFileFailureTest extends BuildsScenario {

    @Test
    void failedFsyncStopsTheMember() {
        CompletableFuture<?> closed = member(third).closed();
        cluster.runFor(1_000);
        third.stallLogFor(Duration.ofSeconds(5).toNanos()); // so that the next fsync is not the log's
        third.disk().failSync(1);

        CompletableFuture<?> unused = submit(first, A, Build.POISON);

        assertThat(cluster.failureOf(closed)).isInstanceOf(StorageFailedException.class);
    }

    @Test
    void skipEndsAHaltThatAFullDiskCouldNotRecord() {
        third.disk().setCapacity(third.disk().used());
        haltWithPoison();

        cluster.await(member(first).skipAsync(status(first).haltedIndex()));
        cluster.await(submit(first, A, "x"));
        cluster.runFor(1_000);

        assertThat(status(third).haltedIndex()).isZero();
    }

    @Test
    void stateMachinePassesItsCeilingOnAFullDisk() {
        long index = haltWithPoison();
        assertThat(appliedFileOfThird()).contains("ceiling");
        third.disk().setCapacity(third.disk().used());
        for (int restarts = 0; restarts < 3; restarts++) { // each adds a line, so the new content cannot be written
            cluster.restart(second, Build.USUAL);
            cluster.runFor(3_000);
        }

        cluster.await(member(first).forceSkipAsync(index));
        cluster.await(submit(first, A, "x"));
        cluster.runFor(1_000);

        assertThat(status(third).haltedIndex()).isZero();
        assertThat(cluster.await(read(third, A))).isEqualTo("1");
        third.crash();
        assertThat(appliedFileOfThird()).doesNotContain("ceiling");
    }

    /** Returns an empty text if the file is missing. */
    private String appliedFileOfThird() {
        return third.disk().files().entrySet().stream()
                .filter(file -> file.getKey().endsWith("applied"))
                .map(file -> new String(file.getValue(), US_ASCII))
                .collect(joining());
    }
}

package dev.pando.host.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.runtime.ManualLoop;
import dev.pando.runtime.env.LoopKind;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * A busy host delays the recovery of its next replica. The pacer measures the load by how long its own task waits in
 * the Raft pool. In the rows below, a wait of 10 ms adds a delay of 80 ms, and a long wait adds only 500 ms.
 */
final class RecoveryPacerTest {
    private static final long NANOS_PER_MS = 1_000_000;

    @ParameterizedTest
    @CsvSource({"0, 0", "10, 90", "1000, 1500"})
    void nextRecoveryPausesForABoundedMultipleOfTheWaitInTheRaftPool(long waitMs, long startMs) {
        ManualLoop writer = new ManualLoop();
        ManualLoop raft = new ManualLoop();
        List<Long> starts = new ArrayList<>();

        new RecoveryPacer(pool -> pool == LoopKind.RAFT ? raft : writer)
                .whenDue(() -> starts.add(raft.nanoTime() / NANOS_PER_MS));
        raft.runUntil(0);
        assertThat(starts).as("before the turn in the writer pool").isEmpty();
        writer.runUntil(0);
        raft.stall(waitMs * NANOS_PER_MS);
        raft.runUntil(10_000 * NANOS_PER_MS);

        assertThat(starts).containsExactly(startMs);
    }
}

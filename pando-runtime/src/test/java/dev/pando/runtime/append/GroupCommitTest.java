package dev.pando.runtime.append;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.runtime.ManualLoop;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** When a leader with a slow disk holds appends, and what ends the wait. */
final class GroupCommitTest {
    private static final long SYNC_NANOS = 4_000_000;

    private long latestSyncNanos = SYNC_NANOS;
    private final ManualLoop loop = new ManualLoop();
    private final GroupCommit group = new GroupCommit(loop, () -> latestSyncNanos);
    private final List<String> proposed = new ArrayList<>();

    @BeforeEach
    void measureTheDisk() {
        for (int i = 0; i < 20; i++) {
            group.committed(1, 0);
        }
    }

    private void submit(String name, long bytes) {
        group.submit(1, bytes, () -> proposed.add(name));
    }

    private void advance(long nanos) {
        loop.runUntil(loop.nanoTime() + nanos);
    }

    /** Commits the appends of two callers until the first to return is held. Returns how often it was not. */
    private int commitsUntilHeld() {
        for (int commits = 0; commits < 1_000; commits++) {
            proposed.clear();
            group.committed(2, 0);
            submit("first", 1);
            if (proposed.isEmpty()) {
                return commits;
            }
        }
        throw new AssertionError("The leader never holds an append again.");
    }

    /** Lets the second caller miss some batches, and returns the back-off before each of them. */
    private List<Integer> missBatches(int count) {
        List<Integer> backoffs = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            backoffs.add(commitsUntilHeld());
            advance(SYNC_NANOS);
            assertThat(proposed).containsExactly("first");
        }
        return backoffs;
    }

    @Test
    void heldAppendsAreProposedInOrderWhenTheLastCallerReturns() {
        group.committed(1, 2);
        submit("a", 1);
        group.committed(2, 0);
        submit("b", 1);
        assertThat(proposed).isEmpty();

        submit("c", 1);
        assertThat(proposed).containsExactly("a", "b", "c");
    }

    @Test
    void loneCallerAndFastDiskAreNotHeld() {
        submit("lone", 1);
        assertThat(proposed).containsExactly("lone");

        latestSyncNanos = 100_000;
        group.committed(8, 8);
        submit("fast", 1);
        assertThat(proposed).containsExactly("lone", "fast");
    }

    @Test
    void flushProposesHeldAppendsOnceAndStopsHolding() {
        group.committed(8, 0);
        submit("a", 1);
        submit("b", 1);
        group.flush();
        submit("c", 1);
        assertThat(proposed).containsExactly("a", "b", "c");

        advance(10 * SYNC_NANOS);
        assertThat(proposed).hasSize(3);
    }

    @Test
    void clearDropsHeldAppendsAndStopsHolding() {
        group.committed(8, 0);
        submit("dropped", 1);
        group.clear();
        submit("retried", 1);
        assertThat(proposed).containsExactly("retried");

        advance(10 * SYNC_NANOS);
        assertThat(proposed).hasSize(1);
    }

    @Test
    void exceedingTheByteLimitEndsTheWait() {
        group.committed(8, 0);
        submit("a", 128 << 10);
        assertThat(proposed).isEmpty();

        submit("b", 1);
        assertThat(proposed).containsExactly("a", "b");
        assertThat(commitsUntilHeld()).isZero();
    }

    @Test
    void waitForACommitEndsAfterThreeFsyncs() {
        group.committed(1, 1);
        submit("a", 1);
        advance(3 * SYNC_NANOS - 1);
        assertThat(proposed).isEmpty();

        advance(1);
        assertThat(proposed).containsExactly("a");
    }

    @Test
    void backoffGrowsUpToALimitWhileCallersAreLate() {
        assertThat(missBatches(6)).containsExactly(0, 0, 7, 63, 511, 511);
    }

    @Test
    void backoffEndsOnceCallersReturnInTime() {
        missBatches(4);
        for (int i = 0; i < 9; i++) {
            commitsUntilHeld();
            submit("second", 1);
        }

        assertThat(missBatches(3)).containsExactly(0, 0, 7);
    }
}

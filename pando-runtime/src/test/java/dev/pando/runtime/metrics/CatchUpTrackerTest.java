package dev.pando.runtime.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The cluster commits 1,000 entries per unit of time, and a member may trail by 10 units. */
final class CatchUpTrackerTest {
    private final CatchUpTracker tracker = new CatchUpTracker(10);
    private long now = 1_000;

    /** Returns the successive verdicts, without repetitions, while the member trails by this many units. */
    private List<Boolean> caughtUpWhileTrailingBy(int lag) {
        List<Boolean> verdicts = new ArrayList<>();
        for (int i = 0; i < 100; i++, now++) {
            tracker.update((now - lag) * 1_000, now * 1_000, now);
            Boolean isCaughtUp = tracker.requiredIndex() == 0;
            if (verdicts.isEmpty() || !verdicts.get(verdicts.size() - 1).equals(isCaughtUp)) {
                verdicts.add(isCaughtUp);
            }
        }
        return verdicts;
    }

    @Test
    void aLagBetweenTheTwoLimitsChangesNothing() {
        assertThat(caughtUpWhileTrailingBy(8)).containsExactly(false);
        assertThat(caughtUpWhileTrailingBy(4)).endsWith(true);
        assertThat(caughtUpWhileTrailingBy(8)).containsExactly(true);
        assertThat(caughtUpWhileTrailingBy(20)).containsExactly(true, false);
        assertThat(caughtUpWhileTrailingBy(8)).containsExactly(false);
    }

    @Test
    void aBurstAfterAnIdleTimeIsNoLag() {
        tracker.update(5, 5, 0);
        tracker.update(5, 1_000_000, 1_000);

        assertThat(tracker.requiredIndex()).isZero();
    }

    @Test
    void afterAResetTheMemberMustApplyWhatIsCommitted() {
        tracker.update(5, 5, 0);
        tracker.reset();
        tracker.update(5, 9, 1);

        assertThat(tracker.requiredIndex()).isEqualTo(9);
    }
}

package dev.pando.runtime.statemachine.offline;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/**
 * A restored cluster continues at a term and an index that equal the time in microseconds: see {@link Advance}. Unless
 * a test says otherwise, the restored log ends at index 500 in term 7. Data that is ahead of the clock skips a billion
 * indexes or terms.
 */
final class AdvanceTest {
    private static final long NOW_MS = 1_800_000_000_000L;

    @Test
    void termAndIndexFollowTheClock() {
        Advance advance = new Advance(0, NOW_MS);

        assertThat(advance.termAfter(7)).isEqualTo(NOW_MS * 1_000);
        assertThat(advance.lastSkipped(500, 7, NOW_MS - 60_000)).isEqualTo(NOW_MS * 1_000);
    }

    @Test
    void lastEntryReplacesAClockThatIsBehind() {
        assertThat(new Advance(0, /* nowMs= */ 5).lastSkipped(500, 7, NOW_MS)).isEqualTo(NOW_MS * 1_000);
    }

    @Test
    void dataThatIsAheadOfTheClockStillSkipsIndexes() {
        long lastIndex = NOW_MS * 2_000;

        assertThat(new Advance(0, NOW_MS).lastSkipped(lastIndex, 7, NOW_MS)).isEqualTo(lastIndex + 1_000_000_000);
    }

    @Test
    void dataThatIsAheadOfTheClockStillSkipsTerms() {
        long termOfEarlierRestore = NOW_MS * 1_000;
        Advance withUnsetClock = new Advance(0, /* nowMs= */ 60_000);

        assertThat(withUnsetClock.termAfter(termOfEarlierRestore)).isEqualTo(termOfEarlierRestore + 1_000_000_000);
    }

    @Test
    void dataWithoutAnEarlierClusterContinuesWithTheNextTerm() {
        assertThat(Advance.NONE.termAfter(7)).isEqualTo(8);
    }

    @Test
    void dataOfAnEarlierRestoreFollowsTheClockAgain() {
        long restoredAt = (NOW_MS - 60_000) * 1_000;

        assertThat(new Advance(0, NOW_MS).lastSkipped(restoredAt + 500, restoredAt, 0))
                .isEqualTo(NOW_MS * 1_000);
    }

    @Test
    void secondRestoreOfDataThatIsAheadOfTheClockOutrunsTheFirst() {
        long restoredAt = NOW_MS * 1_000;
        long lastIndex = restoredAt + 1_000_000_000_000L; // after an earlier request

        long first = new Advance(0, NOW_MS + 60_000).lastSkipped(lastIndex, restoredAt, 0);
        long second = new Advance(0, NOW_MS + 120_000).lastSkipped(lastIndex, restoredAt, 0);

        assertThat(first).isEqualTo(lastIndex + 60_000_000);
        assertThat(second).isEqualTo(lastIndex + 120_000_000);
    }

    @Test
    void secondRestoreWithTheSameRequestOutrunsTheFirst() {
        long restoredAt = NOW_MS * 1_000;
        long requested = 1_000_000_000;

        long first = new Advance(requested, NOW_MS + 60_000).lastSkipped(restoredAt, restoredAt, 0);
        long second = new Advance(requested, NOW_MS + 120_000).lastSkipped(restoredAt, restoredAt, 0);

        assertThat(first).isEqualTo(restoredAt + requested + 60_000_000);
        assertThat(second).isEqualTo(restoredAt + requested + 120_000_000);
    }

    @Test
    void requestIsALowerBound() {
        assertThat(new Advance(/* minIndexes= */ 1_000_000, /* nowMs= */ 1).lastSkipped(500, 7, 1))
                .isEqualTo(1_000_500);
    }
}

package dev.pando.runtime.session;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.runtime.session.Session.Run;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/**
 * A session remembers where its latest entries are in the log, so that it can respond to a retry. A <i>run</i> is a
 * series of entries with consecutive sequence numbers and indexes in one term. {@link RecentRuns} stores runs
 * compactly.
 */
final class RecentRunsTest {
    private final RecentRuns runs = new RecentRuns();

    @Test
    void keepsTheSameRunsAsAPlainList() {
        SplittableRandom random = new SplittableRandom(1);
        List<Run> expected = new ArrayList<>();
        Run run = new Run(1, 0, 1, 1);
        for (int i = 0; i < 5_000; i++) {
            // Counts and gaps of all magnitudes, and now and then a run that fills the whole window.
            int count = random.nextInt(100) == 0 ? Session.WINDOW : 1 << random.nextInt(9);
            long gap = 1L << random.nextInt(40);
            boolean startsNewTerm = random.nextInt(20) == 19;
            long term = startsNewTerm ? run.term() + 1 : run.term();
            long firstIndex = run.firstIndex() + run.count() + gap;
            run = new Run(run.lastSequence() + 1, count, firstIndex, term);
            runs.append(run.firstSequence(), count, run.firstIndex(), run.term());
            expected.add(run);
            long forgotten = run.lastSequence() - Session.WINDOW;
            expected.removeIf(old -> old.lastSequence() <= forgotten);

            assertThat(runs.toList()).isEqualTo(expected);
        }
    }

    @Test
    void aSessionInterleavedWithThirtyOthersTakesAboutOneBytePerEntry() {
        for (long sequence = 1; sequence <= 10_000; sequence++) {
            runs.append(sequence, 1, 31 * sequence, 1);
        }

        assertThat(runs.toList()).hasSize(Session.WINDOW);
        assertThat(runs.capacityBytes()).isLessThan(1_400);
    }
}

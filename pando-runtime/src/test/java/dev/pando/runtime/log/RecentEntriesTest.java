package dev.pando.runtime.log;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.core.entry.LogEntry;
import dev.pando.core.entry.Proposal;
import dev.pando.runtime.env.BudgetShare;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

final class RecentEntriesTest {
    private static final int ENTRY_BYTES = 100;

    private final RecentEntries recent = new RecentEntries(10 * ENTRY_BYTES, BudgetShare.UNLIMITED);

    private void addRunOfFour(long firstIndex) {
        byte[] payload = new byte[ENTRY_BYTES - LogEntry.HEADER_BYTES];
        recent.add(LogEntry.encodeAll(0, firstIndex, 1, 0, Proposal.data(payload, payload, payload, payload)));
    }

    private List<Long> cached() {
        return LongStream.range(0, 30).filter(recent::has).boxed().toList();
    }

    @Test
    void aReadStartsAtAnyEntryAndEndsWithTheOneThatReachesTheLimit() {
        addRunOfFour(1);
        addRunOfFour(5);

        for (int from = 1; from <= 8; from++) {
            for (int limit : new int[] {1, 100, 101, 300, 400, 401, 800, 801}) {
                long last = Math.min(8, from + (limit - 1) / ENTRY_BYTES);
                assertThat(recent.from(from, limit).stream().map(LogEntry::index))
                        .as("%d bytes from %d", limit, from)
                        .isEqualTo(LongStream.rangeClosed(from, last).boxed().toList());
            }
        }
    }

    @Test
    void theOldestRunIsEvictedWhenTheCacheIsFull() {
        addRunOfFour(1);
        addRunOfFour(5);
        addRunOfFour(9);

        assertThat(cached()).containsExactly(5L, 6L, 7L, 8L, 9L, 10L, 11L, 12L);
    }

    @Test
    void aRunIsKeptWhileAnyOfItsEntriesIsNeeded() {
        addRunOfFour(1);
        addRunOfFour(5);

        recent.dropBefore(8);
        assertThat(cached()).containsExactly(5L, 6L, 7L, 8L);
        recent.dropBefore(9);
        assertThat(cached()).isEmpty();
    }

    @Test
    void entriesAfterAGapReplaceTheCache() {
        addRunOfFour(1);
        addRunOfFour(6);
        addRunOfFour(10);

        assertThat(cached()).containsExactly(6L, 7L, 8L, 9L, 10L, 11L, 12L, 13L);
    }
}

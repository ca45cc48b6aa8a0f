package dev.pando.core;

import static dev.pando.core.Fixture.data;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pando.core.entry.Entries;
import dev.pando.core.entry.LogEntry;
import dev.pando.core.entry.Proposal;
import dev.pando.testsupport.Sweep;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Compares {@link TermRuns} and {@link EntryCache} with plain lists. */
@Tag("extended")
class LogMetadataTest {
    @Test
    void termRunsAgreeWithAPlainListOfTerms() {
        for (int seed : Sweep.seeds(200, 8)) {
            Random random = new Random(seed);
            TermRuns runs = new TermRuns(0, 0, List.of(), 0);
            List<Long> terms = new ArrayList<>();
            int base = 0;
            for (int step = 0; step < 100; step++) {
                int choice = random.nextInt(24);
                if (choice == 0) {
                    base += random.nextInt(terms.size() - base + 1);
                    runs.compact(base);
                } else if (choice == 1 && seed % 4 == 0) {
                    long last = terms.isEmpty() ? 1 : terms.get(terms.size() - 1);
                    for (int gone = random.nextInt(5); gone >= 0; gone--) {
                        terms.add(last + 2);
                    }
                    base = terms.size();
                    runs.restart(base, last + 2);
                } else if (choice < 5) {
                    int from = base + 1 + random.nextInt(terms.size() - base + 1);
                    runs.truncate(from);
                    terms.subList(from - 1, terms.size()).clear();
                } else {
                    long last = terms.isEmpty() ? 1 : terms.get(terms.size() - 1);
                    long term = last + (random.nextInt(3) == 0 ? random.nextInt(3) : 0);
                    int count = 1 + random.nextInt(3);
                    runs.append(term, count);
                    terms.addAll(Collections.nCopies(count, term));
                }
                compare(runs, base, terms);
                assertThat(runs.copy()).isEqualTo(runs).hasSameHashCodeAs(runs);
            }
        }
    }

    private static void compare(TermRuns runs, int base, List<Long> terms) {
        assertThat(runs.baseIndex()).isEqualTo(base);
        assertThat(runs.lastIndex()).isEqualTo(terms.size());
        assertThat(runs.lastTerm()).isEqualTo(terms.isEmpty() ? 0 : terms.get(terms.size() - 1));
        for (int index = 0; index < base; index++) {
            int unknown = index;
            assertThat(runs.matches(index, 1)).isTrue();
            assertThat(runs.lastIndexWithin(index, 9)).isEqualTo(index);
            assertThatThrownBy(() -> runs.termAt(unknown)).isInstanceOf(InvariantViolation.class);
        }
        for (int index = base; index <= terms.size(); index++) {
            long term = index == 0 ? 0 : terms.get(index - 1);
            assertThat(runs.termAt(index)).isEqualTo(term);
            assertThat(runs.matches(index, term)).isTrue();
            assertThat(runs.matches(index, term + 1)).isFalse();
            for (long bound = Math.max(0, term - 2); bound <= term + 1; bound++) {
                assertThat(runs.lastIndexWithin(index, bound)).isEqualTo(oracle(terms, base, index, bound));
            }
        }
        assertThat(runs.matches(terms.size() + 1L, 1)).isFalse();
        assertThatThrownBy(() -> runs.termAt(terms.size() + 1L)).isInstanceOf(InvariantViolation.class);
    }

    /** The terms of compacted entries are unknown, so the search stops one index below the base. */
    private static long oracle(List<Long> terms, int base, int index, long bound) {
        int found = index;
        while (found > 0 && found >= base && terms.get(found - 1) > bound) {
            found--;
        }
        return found;
    }

    @Test
    void termRunsRestoreValidStoredRunsAndRejectInvalidOnes() {
        TermRuns runs = new TermRuns(0, 0, List.of(new TermRun(1, 2), new TermRun(4, 5)), 6);
        assertThat(runs.termAt(3)).isEqualTo(2);
        assertThat(runs.termAt(6)).isEqualTo(5);
        assertThatThrownBy(() -> new TermRuns(0, 0, List.of(new TermRun(2, 2)), 6))
                .isInstanceOf(InvariantViolation.class);
        assertThatThrownBy(() -> new TermRuns(0, 0, List.of(), 6)).isInstanceOf(InvariantViolation.class);
        assertThatThrownBy(() -> new TermRuns(0, 0, List.of(new TermRun(1, 2), new TermRun(4, 5)), 3))
                .isInstanceOf(InvariantViolation.class);
    }

    @Test
    void termRunsBeginAfterTheBase() {
        TermRuns runs = new TermRuns(3, 2, List.of(new TermRun(4, 2), new TermRun(5, 5)), 6);
        assertThat(runs.termAt(3)).isEqualTo(2);
        assertThat(runs.termAt(4)).isEqualTo(2);
        runs.compact(4);
        assertThat(runs).isEqualTo(new TermRuns(4, 2, List.of(new TermRun(5, 5)), 6));
        runs.compact(6);
        assertThat(runs).isEqualTo(new TermRuns(6, 5, List.of(), 6));
        assertThat(runs.lastTerm()).isEqualTo(5);
        assertThatThrownBy(() -> runs.append(4, 1)).isInstanceOf(InvariantViolation.class);
        assertThatThrownBy(() -> new TermRuns(3, 2, List.of(new TermRun(5, 2)), 6))
                .isInstanceOf(InvariantViolation.class);
        assertThatThrownBy(() -> new TermRuns(3, 4, List.of(new TermRun(4, 3)), 6))
                .isInstanceOf(InvariantViolation.class);
        assertThatThrownBy(() -> new TermRuns(3, 0, List.of(), 3)).isInstanceOf(InvariantViolation.class);
    }

    @Test
    void decreasingTermIsRejected() {
        TermRuns runs = new TermRuns(0, 0, List.of(new TermRun(1, 3)), 1);
        assertThatThrownBy(() -> runs.append(2, 1)).isInstanceOf(InvariantViolation.class);
    }

    @Test
    void theCacheAgreesWithAPlainListOfEntries() {
        for (int seed : Sweep.seeds(100, 12)) {
            Random random = new Random(seed);
            ModelledCache modelled = new ModelledCache(random);
            int maxRunLength = 1 + seed % 6;
            List<Runnable> steps = new ArrayList<>(Collections.nCopies(16, () -> modelled.append(maxRunLength)));
            steps.addAll(List.of(modelled::truncate, modelled::compact, modelled::evict));
            if (seed % 4 == 0) { // the other seeds let the cache grow
                steps.add(modelled::restart);
            }
            for (int step = 0; step < 300; step++) {
                steps.get(random.nextInt(steps.size())).run();
                compare(modelled.cache, modelled.first, modelled.entries, random);
            }
        }
    }

    /** Makes each change, with random arguments, both to a cache and to a plain list. */
    private static final class ModelledCache {
        private final Random random;
        private final List<LogEntry> entries = new ArrayList<>();
        private long first = 11;
        private final EntryCache cache = new EntryCache(first);

        ModelledCache(Random random) {
            this.random = random;
        }

        private long next() {
            return first + entries.size();
        }

        void append(int maxRunLength) {
            byte[][] payloads = Stream.generate(() -> new byte[random.nextInt(40)])
                    .limit(1 + random.nextInt(maxRunLength))
                    .toArray(byte[][]::new);
            List<LogEntry> run = LogEntry.encodeAll(0, next(), 1, 0, Proposal.data(payloads));
            cache.append(Entries.runsOf(run)[0]);
            entries.addAll(run);
        }

        void truncate() {
            long from = Math.max(first - 2, next() - random.nextInt(5));
            cache.truncate(from);
            while (!entries.isEmpty() && next() > from) {
                entries.removeLast();
            }
            first = entries.isEmpty() ? from : first;
        }

        void compact() {
            long upTo = first + random.nextInt(3) - 1;
            cache.compact(upTo);
            while (!entries.isEmpty() && first <= upTo) {
                entries.removeFirst();
                first++;
            }
        }

        void evict() {
            long upTo = first + random.nextInt(entries.size() + 1) - 1;
            long maxBytes = random.nextInt(2000);
            cache.evict(upTo, maxBytes);
            while (!entries.isEmpty() && first <= upTo && bytes(entries) > maxBytes) {
                entries.removeFirst();
                first++;
            }
        }

        void restart() {
            first = next() + random.nextInt(100);
            cache.restart(first);
            entries.clear();
        }
    }

    private static void compare(EntryCache cache, long first, List<LogEntry> entries, Random random) {
        long last = first + entries.size() - 1;
        assertThat(cache.firstIndex()).isEqualTo(first);
        assertThat(cache.bytes()).isEqualTo(bytes(entries));
        assertThat(cache.slice(first, last)).isEqualTo(entries);
        assertThat(cache.contains(first - 1)).isFalse();
        assertThat(cache.contains(last + 1)).isFalse();
        assertThat(cache.copy()).isEqualTo(cache).hasSameHashCodeAs(cache);
        if (!entries.isEmpty()) {
            int from = random.nextInt(entries.size());
            long maxBytes = random.nextInt(500);
            int to = from;
            while (to + 1 < entries.size() && bytes(entries.subList(from, to + 2)) <= maxBytes) {
                to++;
            }
            assertThat(cache.lastWithin(first + from, maxBytes)).isEqualTo(first + to);
            assertThat(cache.slice(first + from, first + to)).isEqualTo(entries.subList(from, to + 1));
            assertThat(cache.bytesAfter(first + from)).isEqualTo(bytes(entries.subList(from + 1, entries.size())));
        }
    }

    private static long bytes(List<LogEntry> entries) {
        return entries.stream().mapToLong(LogEntry::length).sum();
    }

    @Test
    void theCacheRejectsAGap() {
        EntryCache cache = new EntryCache(1);
        assertThatThrownBy(() -> cache.append(Entries.runsOf(List.of(data(2, 1)))[0]))
                .isInstanceOf(InvariantViolation.class);
        assertThatThrownBy(() -> cache.slice(1, 1)).isInstanceOf(InvariantViolation.class);
    }
}

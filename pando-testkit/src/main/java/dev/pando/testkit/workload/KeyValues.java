package dev.pando.testkit.workload;

import dev.pando.Entry;
import dev.pando.Member;
import dev.pando.core.entry.EntryKind;
import dev.pando.core.entry.LogEntry;
import dev.pando.testkit.oracle.CommittedWrite;
import dev.pando.testkit.oracle.Operation;
import dev.pando.testkit.situation.Situation;
import dev.pando.testkit.situation.SituationCounter;
import dev.pando.testkit.world.SeededRandom;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/**
 * A simulated application that builds a key-value map from the Raft log. At each process start it rebuilds the map from
 * the member's snapshot or from the first entry. It uses the same APIs as any application: it subscribes to the log,
 * acknowledges applied entries to {@link Member#sync}, and compacts the log.
 */
final class KeyValues {
    private final Member member;

    /** The latest value of each key. */
    private final Map<Integer, Long> values = new HashMap<>();

    private final SeededRandom random;
    private final int compactEvery;
    private final EntryList list;

    /** The index at which to compact the log next, or 0 for never. */
    private long compactAt;

    /**
     * Starts consuming the member's log.
     *
     * @param compactEvery the approximate number of entries between compactions; 0 for never
     */
    KeyValues(Member member, Executor executor, SeededRandom random, int compactEvery, SituationCounter reached) {
        this.member = member;
        this.random = random;
        this.compactEvery = compactEvery;
        compactLater(0);
        this.list = EntryList.of(member, executor, new EntryList.Reader() {
            @Override
            public void next(Entry entry) {
                apply(entry);
                compactIfDue(entry.index());
            }

            @Override
            public void restored(List<Entry> all) {
                values.clear();
                all.forEach(KeyValues.this::apply);
                compactLater(all.size());
            }

            @Override
            public void fellBehind() {
                reached.reached(Situation.LISTENER_FELL_BEHIND);
            }
        });
    }

    private void compactLater(long index) {
        compactAt = compactEvery == 0 ? 0 : index + random.nextInt(compactEvery / 2, 2 * compactEvery);
    }

    private void compactIfDue(long index) {
        if (index == compactAt) {
            compactLater(index);
            CompletableFuture<?> unused = member.log().compactAsync(index, list.snapshot());
        }
    }

    private void apply(Entry entry) {
        if (entry.kind() == Entry.Kind.DATA) {
            Payload payload = Payload.decode(entry.payload());
            values.put(payload.key(), payload.value());
        }
        member.sync().ack(entry.index());
    }

    /** Returns the key's value, or {@link Operation#ABSENT}. */
    long value(int key) {
        return values.getOrDefault(key, Operation.ABSENT);
    }

    List<Entry> entries() {
        return list.entries();
    }

    /** Returns the writes in a log. */
    static List<CommittedWrite> writes(List<LogEntry> log) {
        List<CommittedWrite> writes = new ArrayList<>();
        for (LogEntry entry : log) {
            if (entry.kind() == EntryKind.DATA) {
                Payload payload = Payload.decode(entry.payload());
                writes.add(new CommittedWrite(entry.index(), entry.term(), payload.value()));
            }
        }
        return writes;
    }
}

package dev.pando.runtime.log;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.core.entry.LogEntry;
import dev.pando.core.entry.Proposal;
import dev.pando.runtime.ManualLoop;
import dev.pando.storage.store.LogStore;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** How the applier reads committed entries that are no longer in memory. */
final class ApplierTest {
    private final ManualLoop loop = new ManualLoop();
    private final List<LogEntry> disk = new ArrayList<>();
    private final List<LogEntry> applied = new ArrayList<>();
    private long durableIndex;

    /** Supports only reads of an index range. */
    private final LogStore store = (LogStore) Proxy.newProxyInstance(
            LogStore.class.getClassLoader(),
            new Class<?>[] {LogStore.class},
            (proxy, method, arguments) -> readFromDisk((long) arguments[0], (long) arguments[1]));

    private final Applier applier =
            new Applier(loop, loop, store, () -> durableIndex, applied::addAll, (failure, retry) -> {
                throw new AssertionError(failure);
            });

    @Test
    void s16_entryOnDiskIsNotAppliedWhileItsReplacementIsBeingWritten() {
        // Index 2 is committed in term 2, but the disk still has the entry of term 1 that it replaces.
        disk.addAll(List.of(entry(1, 1), entry(2, 1)));
        durableIndex = 1;

        applier.advance(2, List.of());
        loop.runUntil(1);
        assertThat(applied).containsExactly(disk.get(0));

        disk.set(1, entry(2, 2));
        durableIndex = 2;
        applier.readAhead();
        loop.runUntil(2);
        assertThat(applied).isEqualTo(disk);
    }

    private List<LogEntry> readFromDisk(long firstIndex, long lastIndex) {
        return disk.stream()
                .filter(entry -> entry.index() >= firstIndex && entry.index() <= lastIndex)
                .toList();
    }

    private static LogEntry entry(long index, long term) {
        return LogEntry.encode(0, index, term, 0, Proposal.data(new byte[1]));
    }
}

package dev.pando.testkit.machine;

import dev.pando.CommandContext;
import dev.pando.core.entry.LogEntry;
import dev.pando.internal.evolution.CatalogHistory;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * One committed entry of the state machine, for replay.
 *
 * @param command the encoded command, or null for a timer entry
 * @param query the encoded query to run after the entry, or null for none
 * @param version the version that is active at the entry
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
record Step(LogEntry entry, byte @Nullable [] command, byte @Nullable [] query, CatalogHistory catalogs, int version) {

    Step withVersion(int active) {
        return new Step(entry, command, query, catalogs, active);
    }

    /** Returns a new context with the values that members provide for this entry. */
    CommandContext context() {
        RandomGenerator random = catalogs.randomAt(entry.machine(), entry.index(), entry.term());
        return new Context(
                entry.index(), entry.term(), entry.timeMs(), random, version, catalogs.levelAt(entry.index()));
    }

    private record Context(long index, long term, long timeMs, RandomGenerator random, int version, int protocolLevel)
            implements CommandContext {}
}

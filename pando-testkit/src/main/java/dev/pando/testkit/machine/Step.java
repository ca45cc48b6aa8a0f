package dev.pando.testkit.machine;

import dev.pando.CommandContext;
import dev.pando.core.entry.LogEntry;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * One committed entry of the state machine, for replay.
 *
 * @param command the encoded command, or null for a timer entry
 * @param query the encoded query to run after the entry, or null for none
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
record Step(LogEntry entry, byte @Nullable [] command, byte @Nullable [] query) {

    /** Returns a new context with the values that members provide for this entry. */
    CommandContext context() {
        RandomGenerator random = new SplittableRandom(entry.index() * 0x9E3779B97F4A7C15L ^ entry.term());
        return new Context(entry.index(), entry.term(), entry.timeMs(), random);
    }

    private record Context(long index, long term, long timeMs, RandomGenerator random) implements CommandContext {}
}

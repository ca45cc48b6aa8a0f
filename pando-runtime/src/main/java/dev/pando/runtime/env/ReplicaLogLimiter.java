package dev.pando.runtime.env;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.slf4j.event.Level;

/**
 * Keeps a host's replicas from flooding the log when one event, such as the loss of another host, affects thousands of
 * them. In each period, the first few messages of a kind keep their level. The others are demoted to debug level and
 * counted for a summary. Errors are never demoted. Thread-safe.
 */
public final class ReplicaLogLimiter {
    static final int MESSAGES_PER_KIND = 5;

    /** The messages of the current period. Guarded by this. */
    private final Map<Key, Tally> tallies = new LinkedHashMap<>();

    private record Key(Level level, Object kind) {}

    private static final class Tally {
        long count;
        String firstDemoted = "";
    }

    /** The demoted messages of one kind: their original level, their number, and the first of them. */
    public record Summary(Level level, long count, String first) {}

    /**
     * Counts a message, and returns the level at which to log it.
     *
     * @param kind equal for messages that differ only in their values
     * @param text formats the message
     */
    public synchronized Level admit(Level level, Object kind, Supplier<String> text) {
        if (level != Level.INFO && level != Level.WARN) {
            return level;
        }
        Tally tally = tallies.computeIfAbsent(new Key(level, kind), key -> new Tally());
        if (++tally.count == MESSAGES_PER_KIND + 1) {
            tally.firstDemoted = text.get();
        }
        return tally.count > MESSAGES_PER_KIND ? Level.DEBUG : level;
    }

    /** Starts a new period, and returns what was demoted in the last one. */
    public synchronized List<Summary> endPeriod() {
        List<Summary> summaries = tallies.entrySet().stream()
                .filter(entry -> entry.getValue().count > MESSAGES_PER_KIND)
                .map(entry -> new Summary(
                        entry.getKey().level(),
                        entry.getValue().count - MESSAGES_PER_KIND,
                        entry.getValue().firstDemoted))
                .toList();
        tallies.clear();
        return summaries;
    }
}

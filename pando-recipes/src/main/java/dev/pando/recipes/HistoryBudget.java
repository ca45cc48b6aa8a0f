package dev.pando.recipes;

import java.util.Collections;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.stream.LongStream;

/**
 * Each map keeps recent changes in {@link ChangeLog}s for its watches and listings, and a process may have thousands of
 * maps. This class limits the memory of all those logs together.
 *
 * <p>A {@link MapHistory} calls {@link #charge} when its logs grow. If that exceeds the limit, the calling thread trims
 * the logs of all maps, including idle ones. First, up to half of the limit is reserved for changes that watches have
 * yet to receive. The rest is then divided so that small logs stay whole, and large logs shrink to one common size.
 *
 * <p>Thread-safe. This object's monitor is taken before that of a history.
 */
final class HistoryBudget {
    /**
     * The process's budget for changes that have readers: the logs of listed or watched ranges, and the recent changes
     * of maps that have ever been watched.
     */
    static final HistoryBudget READ = new HistoryBudget(Runtime.getRuntime().maxMemory() / 8);

    /**
     * The process's budget for the recent changes of other maps. They let a map's first watch start from a version that
     * its caller has just read.
     */
    static final HistoryBudget UNREAD =
            new HistoryBudget(Math.min(8 << 20, Runtime.getRuntime().maxMemory() / 32));

    private final long maxBytes;

    /** Weak, because a state machine is not told when it is discarded. Guarded by this. */
    private final Set<MapHistory> histories = Collections.newSetFromMap(new WeakHashMap<>());

    /** At least the size of all logs: their size after the last trim, plus all that was added since. */
    private final AtomicLong upperBound = new AtomicLong();

    HistoryBudget(long maxBytes) {
        this.maxBytes = maxBytes;
    }

    synchronized void register(MapHistory history) {
        histories.add(history);
    }

    void charge(long bytes) {
        if (bytes <= 0) {
            return;
        }
        long totalBytes = upperBound.addAndGet(bytes);
        if (totalBytes > maxBytes) {
            trim();
        }
    }

    /** Trims the logs to seven eighths of the limit, so that the next change does not cause another trim. */
    private synchronized void trim() {
        long before = upperBound.get();
        if (before <= maxBytes) {
            return;
        }
        Shares reserved = divide(maxBytes / 2, history -> history.neededSizes(this));
        long targetBytes = maxBytes - maxBytes / 8;
        Shares rest = divide(targetBytes - reserved.totalBytes, history -> history.sizes(this, reserved.eachBytes));
        histories.forEach(history -> history.trimEachTo(this, reserved.eachBytes, rest.eachBytes));
        upperBound.addAndGet(reserved.totalBytes + rest.totalBytes - before);
    }

    /**
     * A division of memory among logs.
     *
     * @param eachBytes the most that one log gets
     * @param totalBytes what all logs get together
     */
    private record Shares(long eachBytes, long totalBytes) {}

    /**
     * Meets the small demands in full, and divides the rest equally.
     *
     * @param demands returns the number of bytes that each log of a history asks for
     */
    private Shares divide(long bytes, Function<MapHistory, long[]> demands) {
        long[] sizes = histories.stream()
                .map(demands)
                .flatMapToLong(LongStream::of)
                .sorted()
                .toArray();
        long keptBytes = 0;
        for (int i = 0; i < sizes.length; i++) {
            long share = (bytes - keptBytes) / (sizes.length - i);
            if (sizes[i] > share) {
                return new Shares(share, bytes);
            }
            keptBytes += sizes[i];
        }
        return new Shares(bytes, keptBytes);
    }
}

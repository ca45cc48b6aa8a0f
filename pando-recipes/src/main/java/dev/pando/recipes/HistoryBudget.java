package dev.pando.recipes;

import java.util.Collections;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.stream.LongStream;

/**
 * Bounds the change logs of many maps together. Beyond the limit, the largest logs are trimmed to one size, even if their
 * maps are idle. The changes that watches have yet to receive come first, with up to half of the limit. Thread-safe;
 * its lock is taken before a history's.
 */
final class HistoryBudget {
    /** For the process's ranges that are listed or watched, and its maps that have ever been watched. */
    static final HistoryBudget READ = new HistoryBudget(Runtime.getRuntime().maxMemory() / 8);

    /** For the process's other changes, which let a first watch start from a version that its caller has just read. */
    static final HistoryBudget UNREAD =
            new HistoryBudget(Math.min(8 << 20, Runtime.getRuntime().maxMemory() / 32));

    private final long maxBytes;

    /** Weak, because a state machine is not told when it is discarded. Guarded by this. */
    private final Set<MapHistory> histories = Collections.newSetFromMap(new WeakHashMap<>());

    /** The size at the last count, plus all that was added since. */
    private final AtomicLong upperBound = new AtomicLong();

    HistoryBudget(long maxBytes) {
        this.maxBytes = maxBytes;
    }

    synchronized void register(MapHistory history) {
        histories.add(history);
    }

    void charge(long bytes) {
        if (bytes > 0 && upperBound.addAndGet(bytes) > maxBytes) {
            trim();
        }
    }

    /** Leaves an eighth free, so that the logs are not counted for each change. */
    private synchronized void trim() {
        long before = upperBound.get();
        if (before <= maxBytes) {
            return;
        }
        Shares reserved = divide(maxBytes / 2, history -> history.neededSizes(this));
        Shares rest = divide(
                maxBytes - maxBytes / 8 - reserved.totalBytes, history -> history.sizes(this, reserved.eachBytes));
        histories.forEach(history -> history.trimEachTo(this, reserved.eachBytes, rest.eachBytes));
        upperBound.addAndGet(reserved.totalBytes + rest.totalBytes - before);
    }

    /** The most that one log gets, and what all get together. */
    private record Shares(long eachBytes, long totalBytes) {}

    /** Meets the small demands in full, and divides the rest equally. */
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

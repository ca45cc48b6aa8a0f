package dev.pando;

import java.util.Objects;
import java.util.function.Predicate;

/**
 * The limits and thread pools of a {@link Host}. Instances are immutable: each setter returns a modified copy, and
 * rejects an invalid value immediately.
 *
 * @apiNote Application API.
 * @since 0.2
 */
public final class HostOptions {
    private static final int MAX_THREADS = 1_024;
    private static final int CPU_THREADS =
            Math.min(8, Math.max(2, Runtime.getRuntime().availableProcessors()));
    private static final HostOptions DEFAULT = new HostOptions(10_000, CPU_THREADS, 4, group -> false, 0);

    private final int maxGroups;
    private final int threads;
    private final int diskThreads;
    private final Predicate<String> blockingGroups;
    private final int blockingThreads;

    private HostOptions(
            int maxGroups, int threads, int diskThreads, Predicate<String> blockingGroups, int blockingThreads) {
        this.maxGroups = maxGroups;
        this.threads = threads;
        this.diskThreads = diskThreads;
        this.blockingGroups = blockingGroups;
        this.blockingThreads = blockingThreads;
    }

    /** Returns the default options. */
    public static HostOptions defaults() {
        return DEFAULT;
    }

    /** Limits the number of groups on the host: at least 1, default 10,000. Existing groups resume regardless. */
    public HostOptions maxGroups(int groups) {
        if (groups < 1) {
            throw new IllegalArgumentException(
                    "The maximum number of groups must be at least 1, but was " + groups + ".");
        }
        return new HostOptions(groups, threads, diskThreads, blockingGroups, blockingThreads);
    }

    /**
     * Sets the size of each of the pools that run Raft, run state machines and complete futures: 1 to 1,024. Default:
     * the number of CPUs, but 2 to 8.
     */
    public HostOptions threads(int count) {
        return new HostOptions(maxGroups, checkThreads(count), diskThreads, blockingGroups, blockingThreads);
    }

    /** Sets the size of each of the pools that write logs and do other disk I/O: 1 to 1,024, default 4. */
    public HostOptions diskThreads(int count) {
        return new HostOptions(maxGroups, threads, checkThreads(count), blockingGroups, blockingThreads);
    }

    /**
     * Runs the state machines of some groups on a pool of their own, so that they can block without delaying the other
     * groups. Default: none.
     *
     * @param groups selects the groups by name
     * @param count the size of the pool, 1 to 1,024
     */
    public HostOptions blockingGroups(Predicate<String> groups, int count) {
        Objects.requireNonNull(groups, "groups");
        return new HostOptions(maxGroups, threads, diskThreads, groups, checkThreads(count));
    }

    public int maxGroups() {
        return maxGroups;
    }

    public int threads() {
        return threads;
    }

    public int diskThreads() {
        return diskThreads;
    }

    /** Returns whether {@link #blockingGroups} selects a group. */
    public boolean isBlocking(String group) {
        return blockingGroups.test(Objects.requireNonNull(group, "group"));
    }

    /** Returns the size of the pool for {@link #blockingGroups}, or 0 if there is none. */
    public int blockingThreads() {
        return blockingThreads;
    }

    private static int checkThreads(int count) {
        if (count < 1 || count > MAX_THREADS) {
            throw new IllegalArgumentException("A thread pool must have 1 to 1,024 threads, not " + count + ".");
        }
        return count;
    }

    @Override
    public String toString() {
        return "HostOptions[maxGroups=" + maxGroups + ", threads=" + threads + ", diskThreads=" + diskThreads
                + ", blockingThreads=" + blockingThreads + "]";
    }
}

package dev.pando;

import dev.pando.internal.argument.PeerList;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The limits, thread pools and fleet settings of a {@link Host}. Instances are immutable: each setter returns a
 * modified copy, and rejects an invalid value immediately.
 *
 * @apiNote Application API.
 */
public final class HostOptions {
    private static final int MAX_THREADS = 1_024;
    private static final int CPU_THREADS =
            Math.min(8, Math.max(2, Runtime.getRuntime().availableProcessors()));
    private static final HostOptions DEFAULT =
            new HostOptions(10_000, CPU_THREADS, 4, group -> false, 0, new FleetSettings("", List.of(), null));
    private static final Pattern ZONE = Pattern.compile("[A-Za-z0-9._/:-]{0,64}");

    private final int maxGroups;
    private final int threads;
    private final int diskThreads;
    private final Predicate<String> blockingGroups;
    private final int blockingThreads;
    private final FleetSettings fleet;

    private record FleetSettings(
            String zone, List<String> join, @Nullable Duration replaceAfter) {}

    private HostOptions(
            int maxGroups,
            int threads,
            int diskThreads,
            Predicate<String> blockingGroups,
            int blockingThreads,
            FleetSettings fleet) {
        this.fleet = fleet;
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
        return new HostOptions(groups, threads, diskThreads, blockingGroups, blockingThreads, fleet);
    }

    /**
     * Sets the size of each of the pools that run Raft, run state machines and complete futures: 1 to 1,024. Default:
     * the number of CPUs, but 2 to 8.
     */
    public HostOptions threads(int count) {
        return new HostOptions(maxGroups, checkThreads(count), diskThreads, blockingGroups, blockingThreads, fleet);
    }

    /** Sets the size of each of the pools that write logs and do other disk I/O: 1 to 1,024, default 4. */
    public HostOptions diskThreads(int count) {
        return new HostOptions(maxGroups, threads, checkThreads(count), blockingGroups, blockingThreads, fleet);
    }

    /**
     * Runs the state machines and queries of some groups on pools of their own, so that they can block without
     * delaying the other groups. Default: none. Among the other groups, those with a state machine on disk share a
     * separate pool too.
     *
     * <p>If the predicate throws, or the function that supplies a group's options does, that group does not start.
     *
     * @param groups selects the groups by name
     * @param count the size of the pool for their state machines, 1 to 1,024
     */
    public HostOptions blockingGroups(Predicate<String> groups, int count) {
        Objects.requireNonNull(groups, "groups");
        return new HostOptions(maxGroups, threads, diskThreads, groups, checkThreads(count), fleet);
    }

    /**
     * Names the host's failure domain, such as a rack or an availability zone. The fleet spreads each group's voters
     * over zones. Default: empty, which counts as one zone.
     *
     * @param name up to 64 ASCII letters, digits and characters of {@code ._/:-}
     */
    public HostOptions zone(String name) {
        if (!ZONE.matcher(Objects.requireNonNull(name, "name")).matches()) {
            throw new IllegalArgumentException(
                    "A zone must have at most 64 ASCII letters, digits and characters of ._/:-, such as eu-west-1a.");
        }
        return with(new FleetSettings(name, fleet.join, fleet.replaceAfter));
    }

    /**
     * Makes the host join the {@link Fleet} of other hosts, in the background, unless it has a fleet already. If those
     * hosts are standalone, they form one. To start several hosts alike, use {@link RaftOptions#peers} instead.
     *
     * @param via each as {@code host:port} or a comma-separated list of them
     */
    public HostOptions join(String... via) {
        return with(new FleetSettings(fleet.zone, PeerList.normalize(List.of(via)), fleet.replaceAfter));
    }

    /**
     * Rebuilds the replicas of a host on other hosts once it has been down for this long, two groups at a time. Nothing
     * moves while several hosts, and at least a third of all, are down. The controller's setting counts, so give all
     * hosts the same. Default: never.
     */
    public HostOptions replaceAfter(Duration downtime) {
        if (Objects.requireNonNull(downtime, "downtime").isNegative() || downtime.isZero()) {
            throw new IllegalArgumentException(
                    "The time after which a host is replaced must be positive, but was " + downtime + ".");
        }
        return with(new FleetSettings(fleet.zone, fleet.join, downtime));
    }

    private HostOptions with(FleetSettings changed) {
        return new HostOptions(maxGroups, threads, diskThreads, blockingGroups, blockingThreads, changed);
    }

    public String zone() {
        return fleet.zone;
    }

    /** Returns the addresses that were passed to {@link #join}. */
    public List<String> joinAddresses() {
        return fleet.join;
    }

    public @Nullable Duration replaceAfter() {
        return fleet.replaceAfter;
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

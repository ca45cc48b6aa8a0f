package dev.pando.cli.support;

import dev.pando.Member;
import dev.pando.NotDoneException;
import dev.pando.Usage;
import dev.pando.recipes.Quota;
import dev.pando.recipes.ReplicatedLock;
import dev.pando.recipes.ReplicatedMap;
import dev.pando.recipes.ReplicatedQueue;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Maps, lock tables and queues live on the heap, so clients could fill it. Each of them therefore has a quota: a
 * replicated size limit, past which writes are rejected. Its default quota applies unless an operator has set one.
 *
 * <p>This class keeps all of them within the process's {@code --map-memory}. It scans their sizes, asks
 * {@link MapBudget} which default quotas should change, and writes those of the state machines that this process leads.
 * It polls on its own thread, so it slows no write, and a scan wakes no idle Raft group.
 */
public final class DefaultQuotas {
    private static final Logger LOG = LoggerFactory.getLogger(DefaultQuotas.class);
    private static final long SECOND_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long IDLE_SCAN_NANOS = 2 * SECOND_NANOS;

    // The back-off after a failed change of a quota, for a state machine that has grown since, and for any other.
    private static final long GROWING_RETRY_NANOS = SECOND_NANOS / 5;
    private static final long IDLE_RETRY_NANOS = 60 * SECOND_NANOS;

    private static final long MIN_INTERVAL_MS = 20;
    private static final long MAX_INTERVAL_MS = 200;

    /** Makes the interval about the time in which writes of 500 MB/s fill an eighth of the budget. */
    private static final long BUDGET_BYTES_PER_INTERVAL_MS = 4 << 20;

    /** Makes the interval longer where many replicas make a scan expensive. */
    private static final int REPLICAS_PER_INTERVAL_MS = 20;

    private static final int SIGNIFICANT_GROWTH_BYTES = 1024;

    // The fractions of a quota in use at which a warning is logged, and at which another one becomes possible.
    private static final double WARN_ABOVE = 0.9;
    private static final double RESET_WARNING_AT = 0.8;

    private final Map<String, Recipe> recipes;
    private final Set<Replica> replicas = ConcurrentHashMap.newKeySet();
    private final AtomicBoolean hasWarned = new AtomicBoolean();

    // The fields below belong to the polling thread.
    private MapBudget budget;
    private final Set<String> namesWarnedAsFull = new HashSet<>();
    private long scannedNanos = System.nanoTime();

    /** Recent growth of the maps, which decays with a time constant of one second. */
    private double growthBytes;

    private DefaultQuotas(Map<String, Recipe> recipes, MapBudget budget) {
        this.recipes = recipes;
        this.budget = budget;
    }

    /** Starts a thread that ends when the member or host has stopped. */
    public static DefaultQuotas start(Map<String, Recipe> recipes, long limitBytes, CompletableFuture<?> stopped) {
        DefaultQuotas quotas = new DefaultQuotas(recipes, MapBudget.of(limitBytes));
        Thread.ofPlatform().daemon().name("pando-quotas").start(() -> quotas.poll(stopped));
        return quotas;
    }

    /** Includes a member's recipes until the member stops. Called by any thread. */
    public void add(Member member) {
        recipes.forEach((name, recipe) -> {
            if (recipe != Recipe.COUNTER) {
                Replica replica = new Replica(member, name, recipe);
                replicas.add(replica);
                var unused = member.closed().whenComplete((done, failure) -> replicas.remove(replica));
            }
        });
    }

    private void poll(CompletableFuture<?> stopped) {
        long scannedHeapBytes = 0;
        while (!stopped.isDone()) {
            long heapBytes =
                    Runtime.getRuntime().totalMemory() - Runtime.getRuntime().freeMemory();
            if (isScanDue(heapBytes - scannedHeapBytes)) {
                scannedHeapBytes = heapBytes;
                scan();
            }
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(intervalMs()));
        }
    }

    /** Maps cannot grow without allocating, so they are rarely scanned while the heap's use stays the same. */
    private boolean isScanDue(long heapChangeBytes) {
        long significantHeapChange = budget.limitBytes() / 64;
        boolean isGrowing = growthBytes >= SIGNIFICANT_GROWTH_BYTES;
        boolean hasHeapChanged = Math.abs(heapChangeBytes) > significantHeapChange;
        return isGrowing || hasHeapChanged || System.nanoTime() - scannedNanos > IDLE_SCAN_NANOS;
    }

    private long intervalMs() {
        long forBudget = budget.limitBytes() / BUDGET_BYTES_PER_INTERVAL_MS;
        long forReplicas = replicas.size() / REPLICAS_PER_INTERVAL_MS;
        long wanted = Math.max(forBudget, forReplicas);
        return Math.min(MAX_INTERVAL_MS, Math.max(MIN_INTERVAL_MS, wanted));
    }

    private void scan() {
        long nowNanos = System.nanoTime();
        double elapsedSeconds = (double) (nowNanos - scannedNanos) / SECOND_NANOS;
        growthBytes *= Math.exp(-elapsedSeconds);
        scannedNanos = nowNanos;
        List<Usage> usages = new ArrayList<>();
        for (Replica replica : replicas) {
            Usage before = replica.usage;
            Usage usage = replica.member.usage().get(replica.name);
            replica.usage = usage;
            if (usage != null) {
                usages.add(usage);
                growthBytes += before == null ? 0 : usage.bytes() - before.bytes();
            }
        }
        growthBytes = Math.max(0, growthBytes);
        budget = budget.next(usages, (long) growthBytes);
        replicas.forEach(Replica::updateQuota);
        recipes.forEach(this::warnIfFull);
    }

    /** Warns again only after all replicas have had a fifth of their quotas free. */
    private void warnIfFull(String name, Recipe recipe) {
        double highest = replicas.stream()
                .filter(replica -> replica.name.equals(name))
                .mapToDouble(Replica::usedFraction)
                .max()
                .orElse(0);
        if (highest <= RESET_WARNING_AT) {
            namesWarnedAsFull.remove(name);
        } else if (highest > WARN_ABOVE && !namesWarnedAsFull.contains(name)) {
            namesWarnedAsFull.add(name);
            LOG.warn(
                    "The {} '{}'{} is at {}% of its quota. Delete data, or see `pando quota` and --map-memory.",
                    recipe.noun, name, recipe == Recipe.MAP ? ", or a shard of it," : "", Math.round(100 * highest));
        }
    }

    /** One state machine on one member. A host has a member for each of its Raft groups. */
    private final class Replica {
        private final Member member;
        private final String name;
        private final Recipe recipe;

        /** The size and quota at the last scan, or null if the member has not reported them. */
        private @Nullable Usage usage;

        // The latest change of the quota, its time, and the map's size then.
        private @Nullable CompletableFuture<?> write;
        private long writtenNanos;
        private long writtenAtBytes;

        Replica(Member member, String name, Recipe recipe) {
            this.member = member;
            this.name = name;
            this.recipe = recipe;
        }

        private Quota quota() {
            return switch (recipe) {
                case MAP -> ReplicatedMap.of(member, name).quota();
                case LOCKS -> ReplicatedLock.of(member, name).quota();
                case QUEUE -> ReplicatedQueue.of(member, name).quota();
                case COUNTER -> throw new IllegalStateException("A counter has no quota.");
            };
        }

        double usedFraction() {
            return usage == null ? 0 : usage.bytes() / (usage.quotaBytes() + 1.0);
        }

        void updateQuota() {
            Usage current = usage;
            if (current == null || !mayWrite(current)) {
                return;
            }
            OptionalLong quota = budget.correction(current);
            if (quota.isPresent() && member.isLeader()) {
                writtenNanos = scannedNanos;
                writtenAtBytes = current.bytes();
                // Inside thenCompose, an exception fails the future instead of ending the polling thread.
                write = CompletableFuture.completedFuture(quota.getAsLong())
                        .thenCompose(bytes -> quota().setDefaultAsync(bytes))
                        .whenComplete((stored, failure) -> {
                            if (failure != null) {
                                report(ErrorReport.unwrapped(failure));
                            }
                        });
            }
        }

        /** Allows one change of the quota in flight, and backs off after a failed one. */
        private boolean mayWrite(Usage current) {
            if (write != null && write.isCompletedExceptionally()) {
                boolean hasGrown = current.bytes() > writtenAtBytes;
                long backOffNanos = hasGrown ? GROWING_RETRY_NANOS : IDLE_RETRY_NANOS;
                return scannedNanos - writtenNanos > backOffNanos;
            }
            return write == null || write.isDone();
        }

        /** Logs a failed change. Only the first rejection in this process is a warning. Called by any thread. */
        private void report(Throwable failure) {
            boolean isFirstRejection = false;
            if (failure instanceof NotDoneException && member.isLeader()) {
                isFirstRejection = hasWarned.compareAndSet(false, true);
            }
            if (isFirstRejection) {
                LOG.warn(
                        "The {} '{}' has no default quota yet, so clients can fill the heap. {}",
                        recipe.noun,
                        name,
                        failure.getMessage());
            } else {
                LOG.debug("Could not set the default quota of the {} '{}' on {}.", recipe.noun, name, member, failure);
            }
        }
    }
}

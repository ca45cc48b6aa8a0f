package dev.pando.cli.support;

import dev.pando.Member;
import dev.pando.NotDoneException;
import dev.pando.Usage;
import dev.pando.recipes.Quota;
import dev.pando.recipes.ReplicatedLock;
import dev.pando.recipes.ReplicatedMap;
import dev.pando.recipes.ReplicatedQueue;
import java.util.HashSet;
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
 * Keeps the maps, lock tables and queues of a process within one {@link MapBudget}, by setting the default quotas of
 * those that it leads. It polls their sizes on its own thread, which costs a write nothing and wakes no idle group.
 */
public final class DefaultQuotas {
    private static final Logger LOG = LoggerFactory.getLogger(DefaultQuotas.class);
    private static final long SECOND_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long IDLE_SCAN_NANOS = 2 * SECOND_NANOS;
    private static final long IDLE_RETRY_NANOS = 60 * SECOND_NANOS;

    private final Map<String, Recipe> recipes;
    private final Set<Replica> replicas = ConcurrentHashMap.newKeySet();
    private final AtomicBoolean hasWarned = new AtomicBoolean();

    // The fields below belong to the polling thread.
    private MapBudget budget;
    private final Set<String> full = new HashSet<>();
    private long scannedNanos = System.nanoTime();

    /** Recent growth of the maps, which decays with a time constant of one second. */
    private double growthBytes;

    private DefaultQuotas(Map<String, Recipe> recipes, long limitBytes) {
        this.recipes = recipes;
        this.budget = new MapBudget(limitBytes, 0, 0, false);
    }

    /** Starts a thread that ends when the member or host has stopped. */
    public static DefaultQuotas start(Map<String, Recipe> recipes, long limitBytes, CompletableFuture<?> stopped) {
        DefaultQuotas quotas = new DefaultQuotas(recipes, limitBytes);
        Thread thread = new Thread(() -> quotas.poll(stopped), "pando-quotas");
        thread.setDaemon(true);
        thread.start();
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

    /** Maps cannot grow without allocating, so they are rarely scanned while the heap's use stays the same. */
    private void poll(CompletableFuture<?> stopped) {
        long scannedHeapBytes = 0;
        while (!stopped.isDone()) {
            long heapBytes =
                    Runtime.getRuntime().totalMemory() - Runtime.getRuntime().freeMemory();
            if (growthBytes >= 1024
                    || Math.abs(heapBytes - scannedHeapBytes) > budget.limitBytes() / 64
                    || System.nanoTime() - scannedNanos > IDLE_SCAN_NANOS) {
                scannedHeapBytes = heapBytes;
                scan();
            }
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(intervalMs()));
        }
    }

    /** About the time in which 500 MB/s fill an eighth of the budget, but longer where a scan is expensive. */
    private long intervalMs() {
        return Math.min(200, Math.max(20, Math.max(budget.limitBytes() >> 22, replicas.size() / 20)));
    }

    private void scan() {
        long nowNanos = System.nanoTime();
        growthBytes *= Math.exp((double) (scannedNanos - nowNanos) / SECOND_NANOS);
        scannedNanos = nowNanos;
        long total = 0;
        for (Replica replica : replicas) {
            Usage before = replica.usage;
            Usage usage = replica.member.usage().get(replica.name);
            replica.usage = usage;
            if (usage != null) {
                total += usage.bytes();
                growthBytes += before == null ? 0 : usage.bytes() - before.bytes();
            }
        }
        growthBytes = Math.max(0, growthBytes);
        budget = budget.next(total, replicas.size(), (long) growthBytes);
        replicas.forEach(Replica::correct);
        recipes.forEach(this::warnIfFull);
    }

    /** Warns again only after all replicas have had a fifth of their quotas free. */
    private void warnIfFull(String name, Recipe recipe) {
        double highest = replicas.stream()
                .filter(replica -> replica.name.equals(name))
                .map(replica -> replica.usage)
                .mapToDouble(usage -> usage == null ? 0 : usage.bytes() / (usage.quotaBytes() + 1.0))
                .max()
                .orElse(0);
        if (highest <= 0.8) {
            full.remove(name);
        } else if (highest > 0.9 && full.add(name)) {
            LOG.warn(
                    "The {} '{}'{} is at {}% of its quota. Delete data, or see `pando quota` and --map-memory.",
                    recipe.noun, name, recipe == Recipe.MAP ? ", or a shard of it," : "", Math.round(100 * highest));
        }
    }

    private final class Replica {
        private final Member member;
        private final String name;
        private final Recipe recipe;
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

        void correct() {
            Usage current = usage;
            if (current == null || !mayWrite(current)) {
                return;
            }
            OptionalLong quota = budget.correction(current);
            if (quota.isPresent() && member.isLeader()) {
                writtenNanos = scannedNanos;
                writtenAtBytes = current.bytes();
                write = CompletableFuture.completedFuture(quota.getAsLong())
                        .thenCompose(bytes -> quota().setDefaultAsync(bytes))
                        .whenComplete((stored, failure) -> {
                            if (failure != null) {
                                report(ErrorReport.unwrapped(failure));
                            }
                        });
            }
        }

        private boolean mayWrite(Usage current) {
            if (write != null && write.isCompletedExceptionally()) {
                return scannedNanos - writtenNanos
                        > (current.bytes() > writtenAtBytes ? SECOND_NANOS / 5 : IDLE_RETRY_NANOS);
            }
            return write == null || write.isDone();
        }

        private void report(Throwable failure) {
            if (failure instanceof NotDoneException && member.isLeader() && !hasWarned.getAndSet(true)) {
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

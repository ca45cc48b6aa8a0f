package dev.pando.bench.groups;

import dev.pando.Consistency;
import dev.pando.PandoClient;
import dev.pando.QuotaExceededException;
import dev.pando.recipes.QueueItem;
import dev.pando.recipes.ReplicatedLock;
import dev.pando.recipes.ReplicatedQueue;
import dev.pando.recipes.ShardedMap;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/** One round of the {@link Soak}, with a new client. Any failure other than a full quota ends the run. */
final class SoakRound implements AutoCloseable {
    private static final int BATCH = 32;
    private static final long PAUSE_MS = 50;
    private static final Duration WAIT = Duration.ofSeconds(30);
    private static final int QUEUE_QUOTA_BYTES = 2 << 20;
    private static final int LOCKS_QUOTA_BYTES = 64 << 10;
    private static final int REJECTIONS_UNTIL_FULL = 8 * BATCH;
    private static final int MIN_VALUE_BYTES = 16;
    private static final int VALUE_SIZES = 14;

    private final PandoClient hosts;
    private final ShardedMap map;
    private final ReplicatedLock locks;
    private final ReplicatedQueue queue;
    private final int number;

    // The acknowledged writes of this round.
    private final List<Integer> keys = new ArrayList<>();
    private final Set<Long> items = new HashSet<>();

    SoakRound(List<String> addresses, int number) {
        this.number = number;
        hosts = PandoClient.connect(addresses);
        map = ShardedMap.of(hosts, SoakHost.MAP, SoakHost.SHARDS);
        PandoClient work = hosts.group(SoakHost.WORK);
        locks = ReplicatedLock.of(work, SoakHost.LOCKS);
        queue = ReplicatedQueue.of(work, SoakHost.QUEUE);
    }

    void setQuotas() {
        long quarterOfHeap = Runtime.getRuntime().maxMemory() / 4;
        map.shards().forEach(shard -> shard.quota().set(quarterOfHeap / SoakHost.SHARDS));
        queue.quota().set(QUEUE_QUOTA_BYTES);
        locks.quota().set(LOCKS_QUOTA_BYTES);
    }

    /** Writes until the map, the queue and the lock table are full. Returns the number of acknowledged writes. */
    int overfill() throws InterruptedException {
        map.put("round/" + number, new byte[1]);
        List<Integer> leases = new ArrayList<>();
        overfill(i -> locks.tryLockAsync(key(i), "filler", SoakVictim.LEASE), (i, attempt) -> leases.add(i));
        overfill(i -> map.putAsync(key(i), value(i)), (i, version) -> keys.add(i));
        overfill(i -> queue.offerAsync(value(i)), (i, id) -> items.add(id));
        return keys.size() + items.size() + leases.size();
    }

    private static <T> void overfill(IntFunction<CompletableFuture<T>> write, BiConsumer<Integer, T> onAcknowledged)
            throws InterruptedException {
        int rejected = 0;
        for (int first = 0; rejected < REJECTIONS_UNTIL_FULL; first += BATCH) {
            List<CompletableFuture<T>> batch =
                    IntStream.range(first, first + BATCH).mapToObj(write).toList();
            for (int i = 0; i < BATCH; i++) {
                try {
                    onAcknowledged.accept(first + i, await(batch.get(i)));
                } catch (CompletionException e) {
                    if (!(e.getCause() instanceof QuotaExceededException)) {
                        throw e;
                    }
                    rejected++;
                }
            }
            Thread.sleep(PAUSE_MS);
        }
    }

    /** Checks and deletes what was written, and takes over the dead victim's items and lock. */
    void drain() throws InterruptedException {
        for (int first = 0; first < keys.size(); first += BATCH) {
            await(CompletableFuture.allOf(keys.stream()
                    .skip(first)
                    .limit(BATCH)
                    .map(this::checkAndRemove)
                    .toArray(CompletableFuture<?>[]::new)));
            Thread.sleep(PAUSE_MS);
        }
        Soak.require(map.size() == number, "The map does not hold exactly one key for each round.");
        while (!items.isEmpty()) {
            QueueItem item = queue.take(WAIT, WAIT)
                    .orElseThrow(() -> new IllegalStateException("The queue lost the items " + items + "."));
            boolean wasOffered = items.remove(item.id());
            Soak.require(wasOffered, "Unexpected " + item + ".");
            boolean isDone = queue.done(item.token());
            Soak.require(isDone, "The queue rejected the completion of " + item + ".");
        }
        locks.acquire(SoakVictim.LOCK, "survivor", WAIT, WAIT)
                .orElseThrow(() -> new IllegalStateException("A dead client still blocks the lock."))
                .close();
    }

    private CompletableFuture<Boolean> checkAndRemove(int i) {
        return map.getAsync(key(i), Consistency.LINEARIZABLE).thenCompose(found -> {
            Soak.require(
                    found.isPresent() && Arrays.equals(found.get().bytes(), value(i)),
                    "The map lost the write of " + key(i) + ".");
            return map.removeAsync(key(i));
        });
    }

    private static <T> T await(CompletableFuture<T> call) {
        return call.orTimeout(WAIT.toSeconds(), TimeUnit.SECONDS).join();
    }

    private String key(int i) {
        return number + "/" + i;
    }

    /** Returns from 16 bytes to 128 KiB. */
    private byte[] value(int i) {
        byte[] value = new byte[MIN_VALUE_BYTES << (i % VALUE_SIZES)];
        new SplittableRandom(key(i).hashCode()).nextBytes(value);
        return value;
    }

    @Override
    public void close() {
        map.close();
        hosts.close();
    }
}

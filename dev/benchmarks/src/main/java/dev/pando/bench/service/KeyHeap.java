package dev.pando.bench.service;

import dev.pando.CompactionPolicy;
import dev.pando.Raft;
import dev.pando.RaftOptions;
import dev.pando.bench.service.Sales.Receipt;
import dev.pando.bench.service.Sales.Sell;
import dev.pando.service.Handlers;
import dev.pando.service.ServiceClient;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.lang.management.MemoryUsage;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Prints the live heap of three members while new request keys arrive at a fixed rate, and old ones expire. */
final class KeyHeap {
    private static final int SECONDS = Integer.getInteger("seconds", 40);
    private static final int SAMPLE_SECONDS = 4;
    private static final Duration KEY_TIME = Duration.ofSeconds(10);
    private static final int BATCHES_PER_SECOND = 10;
    private static final int BATCH_KEYS = 200;

    private KeyHeap() {}

    static void run(Path scratch) throws IOException, InterruptedException {
        Handlers<Sales, Sales> handlers = Sales.asService(KEY_TIME);
        // The log also takes heap until it is compacted, which by default would not happen in so short a run.
        RaftOptions options = Raft.options().segmentBytes(1 << 20).compaction(CompactionPolicy.bySize(1 << 20));
        try (ThreeMembers members = new ThreeMembers(scratch, handlers.register(options))) {
            measure(handlers.service().of(members.leader()));
        }
    }

    private static void measure(ServiceClient service) throws InterruptedException {
        System.out.printf(
                Locale.ROOT,
                "Up to %,d keys a second, kept for %d s.%n",
                BATCH_KEYS * BATCHES_PER_SECOND,
                KEY_TIME.toSeconds());
        System.out.println("seconds  keys used  live heap of three members");
        long startNanos = System.nanoTime();
        report(startNanos, 0);
        for (long batch = 1; batch <= (long) SECONDS * BATCHES_PER_SECOND; batch++) {
            // A late batch is not made up for, because a burst would raise the number of live keys.
            long dueNanos = System.nanoTime() + 1_000_000_000 / BATCHES_PER_SECOND;
            submitBatch(service);
            TimeUnit.NANOSECONDS.sleep(dueNanos - System.nanoTime());
            if (batch % (SAMPLE_SECONDS * BATCHES_PER_SECOND) == 0) {
                report(startNanos, batch * BATCH_KEYS);
            }
        }
    }

    private static void submitBatch(ServiceClient service) {
        List<CompletableFuture<Receipt>> pending = new ArrayList<>();
        for (int i = 0; i < BATCH_KEYS; i++) {
            pending.add(service.withKey(UUID.randomUUID().toString()).submitAsync(Sell.numbered(i)));
        }
        pending.forEach(CompletableFuture::join);
    }

    private static void report(long startNanos, long keys) {
        double seconds = (System.nanoTime() - startNanos) / 1e9;
        System.gc();
        long bytes = 0;
        for (MemoryPoolMXBean pool : ManagementFactory.getMemoryPoolMXBeans()) {
            MemoryUsage afterCollection = pool.getCollectionUsage(); // null for a pool outside the heap
            bytes += afterCollection == null ? 0 : afterCollection.getUsed();
        }
        System.out.printf(Locale.ROOT, "%7.0f  %,9d  %.1f MiB%n", seconds, keys, bytes / 1_048_576.0);
    }
}

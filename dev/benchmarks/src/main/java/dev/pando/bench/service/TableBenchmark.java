package dev.pando.bench.service;

import static dev.pando.bench.service.OverloadBenchmark.liveHeapBytes;

import dev.pando.Member;
import dev.pando.Raft;
import dev.pando.Usage;
import dev.pando.service.Command;
import dev.pando.service.Handlers;
import dev.pando.service.Service;
import dev.pando.service.ServiceClient;
import dev.pando.service.Table;
import dev.pando.service.Tables;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;

/**
 * Compares tables on the heap with {@code onHeap}: their {@link Rates}, and then their memory and snapshots with many
 * rows. The argument is a scratch directory; the script {@code tables} passes it.
 */
public final class TableBenchmark {
    private static final int ROWS = Integer.getInteger("rows", 1_000_000);
    private static final int ROWS_PER_COMMAND = 2_000;

    /** Odd, so that multiplying by it scatters the keys without repeating one. */
    private static final long SCATTER = 0x9E3779B97F4A7C15L;

    private static final Service SERVICE = Service.named("jobs").command("add", Add.class);
    private static final Table<Long, Job> JOBS = Table.of("jobs", Long.class, Job.class);

    record Job(String customer, Instant due, int tries) {}

    record Add(int first, int count) implements Command<Void> {
        void addTo(BiConsumer<Long, Job> jobs) {
            for (int i = first; i < first + count; i++) {
                jobs.accept(
                        i * SCATTER, new Job("customer-" + i, Instant.ofEpochSecond(1_800_000_000L + i), count % 3));
            }
        }
    }

    record Jobs(Map<Long, Job> byId) {}

    private TableBenchmark() {}

    public static void main(String[] args) throws IOException {
        Path scratch = Path.of(args[0]);
        Rates.runWithTables(scratch);
        if (ROWS == 0) {
            return;
        }
        System.out.printf(Locale.ROOT, "%nOne member with %,d rows.%n", ROWS);
        System.out.println("state   live heap, MB  encoded, MB  snapshot, s  slowest command, ms");
        measure(
                "tables",
                scratch,
                SERVICE.transactional(Tables.onHeap(JOBS))
                        .onVoidCommand(Add.class, (tx, add) -> add.addTo((id, job) -> tx.put(JOBS, id, job))));
        measure(
                "onHeap",
                scratch,
                SERVICE.onHeap(() -> new Jobs(new TreeMap<>()))
                        .onVoidCommand(Add.class, (jobs, add) -> add.addTo(jobs.byId()::put)));
    }

    private static void measure(String name, Path scratch, Handlers<?, ?> handlers) throws IOException {
        Path directory = Files.createTempDirectory(scratch, name);
        long emptyBytes = liveHeapBytes();
        try (Member member =
                handlers.register(Raft.options()).dataDir(directory).start("127.0.0.1:0")) {
            ServiceClient jobs = SERVICE.of(member);
            for (int first = 0; first < ROWS; first += ROWS_PER_COMMAND) {
                jobs.submit(new Add(first, ROWS_PER_COMMAND));
            }
            member.compactAsync().join(); // also warms up the snapshot's code
            long heapBytes = liveHeapBytes() - emptyBytes;
            Usage usage = member.usage().get(SERVICE.name());

            jobs.submit(new Add(0, 1));
            long startNanos = System.nanoTime();
            long slowestNanos = slowestCommandUntil(member.compactAsync(), jobs);
            System.out.printf(
                    Locale.ROOT,
                    "%-6s  %13.0f  %11s  %11.1f  %,19.0f%n",
                    name,
                    heapBytes / 1e6,
                    usage == null ? "" : Math.round(usage.bytes() / 1e6),
                    (System.nanoTime() - startNanos) / 1e9,
                    slowestNanos / 1e6);
        }
    }

    private static long slowestCommandUntil(CompletableFuture<?> snapshot, ServiceClient jobs) {
        long slowestNanos = 0;
        for (int row = 1; !snapshot.isDone(); row++) {
            long startNanos = System.nanoTime();
            jobs.submit(new Add(row, 1));
            slowestNanos = Math.max(slowestNanos, System.nanoTime() - startNanos);
        }
        snapshot.join();
        return slowestNanos;
    }
}

package dev.pando.bench.service;

import dev.pando.Raft;
import dev.pando.bench.service.SqliteBenchmark.Insert;
import dev.pando.service.Handlers;
import dev.pando.service.Service;
import dev.pando.service.ServiceClient;
import dev.pando.sqlite.Sqlite;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.sql.Connection;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;

/**
 * Shows the heap while callers outpace the slow handler of a transactional service. The argument is a scratch
 * directory; the script {@code transactions} passes it.
 */
public final class TransactionBenchmark {
    private static final int TURN_SECONDS = Integer.getInteger("turn", 4);
    private static final int HEAP_SAMPLES = Integer.getInteger("heapSamples", 10);
    private static final int SLOW_HANDLER_MS = 5;
    private static final int CALLS_PER_MS = 10;

    private static final Sqlite DATABASE = Sqlite.schema(SqliteBenchmark.SCHEMA);
    private static final Service SERVICE = Service.named("notes").command("insert", Insert.class);

    private TransactionBenchmark() {}

    public static void main(String[] args) throws Exception {
        Path scratch = Path.of(args[0]);
        Handlers<Connection, Connection> slow = SERVICE.transactional(DATABASE)
                .onCommand(Insert.class, (db, insert) -> {
                    Thread.sleep(SLOW_HANDLER_MS);
                    return SqliteBenchmark.insert(db, insert);
                });
        try (ThreeMembers members = new ThreeMembers(scratch, slow.register(Raft.options()))) {
            overload(SERVICE.of(members.leader()));
        }
    }

    private static void overload(ServiceClient service) throws InterruptedException {
        System.out.printf(Locale.ROOT, "Calls of 1 KB that do not wait for a handler of %d ms.%n", SLOW_HANDLER_MS);
        System.out.println("seconds  submitted  succeeded   failed  live heap, MB");
        Insert insert = new Insert("x".repeat(1_000));
        LongAdder succeeded = new LongAdder();
        LongAdder failed = new LongAdder();
        long submitted = 0;
        for (int sample = 1; sample <= HEAP_SAMPLES; sample++) {
            long startNanos = System.nanoTime();
            while (System.nanoTime() - startNanos < TimeUnit.SECONDS.toNanos(TURN_SECONDS)) {
                var unused = service.submitAsync(insert)
                        .whenComplete((result, error) -> (error == null ? succeeded : failed).increment());
                submitted++;
                if (submitted % CALLS_PER_MS == 0) {
                    Thread.sleep(1);
                }
            }
            System.out.printf(
                    Locale.ROOT,
                    "%7d  %,9d  %,9d  %,7d  %13.1f%n",
                    sample * TURN_SECONDS,
                    submitted,
                    succeeded.sum(),
                    failed.sum(),
                    liveHeapBytes() / 1e6);
        }
    }

    static long liveHeapBytes() {
        System.gc();
        return ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed();
    }
}

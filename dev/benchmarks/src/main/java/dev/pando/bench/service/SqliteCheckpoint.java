package dev.pando.bench.service;

import dev.pando.service.ServiceClient;
import dev.pando.service.Store;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;

/** Measures how long the leader's checkpoint of a large database holds commands, and one caller's longest wait. */
final class SqliteCheckpoint {
    private static final int MEGABYTES = Integer.getInteger("megabytes", 1_000);

    /** The time that state machine threads have spent on checkpoints, and on the write-ahead log between batches. */
    private static final AtomicLong HELD_NANOS = new AtomicLong();

    private SqliteCheckpoint() {}

    @SuppressWarnings("unchecked") // the proxy forwards every call
    static Store<Connection, Connection> timed(Store<Connection, Connection> store) {
        InvocationHandler timing = (proxy, method, arguments) -> {
            long before = System.nanoTime();
            Object result = method.invoke(store, arguments);
            if (method.getName().equals("checkpoint") || method.getName().equals("endBatch")) {
                HELD_NANOS.addAndGet(System.nanoTime() - before);
            }
            return result;
        };
        return (Store<Connection, Connection>)
                Proxy.newProxyInstance(Store.class.getClassLoader(), new Class<?>[] {Store.class}, timing);
    }

    static void run(ThreeMembers members) {
        ServiceClient service = SqliteBenchmark.SERVICE.of(members.leader());
        for (int filled = 0; filled < MEGABYTES; filled += 10) {
            service.submit(new SqliteBenchmark.Fill());
        }
        HELD_NANOS.set(0);
        long startNanos = System.nanoTime();
        CompletableFuture<Long> endNanos = members.leader().compactAsync().thenApply(done -> System.nanoTime());
        long longestNanos = 0;
        long commands = 0;
        for (; !endNanos.isDone(); commands++) {
            long before = System.nanoTime();
            service.submit(SqliteBenchmark.NOTE);
            longestNanos = Math.max(longestNanos, System.nanoTime() - before);
        }
        double seconds = (endNanos.join() - startNanos) / 1e9;
        System.out.printf(
                Locale.ROOT,
                "A checkpoint of %,d MB on a heap of %d MiB took %.1f s. The longest of %,d commands took %.0f ms (%.2f%%).%n",
                MEGABYTES,
                Runtime.getRuntime().maxMemory() >> 20,
                seconds,
                commands,
                longestNanos / 1e6,
                longestNanos / 1e7 / seconds);
        System.out.printf(
                Locale.ROOT,
                "The stores held commands for %.0f ms (%.2f%%).%n",
                HELD_NANOS.get() / 1e6,
                HELD_NANOS.get() / 1e7 / seconds);
    }
}

package dev.pando.compare.etcd;

import static com.google.common.base.Verify.verify;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Callers that share one client, and each keep one call in flight. A failed call or wrong result fails the load. */
final class ClientLoad {
    private static final int KEYS_PER_CALLER = 16;
    private static final long HOLD_NANOS = 10_000;
    private static final int GRACE_SECONDS = 60;

    /** Runs lock holders, which could never overlap on a client's single callback thread. */
    private static final Executor HOLDERS = Executors.newCachedThreadPool();

    enum Kind {
        PUTS,
        GETS,
        LOCKS
    }

    private final Subject.Connection connection;
    private final Kind kind;
    private final List<Supplier<CompletableFuture<?>>> callers;
    private final AtomicBoolean isHeld = new AtomicBoolean();
    private final AtomicLong lastToken = new AtomicLong();

    /** The number of puts of each key. A key belongs to one caller, so its last value is known. */
    private final int[] versions;

    ClientLoad(Subject.Connection connection, Kind kind, int concurrency) throws Exception {
        this.connection = connection;
        this.kind = kind;
        versions = new int[concurrency * KEYS_PER_CALLER];
        // Gets need their keys. Otherwise, one put opens the connection.
        int initialKeys = kind == Kind.GETS ? versions.length : 1;
        await(0, IntStream.range(0, initialKeys).mapToObj(this::put));
        callers = IntStream.range(0, concurrency).mapToObj(this::caller).toList();
    }

    private Supplier<CompletableFuture<?>> caller(int number) {
        if (kind == Kind.LOCKS) {
            var contender = connection.contenders().apply(number);
            return () -> contender.get().thenComposeAsync(this::hold, HOLDERS);
        }
        return () -> {
            int key = number * KEYS_PER_CALLER + ThreadLocalRandom.current().nextInt(KEYS_PER_CALLER);
            if (kind == Kind.PUTS) {
                return put(key);
            }
            return get(key);
        };
    }

    /** Returns the calls per second that completed within this time. */
    double run(int seconds) throws Exception {
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(seconds);
        AtomicLong completed = new AtomicLong();
        await(seconds, callers.stream().map(caller -> repeat(caller, deadline, completed, new CompletableFuture<>())));
        return completed.doubleValue() / seconds;
    }

    /** Makes one call after another until the deadline, and then completes {@code end}, which it returns. */
    private static CompletableFuture<?> repeat(
            Supplier<CompletableFuture<?>> caller, long deadline, AtomicLong count, CompletableFuture<Boolean> end) {
        Runnable next = () -> {
            if (System.nanoTime() - deadline < 0) {
                count.incrementAndGet();
                repeat(caller, deadline, count, end);
            } else {
                end.complete(true);
            }
        };
        caller.get().thenRun(next).whenComplete((unused, failure) -> {
            if (failure != null) {
                end.completeExceptionally(failure);
            }
        });
        return end;
    }

    void readBack() throws Exception {
        IntStream written = IntStream.range(0, versions.length).filter(key -> versions[key] > 0);
        await(0, written.mapToObj(this::get));
    }

    private CompletableFuture<?> put(int key) {
        versions[key]++;
        return connection.put().apply("key" + key, value(key));
    }

    private CompletableFuture<?> get(int key) {
        return connection
                .get()
                .apply("key" + key)
                .thenAccept(value -> verify(Arrays.equals(value, value(key)), "Key %s has a wrong value.", key));
    }

    private byte[] value(int key) {
        return ByteBuffer.allocate(Subject.VALUE_BYTES)
                .putInt(key)
                .putInt(versions[key])
                .array();
    }

    private CompletableFuture<?> hold(Subject.Hold hold) {
        boolean wasHeld = isHeld.getAndSet(true);
        long previousToken = lastToken.getAndSet(hold.token());
        boolean isValid = !wasHeld && previousToken < hold.token();
        LockSupport.parkNanos(HOLD_NANOS);
        isHeld.set(false);
        return hold.release().get().thenRun(() -> verify(isValid, "Lock holders overlap or are out of order."));
    }

    private static void await(long expectedSeconds, Stream<CompletableFuture<?>> calls) throws Exception {
        CompletableFuture.allOf(calls.toArray(CompletableFuture<?>[]::new))
                .get(expectedSeconds + GRACE_SECONDS, TimeUnit.SECONDS);
    }
}

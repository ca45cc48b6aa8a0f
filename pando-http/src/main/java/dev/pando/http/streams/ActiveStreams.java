package dev.pando.http.streams;

import dev.pando.http.problem.Problem;
import dev.pando.http.problem.ProblemException;
import dev.pando.transport.tcp.DescriptorBudget;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;

/** Tracks all streams and waiting requests, limits their number, and sends keep-alives on idle ones. Thread-safe. */
public final class ActiveStreams {
    /** An eighth of the possible connections, up to this many, is kept for probes, renewals and releases. */
    private static final int MAX_RESERVED_CONNECTIONS = 256;

    private final Set<LongRequest> all = ConcurrentHashMap.newKeySet();
    private final AtomicInteger count = new AtomicInteger();
    private final int max;
    private final long keepAliveNanos;
    private final LongSupplier maxConnections;

    /**
     * @param keepAliveMs how long a stream may be idle before a keep-alive is sent
     * @param maxConnections how many connections the server's file descriptors allow now
     */
    public ActiveStreams(int max, long keepAliveMs, LongSupplier maxConnections) {
        this.max = max;
        this.maxConnections = maxConnections;
        this.keepAliveNanos = TimeUnit.MILLISECONDS.toNanos(keepAliveMs);
    }

    /** @throws ProblemException if the stream may not begin */
    void add(LongRequest stream) {
        long connections = maxConnections.getAsLong();
        long limit = Math.min(max, connections - Math.min(connections / 8, MAX_RESERVED_CONNECTIONS));
        if (count.incrementAndGet() > limit) {
            count.decrementAndGet();
            throw new ProblemException(
                    Problem.OVERLOADED,
                    "This member has reached its limit of " + limit
                            + " streaming clients and waiting requests; try another member."
                            + (limit < max ? " " + DescriptorBudget.ofProcess().exhaustedMessage() : ""));
        }
        all.add(stream);
    }

    void remove(LongRequest stream) {
        if (all.remove(stream)) {
            count.decrementAndGet();
        }
    }

    public int count() {
        return count.get();
    }

    /** Sends keep-alives on idle streams. Called periodically. */
    public void keepAlive() {
        long now = System.nanoTime();
        all.forEach(stream -> stream.keepAlive(now, keepAliveNanos));
    }

    /**
     * Ends the streams whose credential or grant is no longer valid. Called periodically, not just on reload, because
     * a stream may be added long after its request was authorized.
     */
    public void recheck() {
        for (LongRequest stream : all) {
            try {
                stream.admission().recheck();
            } catch (RuntimeException e) {
                stream.end(ProblemException.of(e));
            }
        }
    }

    public void endAll(ProblemException why) {
        all.forEach(stream -> stream.end(why));
    }
}

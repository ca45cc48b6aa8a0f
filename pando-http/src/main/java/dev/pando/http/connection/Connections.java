package dev.pando.http.connection;

import dev.pando.http.problem.Problem;
import dev.pando.http.problem.ProblemException;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Tracks all HTTP connections and limits the idle ones. A connection is idle unless it has an authorized request in
 * flight, and an idle connection is treated as unauthenticated. Idle connections time out, sooner when there are many.
 * Unauthenticated peers therefore cannot lock out probes or clients, while many real clients can still connect at once,
 * because they send a request promptly. Thread-safe.
 */
public final class Connections {
    private static final LinkedHashSet<ClientEndPoint> NONE = new LinkedHashSet<>();

    /** Above this many idle connections in total, the shorter timeout applies. */
    private static final int HIGH_IDLE_COUNT = 1_000;

    public static final int HIGH_IDLE_COUNT_PER_NETWORK = 500;

    /** Time allowed for a request's line and headers, or for the whole of a request that needs no authentication. */
    private static final long IDLE_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(30);

    /** The timeout under load. After a restart thousands of clients may reconnect, and serving them takes seconds. */
    private static final long IDLE_TIMEOUT_UNDER_LOAD_NANOS = TimeUnit.SECONDS.toNanos(10);

    /**
     * Limit on the total bytes of incomplete request headers on idle connections. Headers of a few bytes each take
     * thirty times their size on the heap.
     */
    public static final int MAX_HEAD_BYTES = 2 << 20;

    private final int maxIdle;
    private final int maxBusy;
    private final LongSupplier nanoTime;

    // Guarded by this.

    /** Idle connections by {@link ClientEndPoint#network}, longest idle first. */
    private final Map<InetAddress, LinkedHashSet<ClientEndPoint>> idle = new HashMap<>();

    private int idleCount;

    /** Total bytes of incomplete headers on idle connections. */
    private int headBytes;

    private int busyCount;

    /**
     * @param maxIdle the limit on idle connections; above it, each new connection evicts one
     * @param maxBusy the limit on authorized requests in flight
     */
    public Connections(int maxIdle, int maxBusy, LongSupplier nanoTime) {
        this.maxIdle = maxIdle;
        this.maxBusy = maxBusy;
        this.nanoTime = nanoTime;
    }

    void opened(ClientEndPoint client) {
        ClientEndPoint evicted;
        synchronized (this) {
            addIdle(client);
            evicted = idleCount <= maxIdle ? null : evictionCandidate();
        }
        if (evicted != null) {
            evicted.close();
        }
    }

    /** Returns the idle connection to close when descriptors run out, or null if none is idle. */
    synchronized @Nullable ClientEndPoint removeEvictionCandidate() {
        ClientEndPoint candidate = evictionCandidate();
        if (candidate != null) {
            removeIdle(candidate);
        }
        return candidate;
    }

    synchronized int busyCount() {
        return busyCount;
    }

    synchronized void closed(ClientEndPoint client) {
        removeIdle(client);
    }

    /**
     * Records received bytes. If the bytes that may be incomplete headers exceed the limit, closes the connections that
     * sent the most.
     */
    void received(ClientEndPoint client, int bytes) {
        List<ClientEndPoint> largest;
        synchronized (this) {
            client.latestBytes = bytes;
            if (!isIdle(client)) {
                return;
            }
            holdHead(client, client.unanswered > 0 ? bytes : client.headBytes + bytes);
            largest = headBytes > MAX_HEAD_BYTES ? largestHeads() : List.of();
        }
        largest.forEach(ClientEndPoint::close);
    }

    /** Records that a request's line and headers have arrived. Must be followed by {@link #responseSent}. */
    public synchronized void requestReceived(ClientEndPoint client) {
        client.unanswered++;
        if (removeIdle(client)) {
            addIdle(client);
            holdHead(client, client.latestBytes);
        }
    }

    public synchronized void responseSent(ClientEndPoint client) {
        client.unanswered--;
    }

    /** Returns whether a request on the connection awaits its response. */
    synchronized boolean hasRequest(ClientEndPoint client) {
        return client.unanswered > 0;
    }

    /**
     * Records that a request was authorized. Must be followed by {@link #ended}.
     *
     * @throws ProblemException if too many requests are in flight
     */
    public synchronized void requestAuthorized(ClientEndPoint client) {
        if (busyCount >= maxBusy) {
            throw new ProblemException(
                    Problem.OVERLOADED,
                    maxBusy + " requests are already in flight at this member, which is the limit; try another"
                            + " member.");
        }
        busyCount++;
        client.inFlight++;
        removeIdle(client);
    }

    /** Records that an authorized request completed or failed. The next request may have started already. */
    public synchronized void ended(ClientEndPoint client) {
        busyCount--;
        client.inFlight--;
        if (client.inFlight == 0 && client.isOpen()) {
            addIdle(client);
        }
    }

    /** Closes connections that have been idle for too long. Called periodically. */
    public void closeIdle() {
        long now = nanoTime.getAsLong();
        List<ClientEndPoint> expired = new ArrayList<>();
        synchronized (this) {
            idle.values().forEach(clients -> {
                boolean isUnderLoad = idleCount > HIGH_IDLE_COUNT || clients.size() > HIGH_IDLE_COUNT_PER_NETWORK;
                long timeoutNanos = isUnderLoad ? IDLE_TIMEOUT_UNDER_LOAD_NANOS : IDLE_TIMEOUT_NANOS;
                clients.stream()
                        .filter(client -> now - client.idleNanos > timeoutNanos)
                        .forEach(expired::add);
            });
        }
        expired.forEach(ClientEndPoint::close);
    }

    private void addIdle(ClientEndPoint client) {
        client.idleNanos = nanoTime.getAsLong();
        if (idle.computeIfAbsent(client.network(), network -> new LinkedHashSet<>())
                .add(client)) {
            idleCount++;
        }
    }

    private boolean isIdle(ClientEndPoint client) {
        return idle.getOrDefault(client.network(), NONE).contains(client);
    }

    private void holdHead(ClientEndPoint client, int bytes) {
        headBytes += bytes - client.headBytes;
        client.headBytes = bytes;
    }

    /** Picks the largest senders until half the header limit is free, so that this search is not repeated often. */
    private List<ClientEndPoint> largestHeads() {
        List<ClientEndPoint> largest = new ArrayList<>();
        List<ClientEndPoint> all = idle.values().stream()
                .flatMap(LinkedHashSet::stream)
                .sorted(Comparator.comparingInt(client -> -client.headBytes))
                .toList();
        for (ClientEndPoint client : all) {
            if (headBytes <= MAX_HEAD_BYTES / 2) {
                break;
            }
            holdHead(client, 0);
            largest.add(client);
        }
        return largest;
    }

    /** Returns whether the connection was idle. */
    private boolean removeIdle(ClientEndPoint client) {
        LinkedHashSet<ClientEndPoint> clients = idle.get(client.network());
        if (clients == null || !clients.remove(client)) {
            return false;
        }
        idleCount--;
        holdHead(client, 0);
        if (clients.isEmpty()) {
            idle.remove(client.network());
        }
        return true;
    }

    /** Returns the longest-idle connection of the network that has the most idle connections. */
    private @Nullable ClientEndPoint evictionCandidate() {
        return idle.values().stream()
                .max(Comparator.comparingInt(LinkedHashSet::size))
                .map(most -> most.iterator().next())
                .orElse(null);
    }
}

package dev.pando.applications;

import dev.pando.applications.Request.Post;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.locks.LockSupport;

/** Decides how long the application's work takes on one server, and reports its slow queries. Thread-safe. */
final class Pace implements Work {
    static final Duration COMMAND = Duration.ofMillis(10);
    static final Duration PASS = Duration.ofMillis(250);

    /** The account whose commands take no time. */
    static final String HISTORY_ACCOUNT = "history";

    /** The account whose commands are slow even when they are replayed. */
    static final String BULK_ACCOUNT = "bulk";

    private final Server server;
    private final Map<Integer, SlowQuery> queries;
    private final Map<Post, CountDownLatch> heldCommands = new ConcurrentHashMap<>();
    private volatile SlowSnapshot nextSnapshot;

    /** A snapshot that takes at least {@code time}, and then waits for its latch. */
    record SlowSnapshot(Duration time, CompletableFuture<Void> started, CountDownLatch latch) {}

    /** @param queries the cluster's slow queries, by their number of passes */
    Pace(Server server, Map<Integer, SlowQuery> queries) {
        this.server = server;
        this.queries = queries;
    }

    void hold(Post command, CountDownLatch latch) {
        heldCommands.put(command, latch);
    }

    SlowSnapshot slowDownNextSnapshot(Duration time) {
        SlowSnapshot snapshot = new SlowSnapshot(time, new CompletableFuture<>(), new CountDownLatch(1));
        nextSnapshot = snapshot;
        return snapshot;
    }

    /** Opens all latches, so that the member of a failed test can close. */
    void releaseAll() {
        heldCommands.values().forEach(CountDownLatch::countDown);
        if (nextSnapshot != null) {
            nextSnapshot.latch().countDown();
        }
    }

    @Override
    public void onCommand(Post post) {
        // The load keeps the members fully busy, so a member can catch up only if it applies commands faster than they
        // do.
        boolean isLive = server.isInService() && !post.account().equals(HISTORY_ACCOUNT);
        if (isLive || post.account().equals(BULK_ACCOUNT)) {
            take(COMMAND);
        }
        CountDownLatch latch = heldCommands.get(post);
        if (latch != null) {
            waitFor(latch);
        }
    }

    @Override
    public void onPass(int pass, int passes) {
        SlowQuery query = queries.get(passes);
        if (query != null && pass == 1) {
            query.onStart(server);
        }
        if (pass > 1) {
            take(PASS);
        }
        if (query != null && Thread.currentThread().isInterrupted()) {
            query.onInterrupt();
        }
    }

    @Override
    public void onQueryEnd(int passes) {
        SlowQuery query = queries.get(passes);
        if (query != null) {
            query.onEnd();
        }
    }

    @Override
    public void onSnapshot() {
        SlowSnapshot snapshot = nextSnapshot;
        if (snapshot != null && !snapshot.started().isDone()) {
            snapshot.started().complete(null);
            take(snapshot.time());
            waitFor(snapshot.latch());
        }
    }

    private static void take(Duration time) {
        long endNs = System.nanoTime() + time.toNanos();
        while (endNs - System.nanoTime() > 0 && !Thread.currentThread().isInterrupted()) {
            LockSupport.parkNanos(endNs - System.nanoTime());
        }
    }

    private static void waitFor(CountDownLatch latch) {
        try {
            latch.await();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}

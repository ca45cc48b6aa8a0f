package dev.pando.http.console;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.pando.Member;
import dev.pando.Raft;
import dev.pando.RaftOptions;
import dev.pando.http.HttpServer;
import dev.pando.recipes.ReplicatedCounter;
import dev.pando.recipes.ReplicatedLock;
import dev.pando.recipes.ReplicatedQueue;
import java.time.Duration;
import java.util.List;

/**
 * A member and its HTTP server, with something to show in each of the console's tables of locks, queues and counters.
 */
final class BusyRecipes implements AutoCloseable {
    static final Duration LEASE = Duration.ofMinutes(10);

    private static final int ITEMS = 12;
    private static final int DELIVERY_LIMIT = 2;
    private static final int DEAD_LETTERS = 2;
    private static final int TAKEN_ITEMS = 3;

    final Member member;
    final HttpServer server;
    final ReplicatedLock locks;
    final ReplicatedQueue queue;
    final ReplicatedCounter counter;

    BusyRecipes(String queueName) {
        RaftOptions options = ReplicatedLock.register(Raft.options().ephemeral(), "locks");
        member = ReplicatedCounter.register(ReplicatedQueue.register(options, queueName), "invoices")
                .start(":0");
        server = HttpServer.options()
                .locks("locks")
                .queues(List.of(queueName))
                .counters(List.of("invoices"))
                .start(member, ":0");
        locks = ReplicatedLock.of(member, "locks");
        queue = ReplicatedQueue.of(member, queueName);
        counter = ReplicatedCounter.of(member, "invoices");

        takeLocks();
        fillQueue();
        counter.add(10_482);
    }

    /** Leaves two locks held, one of them with two waiters. */
    private void takeLocks() {
        locks.acquireUnmanagedAsync("jobs/backup", "worker-1", LEASE, LEASE).join();
        List.of("worker-3", "worker-2")
                .forEach(owner -> locks.acquireUnmanagedAsync("jobs/backup", owner, LEASE, LEASE));
        locks.tryLock("scheduler", "api-2", LEASE);
    }

    /** Leaves 1 item delayed, 2 as dead letters, 3 taken and 6 ready. */
    private void fillQueue() {
        for (int i = 0; i < ITEMS; i++) {
            queue.offer(("Reminder to <user" + i + "@example.com>").getBytes(UTF_8));
        }
        queue.limitDeliveries(DELIVERY_LIMIT);
        long delayedToken = queue.take(LEASE).orElseThrow().token();
        queue.giveBack(delayedToken, LEASE);
        for (int i = 0; i < DEAD_LETTERS * DELIVERY_LIMIT; i++) {
            long token = queue.take(LEASE).orElseThrow().token();
            queue.giveBack(token);
        }
        for (int i = 0; i < TAKEN_ITEMS; i++) {
            queue.take(LEASE);
        }
    }

    @Override
    public void close() {
        server.close();
        member.close();
    }
}

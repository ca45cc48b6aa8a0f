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
import java.util.stream.IntStream;

/** A member with held locks, waiters, items in every state and a counter, and its console. */
final class BusyRecipes implements AutoCloseable {
    static final Duration LEASE = Duration.ofMinutes(10);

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

        locks.acquireUnmanagedAsync("jobs/backup", "worker-1", LEASE, LEASE).join();
        List.of("worker-3", "worker-2")
                .forEach(owner -> locks.acquireUnmanagedAsync("jobs/backup", owner, LEASE, LEASE));
        locks.tryLock("scheduler", "api-2", LEASE);
        IntStream.range(0, 12).forEach(i -> queue.offer(("Reminder to <user" + i + "@example.com>").getBytes(UTF_8)));
        queue.limitDeliveries(2);
        queue.giveBack(queue.take(LEASE).orElseThrow().token(), LEASE);
        IntStream.range(0, 4)
                .forEach(i -> queue.giveBack(queue.take(LEASE).orElseThrow().token()));
        IntStream.range(0, 3).forEach(i -> queue.take(LEASE));
        counter.add(10_482);
    }

    @Override
    public void close() {
        server.close();
        member.close();
    }
}

package dev.pando.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.pando.Listener;
import dev.pando.Member;
import dev.pando.Raft;
import dev.pando.RaftOptions;
import dev.pando.recipes.LockStatus;
import dev.pando.recipes.ReplicatedCounter;
import dev.pando.recipes.ReplicatedLock;
import dev.pando.recipes.ReplicatedQueue;
import java.io.IOException;
import java.net.Socket;
import java.util.List;
import java.util.function.BooleanSupplier;

/** A member that serves the lock table {@code locks}, the queue {@code jobs} and the counter {@code visits}. */
public final class RecipeServer implements AutoCloseable {
    public static final HttpOptions OPTIONS =
            HttpServer.options().locks("locks").queues(List.of("jobs")).counters(List.of("visits"));

    public final Member member;
    public final HttpServer server;
    public final Client client;
    public final ReplicatedLock locks;
    public final ReplicatedQueue jobs;

    public RecipeServer(HttpOptions options) {
        ServedMap map = new ServedMap("settings");
        member = map.register(register(Raft.options().ephemeral())).start(":0");
        server = options.map(map).start(member, ":0");
        client = new Client(server);
        locks = ReplicatedLock.of(member, "locks");
        jobs = ReplicatedQueue.of(member, "jobs");
    }

    public static RaftOptions register(RaftOptions options) {
        RaftOptions withLocks = ReplicatedLock.register(options, "locks");
        RaftOptions withQueue = ReplicatedQueue.register(withLocks, "jobs");
        return ReplicatedCounter.register(withQueue, "visits");
    }

    /** Sends a request without waiting for its response. */
    public static void send(Socket socket, String path, String json) throws IOException {
        String head = "POST " + path + " HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n"
                + "Content-Type: application/json\r\nContent-Length: " + json.length() + "\r\n\r\n";
        socket.getOutputStream().write((head + json).getBytes(UTF_8));
    }

    public void awaitWaiters(int count) {
        await(() -> waitersOfAllLocks() == count);
    }

    private int waitersOfAllLocks() {
        int maxLocks = 100;
        return locks.list("", null, maxLocks).stream()
                .mapToInt(LockStatus::waiting)
                .sum();
    }

    /** Waits for a condition on the replicated state, which is checked after each commit. */
    void await(BooleanSupplier condition) {
        try (Listener commits = member.log().listen(1)) {
            while (!condition.getAsBoolean()) {
                commits.next();
            }
        }
    }

    @Override
    public void close() {
        server.close();
        member.close();
    }
}

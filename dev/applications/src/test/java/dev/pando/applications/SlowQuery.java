package dev.pando.applications;

import dev.pando.applications.Request.Audit;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;

/** An audit of all accounts, with what the application has seen of it on any server. Thread-safe. */
final class SlowQuery {
    final Audit audit;

    private final List<Server> runs = new CopyOnWriteArrayList<>();
    private final CompletableFuture<Server> started = new CompletableFuture<>();
    private final CompletableFuture<Void> ended = new CompletableFuture<>();
    private volatile boolean wasInterrupted;

    SlowQuery(int passes) {
        audit = new Audit("", passes);
    }

    void onStart(Server server) {
        runs.add(server);
        started.complete(server);
    }

    void onInterrupt() {
        wasInterrupted = true;
    }

    boolean wasInterrupted() {
        return wasInterrupted;
    }

    void onEnd() {
        ended.complete(null);
    }

    /** Returns the servers on which the query has started, once for each run. */
    List<Server> runs() {
        return List.copyOf(runs);
    }

    Server awaitStart() {
        return Await.result("the query to start", started);
    }

    void awaitEnd() {
        Await.result("the abandoned query to end", ended);
    }
}

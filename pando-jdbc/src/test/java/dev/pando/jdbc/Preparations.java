package dev.pando.jdbc;

import dev.pando.RaftOptions;
import dev.pando.jdbc.internal.store.DriverProvider;
import dev.pando.jdbc.internal.store.DriverStore;
import dev.pando.sqlite.internal.connection.Extensions;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;

/** Observes the store of one member, and can keep that member from preparing staged commits. */
final class Preparations {
    private final Extensions extensions;
    private final Semaphore due = new Semaphore(0);
    private volatile CompletableFuture<Boolean> released = CompletableFuture.completedFuture(true);
    private volatile DriverStore store;

    Preparations(Extensions extensions) {
        this.extensions = extensions;
    }

    /** Returns the options of {@link SqlService}, with a store that this object observes. */
    RaftOptions optionsFor(String url, RaftOptions base) {
        DriverProvider plain = (DriverProvider) PandoDriver.database(url);
        DriverProvider observed = new DriverProvider(
                plain.service(),
                plain.options().with(extensions),
                plain.onOpen().andThen(this::onOpen),
                plain.committedLevel());
        return SqlService.handlers(observed).register(base);
    }

    private void onOpen(DriverStore opened) {
        store = opened;
        opened.staging.prepareOn(task -> Thread.ofPlatform().daemon().start(() -> {
            due.release();
            released.join();
            task.run();
        }));
    }

    DriverStore store() {
        return store;
    }

    void hold() {
        due.drainPermits();
        released = new CompletableFuture<>();
    }

    /** Returns once the member has all chunks of a commit. */
    void awaitDue() {
        due.acquireUninterruptibly();
    }

    void release() {
        released.complete(true);
    }
}

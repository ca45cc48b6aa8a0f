package dev.pando.jdbc;

import dev.pando.Member;
import dev.pando.RaftOptions;
import dev.pando.service.Command;
import dev.pando.service.Service;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;

/** A second service of one member, whose command keeps that member from evaluating and applying. */
final class Gate {
    record Close(String member) implements Command<Boolean> {}

    static final class NoState {}

    private static final Service SERVICE = Service.named("gate").command("close", Close.class);

    private final String name;
    private final Semaphore closed = new Semaphore(0);
    private final CompletableFuture<Boolean> opened = new CompletableFuture<>();

    Gate(String name) {
        this.name = name;
    }

    RaftOptions register(RaftOptions options) {
        return SERVICE.onHeap(NoState::new)
                .onCommand(Close.class, (state, close) -> waitIfNamed(close.member()))
                .register(options);
    }

    private boolean waitIfNamed(String member) {
        if (!member.equals(name)) {
            return true;
        }
        closed.release();
        return opened.join();
    }

    /** Returns once this gate's member has applied all earlier commands, and waits. A gate closes only once. */
    void close(Member via) {
        CompletableFuture<?> unused = SERVICE.of(via).submitAsync(new Close(name));
        closed.acquireUninterruptibly();
    }

    void open() {
        opened.complete(true);
    }
}

package dev.pando.runtime.statemachine;

import dev.pando.NotDoneException;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** A view, checkpoint or read that another thread works on. Its state machine stays open until it ends. Thread-safe. */
final class MachineUse {

    final HostedMachine<?, ?> machine;
    private volatile boolean isCancelled;

    /** The thread that is inside {@link #call}. Guarded by this. */
    private @Nullable Thread runner;

    /** Completes on the state machine loop. */
    final CompletableFuture<Boolean> cancelled = new CompletableFuture<>();

    MachineUse(HostedMachine<?, ?> machine) {
        this.machine = machine;
    }

    /** Runs the application's code unless the use is cancelled. A cancellation interrupts that code, and no other. */
    <T extends @Nullable Object> T call(Callable<T> code) throws Exception {
        synchronized (this) {
            check();
            runner = Thread.currentThread();
        }
        try {
            return code.call();
        } finally {
            synchronized (this) {
                runner = null;
                Thread.interrupted();
            }
            check(); // an interrupted scan may have returned a partial result
        }
    }

    void check() {
        if (isCancelled) {
            throw new NotDoneException("The snapshot was abandoned, because state " + machine.type()
                    + " is being closed. Nothing has changed.");
        }
    }

    boolean isCancelled() {
        return isCancelled;
    }

    void cancel() {
        synchronized (this) {
            isCancelled = true;
            if (runner != null) {
                runner.interrupt();
            }
        }
        cancelled.complete(true);
    }
}

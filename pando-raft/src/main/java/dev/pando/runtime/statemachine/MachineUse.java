package dev.pando.runtime.statemachine;

import dev.pando.NotDoneException;
import dev.pando.internal.Failures;
import dev.pando.internal.call.CallTracker;
import dev.pando.internal.call.MachineCall;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** A view, checkpoint or read that another thread works on. Its state machine stays open until it ends. Thread-safe. */
final class MachineUse {

    final HostedMachine<?, ?> machine;
    private volatile boolean isCancelled;

    /** The tracker of the loop that runs this use, and the number of its call; null until then. Guarded by this. */
    private @Nullable CallTracker tracker;

    private long callNumber;

    /** Completes on the state machine loop. */
    final CompletableFuture<Boolean> cancelled = new CompletableFuture<>();

    MachineUse(HostedMachine<?, ?> machine) {
        this.machine = machine;
    }

    /** Runs the application's code unless the use is cancelled. A cancellation interrupts that code, and no other. */
    <T extends @Nullable Object> T call(CallTracker calls, MachineCall call, Callable<T> code) throws Exception {
        try {
            T result = calls.call(machine.type().name(), call, () -> {
                begin(calls);
                return code.call();
            });
            machine.checkStore();
            return result;
        } catch (Throwable thrown) {
            throw Failures.rethrowContained(machine.explain(thrown));
        } finally {
            check(); // an interrupted scan may have returned a partial result
        }
    }

    private synchronized void begin(CallTracker calls) {
        check();
        tracker = calls;
        callNumber = calls.number();
    }

    /** Interrupts the application's code if it is running. */
    synchronized void interrupt() {
        if (tracker != null) {
            tracker.interrupt(callNumber);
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
        isCancelled = true;
        interrupt();
        cancelled.complete(true);
    }
}

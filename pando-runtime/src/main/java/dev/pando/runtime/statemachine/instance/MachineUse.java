package dev.pando.runtime.statemachine.instance;

import dev.pando.NotDoneException;
import dev.pando.internal.Failures;
import dev.pando.internal.call.CallTracker;
import dev.pando.internal.call.MachineCall;
import dev.pando.internal.loop.TaskAbandoned;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Work on a state machine instance outside the state machine loop: a concurrent read, or the writing of a snapshot.
 * {@code MachineLifecycle} keeps the instance open until all its uses have finished. When the instance must be closed,
 * the lifecycle cancels them, and the owner of each use then stops the application's code. Thread-safe.
 */
public final class MachineUse {

    public final HostedMachine<?, ?> machine;
    private volatile boolean isCancelled;

    /** The tracker of the loop that runs this use, and the number of its call; null until then. Guarded by this. */
    private @Nullable CallTracker tracker;

    private long callNumber;

    /** Completes, on the state machine loop, when the use is cancelled. */
    public final CompletableFuture<Boolean> cancelled = new CompletableFuture<>();

    public MachineUse(HostedMachine<?, ?> machine) {
        this.machine = machine;
    }

    /** Runs the application's code unless the use is cancelled. {@link #interrupt} reaches only that code. */
    public <T extends @Nullable Object> T call(CallTracker calls, MachineCall call, Callable<T> code) throws Exception {
        try {
            T result = calls.call(machine.type().name(), call, () -> {
                begin(calls);
                return code.call();
            });
            machine.checkStore();
            check(); // an interrupted scan may have returned a partial result
            return result;
        } catch (TaskAbandoned abandoned) {
            throw abandoned;
        } catch (Throwable thrown) {
            Throwable explained = machine.explain(thrown);
            check();
            throw Failures.rethrowContained(explained);
        }
    }

    private synchronized void begin(CallTracker calls) {
        check();
        tracker = calls;
        callNumber = calls.number();
    }

    /** Interrupts the application's code if it is running. */
    public synchronized void interrupt() {
        if (tracker != null) {
            tracker.interrupt(callNumber);
        }
    }

    /** Throws a {@link NotDoneException} if the use has been cancelled. */
    public void check() {
        if (isCancelled) {
            throw new NotDoneException("The snapshot was abandoned, because state " + machine.type()
                    + " is being closed. Nothing has changed.");
        }
    }

    public boolean isCancelled() {
        return isCancelled;
    }

    public void cancel() {
        isCancelled = true;
        cancelled.complete(true);
    }
}

package dev.pando.internal.call;

import dev.pando.internal.Failures;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Records the call into application code that one event loop is making, so that other threads can name and interrupt it.
 * No interrupt outlasts its call, whether it came from here or from the application. Calls do not nest.
 *
 * <p>The loop reads no clock and allocates nothing for a call. Each call has a number instead, and an observer that
 * sees the same number twice knows that the call has lasted since.
 *
 * <p>Every command makes several calls, so the loop also avoids storing references. With the G1 garbage collector, each
 * such store into a long-lived object costs a memory fence.
 */
public final class CallTracker {
    private static final MachineCall[] CALLS = MachineCall.values();
    private static final int NONE = -1;

    private final boolean ownsThread;
    private final AtomicLong number = new AtomicLong();

    /** The ordinal of the current call, or {@link #NONE}. */
    private final AtomicInteger running = new AtomicInteger(NONE);

    // Published by the write to running, and kept after the call.
    private @Nullable String machine;
    private @Nullable Thread runner;

    /** The ordinal of the current or last call. Used only by the loop. */
    private int last;

    /** Set under the lock before an interrupt. The call then takes the lock to end, and so waits for the interrupt. */
    private volatile boolean isInterrupting;

    private volatile long interruptedNumber = -1;
    private volatile @Nullable Runnable onNextCall;

    // Guarded by this.
    private long observedNumber;
    private long observedSinceNanos;

    /** Application code. */
    public interface Code<T extends @Nullable Object, E extends Exception> {
        T run() throws E;
    }

    /** Application code without a result. */
    public interface Action<E extends Exception> {
        void run() throws E;
    }

    /**
     * A call that has not returned.
     *
     * @param machine the name of the state machine; null if the call belongs to none
     * @param nanos the time since the call was first observed
     */
    public record Running(long number, @Nullable String machine, MachineCall call, long nanos) {
        /** Returns a sentence that names the call. */
        public String describe() {
            return (machine == null ? "The application" : "State machine '" + machine + "'") + " has been in " + call
                    + " for " + TimeUnit.NANOSECONDS.toSeconds(nanos) + " s.";
        }
    }

    public CallTracker() {
        this(true);
    }

    private CallTracker(boolean ownsThread) {
        this.ownsThread = ownsThread;
    }

    /** Returns a tracker for calls on one of the application's threads, whose interrupt status must stay as it is. */
    public static CallTracker onCallerThread() {
        return new CallTracker(false);
    }

    // Called by the loop

    /** Makes a call. What it throws is {@linkplain Failures#contained contained}. */
    public <T extends @Nullable Object, E extends Exception> T call(
            @Nullable String name, MachineCall what, Code<T, E> code) throws E {
        enter(name, what);
        try {
            return code.run();
        } catch (Throwable thrown) {
            throw Failures.rethrowContained(thrown);
        } finally {
            exit();
        }
    }

    /** Like {@link #call}, without a result. */
    public <E extends Exception> void run(@Nullable String name, MachineCall what, Action<E> action) throws E {
        call(name, what, () -> {
            action.run();
            return true;
        });
    }

    /** Begins a call, on a path that must not allocate. {@link #exit} must follow. */
    @SuppressWarnings("ReferenceEquality") // only avoids a store
    public void enter(@Nullable String name, MachineCall what) {
        if (machine != name) {
            machine = name;
        }
        if (runner != Thread.currentThread()) {
            runner = Thread.currentThread();
        }
        number.setRelease(number.getPlain() + 1);
        moveTo(what);
        Runnable task = onNextCall;
        if (task != null) {
            onNextCall = null;
            task.run();
        }
    }

    /** Notes that the current call continues in another of the application's methods. */
    @SuppressWarnings("EnumOrdinal") // never leaves the process; storing a reference costs a GC barrier
    public void moveTo(MachineCall what) {
        clearInterrupt();
        last = what.ordinal();
        running.setRelease(last);
    }

    /** Returns whether {@link #interrupt} has reached the current call, whose result then cannot be trusted. */
    public boolean wasInterrupted() {
        return interruptedNumber == number.getPlain();
    }

    public void exit() {
        running.set(NONE);
        if (isInterrupting) {
            synchronized (this) {
                isInterrupting = false;
            }
        }
        clearInterrupt();
    }

    private void clearInterrupt() {
        if (ownsThread) {
            Thread.interrupted();
        }
    }

    public MachineCall lastCall() {
        return CALLS[last];
    }

    // Called by any thread

    /** Returns the number of the current or last call. */
    public long number() {
        return number.get();
    }

    /** Returns the current call, or null if there is none. */
    public synchronized @Nullable Running observe(long nowNanos) {
        int call = running.get();
        if (call == NONE) {
            return null;
        }
        long current = number.get();
        if (current != observedNumber) {
            observedNumber = current;
            observedSinceNanos = nowNanos;
        }
        return new Running(current, machine, CALLS[call], nowNanos - observedSinceNanos);
    }

    /** Interrupts the call with this number, unless it has ended. */
    public synchronized void interrupt(long callNumber) {
        boolean wasInterrupting = isInterrupting;
        isInterrupting = true;
        Thread thread = running.get() == NONE ? null : runner;
        if (thread != null && number.get() == callNumber) {
            interruptedNumber = callNumber;
            thread.interrupt();
        } else {
            isInterrupting = wasInterrupting;
        }
    }

    /** Sets a task that the loop runs once, before its next call; null for none. */
    public void onNextCall(@Nullable Runnable task) {
        onNextCall = task;
    }
}

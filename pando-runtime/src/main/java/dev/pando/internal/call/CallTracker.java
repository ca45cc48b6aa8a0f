package dev.pando.internal.call;

import dev.pando.internal.Failures;
import dev.pando.internal.loop.TaskAbandoned;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Application code, such as a state machine's {@code apply()}, runs on Pando's event loops and may never return. A
 * tracker records the call that one loop is making, so that other threads can name that call in a report, and interrupt
 * it. Calls do not nest. The loop's interrupt status is cleared after each call, whether this class or the application
 * has set it.
 *
 * <p>Every command makes several calls, so tracking must be cheap:
 *
 * <ul>
 *   <li>The loop reads no clock and allocates nothing. It numbers its calls instead. An observer that sees the same
 *       number twice knows that the call has lasted since the first observation.
 *   <li>The loop avoids storing references. With the G1 garbage collector, each such store into a long-lived object
 *       costs a memory fence.
 * </ul>
 */
public final class CallTracker {
    private static final MachineCall[] CALLS = MachineCall.values();
    private static final int NONE = -1;

    /** Whether the calls run on one of Pando's threads, whose interrupt status the tracker may clear. */
    private final boolean ownsThread;

    private final AtomicLong latestNumber = new AtomicLong();

    /** The ordinal of the current call, or {@link #NONE}. */
    private final AtomicInteger currentOrdinal = new AtomicInteger(NONE);

    // The write to currentOrdinal makes these two visible to other threads. They keep their values after the call.
    private @Nullable String machine;
    private @Nullable Thread loopThread;

    /** The ordinal of the current or last call. Used only by the loop. */
    private int lastOrdinal;

    /**
     * Keeps an interrupt from arriving after its call has ended. {@link #interrupt} sets this flag under the lock
     * before it looks at the call. If {@link #exit} sees the flag, it takes the lock, and so waits for the interrupt
     * before it clears the thread's status.
     */
    private volatile boolean isInterrupting;

    /** The number of the last call that was interrupted; -1 if none was. */
    private volatile long interruptedNumber = -1;

    private volatile @Nullable Runnable onNextCall;

    // The call that observe() last saw, and when it first saw that call. Guarded by this.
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
            String subject = machine == null ? "The application" : "State machine '" + machine + "'";
            return subject + " has been in " + call + " for " + TimeUnit.NANOSECONDS.toSeconds(nanos) + " s.";
        }
    }

    public CallTracker() {
        this(/* ownsThread= */ true);
    }

    private CallTracker(boolean ownsThread) {
        this.ownsThread = ownsThread;
    }

    /** Returns a tracker for calls on one of the application's threads, whose interrupt status must stay as it is. */
    public static CallTracker onCallerThread() {
        return new CallTracker(/* ownsThread= */ false);
    }

    // Called by the loop

    /** Makes a call. Rethrows its failure, or a {@linkplain Failures#contained substitute} if that is unsafe. */
    public <T extends @Nullable Object, E extends Exception> T call(
            @Nullable String name, MachineCall kind, Code<T, E> code) throws E {
        enter(name, kind);
        boolean isAbandoned = false;
        try {
            return code.run();
        } catch (TaskAbandoned abandoned) {
            isAbandoned = true; // another thread has ended this call, and may be in a later one
            throw abandoned;
        } catch (Throwable thrown) {
            throw Failures.rethrowContained(thrown);
        } finally {
            if (!isAbandoned) {
                exit();
            }
        }
    }

    /** Like {@link #call}, without a result. */
    public <E extends Exception> void run(@Nullable String name, MachineCall kind, Action<E> action) throws E {
        call(name, kind, () -> {
            action.run();
            return true;
        });
    }

    /** Begins a call, on a path that must not allocate. {@link #exit} must follow. */
    @SuppressWarnings("ReferenceEquality") // only avoids a store
    public void enter(@Nullable String name, MachineCall kind) {
        if (machine != name) {
            machine = name;
        }
        if (loopThread != Thread.currentThread()) {
            loopThread = Thread.currentThread();
        }
        latestNumber.setRelease(latestNumber.getPlain() + 1);
        moveTo(kind);
        Runnable task = onNextCall;
        if (task != null) {
            onNextCall = null;
            task.run();
        }
    }

    /** Notes that the current call continues in another of the application's methods. */
    @SuppressWarnings("EnumOrdinal") // never leaves the process; storing a reference costs a GC barrier
    public void moveTo(MachineCall kind) {
        clearInterrupt();
        lastOrdinal = kind.ordinal();
        currentOrdinal.setRelease(lastOrdinal);
    }

    /** Returns whether {@link #interrupt} has reached the current call, whose result then cannot be trusted. */
    public boolean wasInterrupted() {
        return interruptedNumber == latestNumber.getPlain();
    }

    /** Ends the call that {@link #enter} has begun. */
    public void exit() {
        currentOrdinal.set(NONE);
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
        return CALLS[lastOrdinal];
    }

    // Called by any thread

    /** Returns the number of the current or last call. */
    public long number() {
        return latestNumber.get();
    }

    /** Returns the current call, or null if there is none. */
    public synchronized @Nullable Running observe(long nowNanos) {
        int call = currentOrdinal.get();
        if (call == NONE) {
            return null;
        }
        long current = latestNumber.get();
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
        Thread thread = currentOrdinal.get() == NONE ? null : loopThread;
        if (thread != null && latestNumber.get() == callNumber) {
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

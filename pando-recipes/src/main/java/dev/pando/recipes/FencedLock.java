package dev.pando.recipes;

import dev.pando.InterruptedOperationException;
import dev.pando.recipes.call.Arguments;
import dev.pando.recipes.call.Durations;
import dev.pando.recipes.time.Deadlines;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.Lock;
import java.util.function.Function;

/**
 * A reentrant, cluster-wide {@link Lock} with a fencing token, obtained from {@link FencedLocks#get}. It belongs to the
 * thread that locked it, and its lease is renewed until that thread unlocks it. Threads of all processes receive it in
 * order of arrival. Within a JVM, an unlock happens-before the next successful lock.
 *
 * <p>Unlike a local lock, this lock can be {@linkplain #lost lost}, for example if its lease cannot be renewed. From then
 * on, {@link #token} and {@link #unlock} throw {@link IllegalMonitorStateException} on the former holder's thread.
 *
 * <p>The thread learns of the loss from that exception, or from {@link #isHeldByCurrentThread}. Until it has, an attempt
 * to reenter the lock throws the same exception. Afterwards the thread need not unlock, and its next locking call
 * acquires the lock with a new token.
 *
 * <p>The locking methods wait through elections. If they throw a {@link dev.pando.RaftException}, for example because the
 * member or client is closed, the thread does not hold the lock. This class is thread-safe.
 *
 * @apiNote Application API.
 */
public class FencedLock implements Lock {
    private static final Duration FOREVER = Duration.ofMillis(Deadlines.NEVER);

    /** How long even the shortest attempt waits for the cluster's response. */
    private static final long RESPONSE_TIMEOUT_MS = 3_000;

    /**
     * Makes an unlock happen-before the next lock in this JVM, which a round trip to the cluster does not. It is
     * written before each release and read after each acquisition. Its value has no meaning.
     */
    private static final AtomicLong RELEASES = new AtomicLong();

    private final FencedLocks locks;
    private final String name;
    private final Duration lease;

    FencedLock(FencedLocks locks, String name, Duration lease) {
        this.locks = locks;
        this.name = name;
        this.lease = lease;
    }

    /** Creates a lock that is interchangeable with another, for a subclass that adds a framework's lock interface. */
    protected FencedLock(FencedLock lock) {
        this(Arguments.required(lock, "lock").locks, lock.name, lock.lease);
    }

    /**
     * Returns a view of this lock that acquires it with another lease, of at least 100 ms. A thread may lock through one
     * view and unlock through another. Reentry does not change the lease.
     */
    public FencedLock withLease(Duration lease) {
        long leaseMs = Durations.toMs(lease, "lease", LeaseRenewer.MIN_LEASE_MS);
        return new FencedLock(locks, name, Duration.ofMillis(leaseMs));
    }

    /** Waits for the lock. An interrupted thread keeps its place in the queue, and its interrupt status. */
    @Override
    public void lock() {
        acquire(FOREVER, LockAcquisition::awaitUninterruptibly);
    }

    @Override
    public void lockInterruptibly() throws InterruptedException {
        acquireInterruptibly(FOREVER);
    }

    /** Acquires the lock if it is free. Also returns false if the cluster does not respond within 3 s. */
    @Override
    public boolean tryLock() {
        return acquire(Duration.ZERO, LockAcquisition::awaitUninterruptibly);
    }

    /** Waits for the lock. If the cluster does not respond, returns false after that time or 3 s, whichever is longer. */
    @Override
    public boolean tryLock(long time, TimeUnit unit) throws InterruptedException {
        return acquireInterruptibly(
                Duration.ofNanos(Arguments.required(unit, "unit").toNanos(Math.max(0, time))));
    }

    private boolean acquireInterruptibly(Duration timeout) throws InterruptedException {
        boolean wasInterrupted = Thread.interrupted();
        if (!wasInterrupted) {
            try {
                return acquire(timeout, LockAcquisition::await);
            } catch (InterruptedOperationException e) {
                Thread.interrupted(); // InterruptedException replaces the status
            }
        }
        throw new InterruptedException("The thread was interrupted while waiting for lock '" + name + "'.");
    }

    private boolean acquire(Duration timeout, Function<LockAcquisition, Optional<LockHandle>> wait) {
        FencedLocks.Hold hold = locks.find(name);
        if (hold != null && !hold.isLossKnown) {
            requireNotLost(hold);
            hold.count++;
            return true;
        }
        locks.end(name); // forgets a lost hold
        return requestFromCluster(timeout, wait);
    }

    private boolean requestFromCluster(Duration timeout, Function<LockAcquisition, Optional<LockHandle>> wait) {
        FencedLocks.Hold hold = locks.begin(name, lease, timeout);
        try {
            long timeoutMs = Durations.toMs(timeout, "timeout", 0);
            hold.acquisition.giveUpAfter(Math.max(timeoutMs, RESPONSE_TIMEOUT_MS));
            Optional<LockHandle> handle = wait.apply(hold.acquisition);
            if (handle.isPresent()) {
                long unused = RELEASES.get();
                hold.count = 1;
            }
            return hold.count > 0;
        } finally {
            if (hold.count == 0) {
                locks.end(name);
            }
        }
    }

    /**
     * Undoes one locking call. The last one releases the lock, like {@link LockHandle#close}.
     *
     * @throws IllegalMonitorStateException if this thread has not locked the lock, or has lost it
     */
    @Override
    public void unlock() {
        FencedLocks.Hold hold = ownHold();
        hold.count--;
        if (hold.count > 0) {
            requireNotLost(hold);
            return;
        }
        RELEASES.incrementAndGet();
        try {
            // A lost handle releases itself, so it is not closed: without a quorum, closing would delay the exception.
            LockHandle handle = requireNotLost(hold);
            handle.close();
        } finally {
            locks.end(name);
        }
    }

    /**
     * Returns the fencing token, which is higher than that of every earlier holder. Reentry does not change it.
     *
     * @throws IllegalMonitorStateException if this thread has not locked the lock, or has lost it
     */
    public long token() {
        return requireNotLost(ownHold()).token();
    }

    /** Returns whether this thread holds the lock now. Returns false before another holder can begin. */
    public boolean isHeldByCurrentThread() {
        FencedLocks.Hold hold = locks.find(name);
        if (hold == null) {
            return false;
        }
        boolean isHeld = hold.handle().isHeld();
        if (!isHeld) {
            locks.onLossKnown(name, hold);
        }
        return isHeld;
    }

    /**
     * Returns a future that completes when this thread loses the lock, as {@link LockHandle#lost} describes, or when
     * {@link FencedLocks#close} takes the lock away. It never completes if the thread unlocks first.
     *
     * @throws IllegalMonitorStateException if this thread has not locked the lock
     */
    public CompletableFuture<Void> lost() {
        return ownHold().handle().lost();
    }

    /** Always throws {@link UnsupportedOperationException}. */
    @Override
    public Condition newCondition() {
        throw new UnsupportedOperationException("A FencedLock has no conditions. Wait on a queue or a map instead.");
    }

    private FencedLocks.Hold ownHold() {
        FencedLocks.Hold hold = locks.find(name);
        if (hold == null) {
            throw new IllegalMonitorStateException("This thread does not hold the lock '" + name + "'.");
        }
        return hold;
    }

    /** Returns the hold's handle. If the lock is lost, records that this thread now knows of the loss, and throws. */
    private LockHandle requireNotLost(FencedLocks.Hold hold) {
        LockHandle handle = hold.handle();
        if (!handle.isHeld()) {
            locks.onLossKnown(name, hold);
            throw new IllegalMonitorStateException("This thread has lost the lock '" + name + "' with token "
                    + handle.token() + ", so another holder may have begun. Stop the work that the lock protects.");
        }
        return handle;
    }

    @Override
    public String toString() {
        return "FencedLock[" + name + "]";
    }
}

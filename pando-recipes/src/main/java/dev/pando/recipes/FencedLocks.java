package dev.pando.recipes;

import dev.pando.ClosedException;
import dev.pando.recipes.call.Arguments;
import dev.pando.recipes.call.Durations;
import dev.pando.recipes.thread.DaemonTimer;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Provides the locks of a {@link ReplicatedLock} as {@link FencedLock}s. Share one instance within a process: a thread
 * reenters a lock only through the instance that it locked it with. Only locks that are held or awaited take memory,
 * and the last 1,024 that were lost and never unlocked. This class is thread-safe.
 *
 * @apiNote Application API.
 */
public final class FencedLocks implements AutoCloseable {
    private static final int MAX_KNOWN_LOSSES = 1_024;

    private final ReplicatedLock locks;
    private final String owner;
    private final Duration defaultLease;
    private final Map<Key, Hold> holds = new ConcurrentHashMap<>();

    /**
     * The lost holds whose threads know of the loss, oldest first. Such a thread need not unlock, so the oldest holds
     * are forgotten to bound the memory. Guarded by itself.
     */
    private final Set<Key> knownLosses = new LinkedHashSet<>();

    /**
     * Held while a request is sent and added to {@link #holds}, so that {@link #close} misses none. Guards {@link
     * #isClosed}.
     */
    private final Object requests = new Object();

    private boolean isClosed;

    private record Key(String name, Thread thread) {}

    /** One thread's use of one lock, from its request until its last unlock. */
    static final class Hold {
        final LockAcquisition acquisition;

        /** The number of unlocks that the thread owes. Only that thread uses it. */
        long count;

        /** Whether the thread has learned that the lock is lost. Only that thread uses it. */
        boolean isLossKnown;

        private Hold(LockAcquisition acquisition) {
            this.acquisition = acquisition;
        }

        /** Returns the handle of a lock that has been acquired. */
        LockHandle handle() {
            return acquisition.result().join().orElseThrow();
        }
    }

    private FencedLocks(ReplicatedLock locks, String owner, Duration lease) {
        this.locks = Arguments.required(locks, "locks");
        this.owner = Arguments.text(owner, "owner");
        this.defaultLease = Duration.ofMillis(Durations.toMs(lease, "lease", LeaseRenewer.MIN_LEASE_MS));
    }

    /** Creates an instance that passes this owner and lease to {@link ReplicatedLock#acquire}. */
    public static FencedLocks of(ReplicatedLock locks, String owner, Duration lease) {
        return new FencedLocks(locks, owner, lease);
    }

    /** Returns a lock without acquiring it. All results for one name are interchangeable. */
    public FencedLock get(String name) {
        return new FencedLock(this, Arguments.text(name, "name"), defaultLease);
    }

    /** Returns the current thread's hold, or null. */
    @Nullable Hold find(String name) {
        return holds.get(new Key(name, Thread.currentThread()));
    }

    /** Requests a lock for the current thread, which must call {@link #end} eventually. */
    Hold begin(String name, Duration lease, Duration timeout) {
        synchronized (requests) {
            if (isClosed) {
                throw closed(name);
            }
            LockAcquisition acquisition = locks.acquisition(name, owner, lease, timeout, new DaemonTimer());
            Hold hold = new Hold(acquisition);
            holds.put(new Key(name, Thread.currentThread()), hold);
            return hold;
        }
    }

    /** Forgets the current thread's hold, if there is one. Does not release the lock. */
    void end(String name) {
        Key key = new Key(name, Thread.currentThread());
        synchronized (knownLosses) {
            knownLosses.remove(key);
            holds.remove(key);
        }
    }

    /** Records that the current thread has learned of the loss of its hold. */
    void onLossKnown(String name, Hold hold) {
        hold.isLossKnown = true;
        synchronized (knownLosses) {
            knownLosses.add(new Key(name, Thread.currentThread()));
            if (knownLosses.size() > MAX_KNOWN_LOSSES) {
                Key oldest = knownLosses.iterator().next();
                knownLosses.remove(oldest);
                holds.remove(oldest);
            }
        }
    }

    private static ClosedException closed(String name) {
        return new ClosedException("The lock '" + name + "' was not acquired, because its FencedLocks is closed.");
    }

    /**
     * Reports all held locks as {@linkplain FencedLock#lost lost}, releases them, and waits up to 5 s for the cluster to
     * confirm that. Waiting and later callers get a {@link ClosedException}. Call this method before closing the member
     * or client. It is idempotent.
     */
    @Override
    public void close() {
        synchronized (requests) {
            isClosed = true;
        }
        Map<Key, Hold> open = new LinkedHashMap<>(holds);
        // Waiters go first, so that none of them receives a lock that is released here.
        open.forEach((key, hold) -> hold.acquisition.result().completeExceptionally(closed(key.name)));
        open.forEach((key, hold) -> hold.acquisition.revoke(closed(key.name)));
        open.values().forEach(hold -> hold.acquisition.awaitRelease());
    }
}

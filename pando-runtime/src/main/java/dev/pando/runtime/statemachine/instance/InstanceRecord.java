package dev.pando.runtime.statemachine.instance;

import java.lang.ref.Reference;
import java.lang.ref.ReferenceQueue;
import java.lang.ref.WeakReference;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * A factory should return a new state machine on each call, but one like {@code () -> instance} returns the same object
 * again: to a member that rebuilds it after a failure, to a restarted member, or to another member or group. Replaying
 * the log into that object would apply entries twice.
 *
 * <p>To detect that, the JVM has one record for each instance. It says whether the instance has been changed, and which
 * member is using it. An instance whose {@linkplain SnapshotProbe snapshot is empty} is stateless, and may be reused
 * and shared. A record lasts until its instance is garbage collected. Thread-safe.
 */
public final class InstanceRecord {
    /** Completes the sentence "The state machine is halted, because". */
    public static final String USED =
            "its factory returned an instance that has already applied entries, and there is no"
                    + " snapshot from which restore() could reset it. Make the factory return a new instance on each call";

    /** Completes the same sentence. */
    public static final String SHARED =
            "its factory returned an instance that another member, group or state machine is"
                    + " using. Make the factory return a new instance on each call";

    private static final Map<Key, InstanceRecord> RECORDS = new ConcurrentHashMap<>();
    private static final ReferenceQueue<Object> COLLECTED = new ReferenceQueue<>();

    private volatile boolean isUsed;

    /** Whether the instance has had two users at once. It must then stay stateless. */
    private volatile boolean isShared;

    /** The last owner, and the state machine id under which it runs the instance. Guarded by this. */
    private @Nullable Owner owner;

    private int machine;

    /**
     * A token for a user of instances: a running member, or the replay of a backup. The token has no reference to that
     * user, because the record would then keep its own instance from being garbage collected.
     */
    public static final class Owner {
        private volatile boolean isReleased;

        /** Lets others acquire this owner's instances. */
        public void release() {
            isReleased = true;
        }
    }

    private InstanceRecord() {}

    /** Returns an instance's record, which the first call creates. */
    static InstanceRecord of(Object instance) {
        removeCollected();
        return RECORDS.computeIfAbsent(new Key(instance), key -> new InstanceRecord());
    }

    private static void removeCollected() {
        Reference<?> key = COLLECTED.poll();
        while (key != null) {
            RECORDS.remove(key);
            key = COLLECTED.poll();
        }
    }

    /**
     * Returns false if the instance has state, and is in use by another owner or as another state machine.
     *
     * @param isStateless calls the application, and so is asked without the lock
     */
    public boolean acquire(Owner next, int nextMachine, BooleanSupplier isStateless) {
        boolean isOnlyUser = !isShared && acquireAlone(next, nextMachine);
        if (isOnlyUser) {
            return true;
        }
        boolean mayShare = isStateless.getAsBoolean();
        if (mayShare) {
            isShared = true;
        }
        return mayShare;
    }

    private synchronized boolean acquireAlone(Owner next, int nextMachine) {
        boolean isSameUse = owner == next && machine == nextMachine;
        boolean isFree = owner == null || owner.isReleased || isSameUse;
        if (isFree) {
            owner = next;
            machine = nextMachine;
        }
        return isFree;
    }

    /** Called before each call that may change the instance's state. */
    public void markUsed() {
        if (!isUsed) { // avoids a volatile write for each command
            isUsed = true;
        }
    }

    boolean isUsed() {
        return isUsed;
    }

    public boolean isShared() {
        return isShared;
    }

    /** Compares by identity, because an application's {@code equals} may depend on the state. */
    private static final class Key extends WeakReference<Object> {
        private final int hash;

        Key(Object instance) {
            super(instance, COLLECTED);
            this.hash = System.identityHashCode(instance);
        }

        @Override
        public boolean equals(@Nullable Object other) {
            Object instance = get();
            return this == other || (instance != null && other instanceof Key key && key.refersTo(instance));
        }

        @Override
        public int hashCode() {
            return hash;
        }
    }
}

package dev.pando.runtime.statemachine;

import java.lang.ref.Reference;
import java.lang.ref.ReferenceQueue;
import java.lang.ref.WeakReference;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * What the members of this JVM have done with one state machine instance. A factory may return an instance again: to the
 * same member after a halt, to a resumed member, or to another member or group. The record keeps all of them from
 * applying an entry to that instance twice. It lasts as long as the instance. Thread-safe.
 */
final class InstanceRecord {
    /** Completes the sentence "The state machine is halted, because". */
    static final String USED = "its factory returned an instance that has already applied entries, and there is no"
            + " snapshot from which restore() could reset it. Make the factory return a new instance on each call";

    /** Completes the same sentence. */
    static final String SHARED = "its factory returned an instance that another member, group or state machine is"
            + " using. Make the factory return a new instance on each call";

    private static final Map<Key, InstanceRecord> RECORDS = new ConcurrentHashMap<>();
    private static final ReferenceQueue<Object> COLLECTED = new ReferenceQueue<>();

    private volatile boolean isUsed;

    /** The last owner, and the state machine id under which it runs the instance. Guarded by this. */
    private @Nullable Owner owner;

    private int machine;

    /** A running member or a backup's replay. It refers to neither, so that no record keeps its instance reachable. */
    static final class Owner {
        private volatile boolean isReleased;

        /** Lets others acquire this owner's instances. */
        void release() {
            isReleased = true;
        }
    }

    private InstanceRecord() {}

    /** @param isStateless asked if the instance is known. Each use of a stateless instance has a record of its own */
    static InstanceRecord of(Object instance, BooleanSupplier isStateless) {
        for (Reference<?> key = COLLECTED.poll(); key != null; key = COLLECTED.poll()) {
            RECORDS.remove(key);
        }
        InstanceRecord created = new InstanceRecord();
        InstanceRecord known = RECORDS.putIfAbsent(new Key(instance), created);
        return known == null || isStateless.getAsBoolean() ? created : known;
    }

    /** Returns false if the instance is in use by another owner, or as another state machine. */
    synchronized boolean acquire(Owner next, int nextMachine) {
        boolean isFree = owner == null || owner.isReleased || (owner == next && machine == nextMachine);
        if (isFree) {
            owner = next;
            machine = nextMachine;
        }
        return isFree;
    }

    /** Called before each call that may change the instance's state. */
    void markUsed() {
        if (!isUsed) {
            isUsed = true;
        }
    }

    boolean isUsed() {
        return isUsed;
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

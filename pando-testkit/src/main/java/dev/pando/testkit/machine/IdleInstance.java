package dev.pando.testkit.machine;

import java.util.Arrays;

/** An instance that receives no commands. If it changes all the same, it shares state with other instances. */
final class IdleInstance {
    private final Instance<?, ?> instance;
    private final Fields initialFields;
    private final byte[] initialSnapshot;

    IdleInstance(Subject<?, ?> subject) {
        instance = subject.create();
        initialSnapshot = snapshot();
        initialFields = subject.hasDirectory() ? Fields.NONE : Fields.withStatic(instance.machine());
    }

    /** Describes the fields that have changed, or returns an empty string. They may be harmless, such as metrics. */
    String changes() {
        String changes = initialFields.contrast("at first", Fields.withStatic(instance.machine()), "later");
        return changes.isEmpty()
                ? ""
                : "An instance that received no commands has changed, through a static field or a shared object. "
                        + changes;
    }

    /** Throws a violation if a shared field is part of the snapshot. */
    void check() {
        byte[] snapshot = snapshot();
        String changes = Arrays.equals(snapshot, initialSnapshot) ? "" : changes();
        if (!changes.isEmpty()) {
            new WallClock().awaitAnotherSecond(); // a snapshot that carries a date changes by itself
            if (Arrays.equals(snapshot, snapshot())) {
                throw Check.SHARED_STATE.violation(changes);
            }
        }
    }

    private byte[] snapshot() {
        return instance.snapshot(() -> "no command");
    }
}

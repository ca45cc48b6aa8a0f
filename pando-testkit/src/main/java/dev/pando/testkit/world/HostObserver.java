package dev.pando.testkit.world;

import dev.pando.runtime.env.CoreObserver;
import dev.pando.runtime.env.LoopKind;
import dev.pando.storage.journal.JournalEvent;

/** Observes the process of a simulated host. */
public interface HostObserver {
    /** Returns the observer for the Raft core of a replica that is about to start. */
    default CoreObserver replicaStarts(String group) {
        return CoreObserver.NONE;
    }

    default void observe(JournalEvent event) {}

    /** Called after each task of a loop, and after each batch of tasks. */
    default void afterTask(LoopKind kind) {}
}

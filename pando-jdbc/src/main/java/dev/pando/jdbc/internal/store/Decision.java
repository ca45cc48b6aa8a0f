package dev.pando.jdbc.internal.store;

import org.jspecify.annotations.Nullable;

/** What a handler of the {@link DriverService} sees and decides on the leader. Used on the state machine thread. */
public final class Decision {
    /** The number of the last commit, including those of the batch so far. */
    final long head;

    WriteLock lock;

    /** The commit that the handler has accepted; null if there is none. */
    DriverService.@Nullable Commit accepted;

    Decision(long head, WriteLock lock) {
        this.head = head;
        this.lock = lock;
    }
}

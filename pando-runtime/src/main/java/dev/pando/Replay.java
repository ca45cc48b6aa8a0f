package dev.pando;

import java.util.Optional;

/**
 * A member's current snapshot and the log entries after it, from which the application can rebuild its state and then
 * follow the log. First read the snapshot's events (the records passed to {@link Log#compact}), then {@link #entries},
 * which continue indefinitely. On a member, {@link Log#project} does this for you.
 *
 * @apiNote Application API.
 */
public interface Replay extends AutoCloseable {

    /** Returns the snapshot, or empty if the log was never compacted; the entries then start at index 1. */
    Optional<Snapshot> snapshot();

    /**
     * Returns the entries after the snapshot. If they were compacted while the consumer was reading the snapshot, the
     * listener ends with {@link CompactedException}, like any slow listener; start a new replay in that case.
     */
    Listener entries();

    /** Closes the snapshot and the listener. */
    @Override
    void close();
}

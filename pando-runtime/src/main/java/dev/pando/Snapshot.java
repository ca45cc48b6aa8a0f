package dev.pando;

import java.util.Iterator;

/**
 * A snapshot of the application's state, as the sequence of byte arrays (events) that was passed to
 * {@link Log#compact}. It replaces the log up to an index (§5.1). Its content stays the same until it is closed, even
 * if a newer snapshot is taken. Not thread-safe.
 *
 * @apiNote Application API.
 */
public interface Snapshot extends Iterable<byte[]>, AutoCloseable {

    /** Returns the index of the last entry that the snapshot covers. */
    long index();

    /** Returns the term of the last entry that the snapshot covers. */
    long term();

    /**
     * Returns the events in their original order. They can be iterated only once, and each is verified before it is
     * returned.
     *
     * @return an iterator that throws {@link StorageFailedException} if the snapshot is corrupt or unreadable. If the
     *     member keeps running, it replaces the snapshot and reports {@link MemberEvent.Kind#MENDED}; open the new
     *     snapshot then
     */
    @Override
    Iterator<byte[]> iterator();

    @Override
    void close();
}

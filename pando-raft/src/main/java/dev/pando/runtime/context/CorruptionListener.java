package dev.pando.runtime.context;

import java.io.IOException;

/** Receives reports of stored data that could not be read, and has corrupt data repaired. */
public interface CorruptionListener {
    /** The retry of a reader that does not wait for the repair. Such a report never stops the member. */
    Runnable NO_RETRY = () -> {};

    /** The retry of an application that received an exception, and waits until the repair ends or the member stops. */
    Runnable APPLICATION_RETRIES = () -> {};

    /**
     * Reports a failed read. Any thread.
     *
     * @param retry runs on the node's loop once the data is repaired or compacted away; never if the member stops
     */
    void found(IOException failure, Runnable retry);

    /** Reports that another member needs the snapshot, which is corrupt. */
    void onSnapshotRequested();

    /** Reports a new snapshot, so that repairs that wait for one continue. Called on the node's loop. */
    void onNewSnapshot();
}

package dev.pando.runtime.context;

/**
 * Receives reports that the stored log or snapshot could not be read, and starts a repair if the data is corrupt.
 * Called on the node's loop, except for {@link #found}.
 */
public interface CorruptionListener extends ReadFailureHandler {
    /** Passed as the retry by a reader that does not wait for the repair. Such a report never stops the member. */
    Runnable NO_RETRY = () -> {};

    /**
     * Passed as the retry if the application got an exception and will retry until the repair ends or the member stops.
     */
    Runnable APPLICATION_RETRIES = () -> {};

    /** Reports that another member needs the snapshot, which is corrupt. */
    void onSnapshotRequested();

    /** Reports that another member needs a snapshot that covers an index, which the current one does not. */
    default void onNewerSnapshotRequested(long index) {}

    /** Reports a new snapshot, so that repairs that wait for one continue. Called on the node's loop. */
    void onNewSnapshot();
}

package dev.pando.runtime.context;

import java.io.IOException;

/** Decides what happens after a read of the stored log or snapshot has failed. */
public interface ReadFailureHandler {
    /**
     * Reports a failed read. Called by any thread.
     *
     * @param retry runs on the node's loop once the data is repaired or compacted away; never if the member stops
     */
    void found(IOException failure, Runnable retry);
}

package dev.pando.service.store;

import dev.pando.CommandRejectedException;
import java.util.random.RandomGenerator;

/** The inputs and limits of one run of a handler or a migration on the leader. Used on the state machine thread. */
public interface Attempt {
    /** Returns the leader's time since the epoch at the start of the run. {@link EffectStore#apply} receives it too. */
    long dateMs();

    /**
     * Returns the time since the epoch that the running SQL statement reads. A handler has one date for all its
     * statements, but a transaction of the JDBC driver reads the clock for each.
     */
    default long statementDateMs() {
        return dateMs();
    }

    /** Returns the cluster's protocol level. Every member can apply the changes of that level. */
    int protocolLevel();

    /** Returns a source of seeds, which is unpredictable except in the simulator. Other members do not have it. */
    RandomGenerator random();

    /** Returns whether the run has timed out or is no longer needed. A store polls this during long operations. */
    boolean isCancelled();

    /**
     * Checks the limits. A store calls this method at each use, and once more after the work has returned. Once the
     * method has thrown, it always throws, so a handler gains nothing by catching the exception.
     *
     * @param changeBytes the encoded size of the changes so far
     * @throws CommandRejectedException if the run is cancelled, or its effect would not fit into a log entry
     */
    void checkLimits(long changeBytes);

    /** Notes that the store is busy with work for this run that must not be stopped. */
    default void keepAlive() {}

    /** Returns the size at which {@link #checkLimits} throws, if the run has no result. */
    default int maxChangeBytes() {
        return Integer.MAX_VALUE;
    }
}

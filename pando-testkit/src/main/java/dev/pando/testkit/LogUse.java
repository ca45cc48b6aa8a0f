package dev.pando.testkit;

/**
 * Selects how the simulated workload uses the cluster's log.
 *
 * @apiNote Application API.
 */
public enum LogUse {
    /** The seed decides: {@link #MACHINES} for two seeds in five, otherwise {@link #RAW}. */
    ANY,
    /** State machines consume the log. The library compacts it, and clients query at every consistency level. */
    MACHINES,
    /** The application listens to the raw log and compacts it itself. */
    RAW,
    /**
     * Like {@link #MACHINES}, with {@linkplain dev.pando.FileStateMachine state machines in files}. These are real
     * files, in a temporary directory.
     */
    FILES
}

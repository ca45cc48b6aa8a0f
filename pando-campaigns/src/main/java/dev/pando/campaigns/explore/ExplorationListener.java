package dev.pando.campaigns.explore;

/** Receives progress reports from an exploration. */
@FunctionalInterface
public interface ExplorationListener {
    /** A listener that ignores all reports. */
    ExplorationListener NONE = (depth, states, waiting) -> {};

    /**
     * Called after each depth, and periodically within a depth.
     *
     * @param depth the number of steps from the initial state
     * @param states the number of states found so far
     * @param waiting the number of those states that have not been expanded yet
     */
    void progress(int depth, long states, long waiting);
}

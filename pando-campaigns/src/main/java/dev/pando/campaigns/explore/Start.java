package dev.pando.campaigns.explore;

/**
 * The initial state of an exploration. Each is a state that a cluster can reach; starting there saves the cost of
 * exploring the steps that lead to it.
 */
public enum Start {
    /** All members are voters, and their logs contain only the committed configuration. There has been no leader. */
    FORMED,

    /** Like {@link #FORMED}, but the first member is leader in term 2 and its no-op entry is committed everywhere. */
    LED,

    /**
     * Three voters with diverged logs, as in figure 3.7 of the Raft dissertation (figure 8 of the paper). The first
     * member led in term 2 and has two entries from index 2 that no other member has. The third led in term 3 and has
     * one such entry. Unlike in the figure, the older log is the longer one, which catches code that mistakes a longer
     * log for a more up-to-date one.
     */
    UNEQUAL_LOGS,

    /** Like {@link #LED}, but the last member is not in the cluster and has an empty disk. */
    JOINING,

    /** Like {@link #LED}, but the last member is a read replica. */
    REPLICATED,

    /** All disks are empty. The first member may bootstrap the cluster, and the others may be added. */
    BLANK;

    /** Returns whether the first member is the leader in the initial state. */
    boolean isLed() {
        return this == LED || this == JOINING || this == REPLICATED;
    }
}

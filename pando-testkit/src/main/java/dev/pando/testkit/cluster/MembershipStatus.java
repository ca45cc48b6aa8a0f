package dev.pando.testkit.cluster;

/** Whether and how a simulated host belongs to the cluster. */
public enum MembershipStatus {
    /** The member is in the cluster or is joining. If it is down, it will be restarted. */
    MEMBER,
    /** The member has asked to leave or is being removed, and has not yet learned that it has left. */
    LEAVING,
    /** The member has left. */
    LEFT,
    /** The data is permanently lost. The member never returns, but is still in the configuration. */
    LOST,
    /** The machine is permanently down. */
    DEAD
}

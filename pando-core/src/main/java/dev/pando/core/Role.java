package dev.pando.core;

/** A member's current Raft role (§3.3), including learners and pre-vote. */
public enum Role {
    /** Receives entries and votes. Also the role of a member that is in no configuration. */
    FOLLOWER,
    /** Receives entries but neither votes nor starts elections (§4.2.1). Also the role of a read replica. */
    LEARNER,
    /** Checks whether it could win an election, without changing its term (§9.6). */
    PRE_CANDIDATE,
    /** Requests votes (§3.4). */
    CANDIDATE,
    /** Orders entries and replicates them. */
    LEADER
}

package dev.pando.campaigns.recovery;

import dev.pando.Recovery;

/** What the operator declares about the old cluster when running a recovery. */
enum Declaration {
    /** Returned members stop, unless the member whose data was recovered runs among them. */
    NONE,
    /** Returned members always stop. */
    GIVE_UP_OLD,
    /** The new cluster is unrelated to the old one. */
    CLONE;

    void applyTo(Recovery recovery) {
        if (this == GIVE_UP_OLD) {
            recovery.giveUpOldCluster();
        } else if (this == CLONE) {
            recovery.makeClone();
        }
    }
}

package dev.pando.campaigns.disaster;

import java.util.List;

/** What the simulated operator declares about the old hosts in a recovery. */
enum Declaration {
    NOTHING,
    /** The recovery is a rehearsal. Applies only to a copied directory, and otherwise counts as nothing. */
    CLONE,
    /** The old hosts are given up, with {@code --give-up-old}. */
    GIVE_UP_FIRST,
    /** The old hosts are given up after the recovery, with {@code pando groups give-up-old}. */
    GIVE_UP_LATER;

    /**
     * Returns the declaration of this run's operator. It is the same in each recovery of a run, because giving up the old
     * hosts once would excuse most stops in the later recoveries.
     */
    static Declaration ofRun(FleetSite site) {
        return site.world
                .newRandom("declaration")
                .oneOf(List.of(NOTHING, NOTHING, NOTHING, CLONE, GIVE_UP_FIRST, GIVE_UP_LATER));
    }
}

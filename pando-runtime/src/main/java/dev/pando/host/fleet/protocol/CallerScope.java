package dev.pando.host.fleet.protocol;

/** How much of a fleet a host's access policy lets the caller see and change. */
public enum CallerScope {
    /** Listings leave out the groups on which the caller has no role. */
    SEES_SOME_GROUPS,
    SEES_ALL_GROUPS,
    /** The caller may also change the fleet's hosts. Without a policy, every caller may. */
    ADMINISTERS_FLEET
}

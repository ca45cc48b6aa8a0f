package dev.pando.storage.host;

import dev.pando.core.membership.ClusterId;

/**
 * Whether a replica's cluster owns its name, as far as the host knows. Any other replica is fenced: it keeps its files,
 * but does not run.
 *
 * @param cluster the replica's cluster when the standing was recorded; a recovery makes the record obsolete
 * @param rival the cluster that has or also claims the name, or {@link ClusterId#UNKNOWN}
 * @param fleet the fleet whose metadata was the evidence
 * @param index the index of that metadata
 */
public record Standing(Kind kind, ClusterId cluster, ClusterId rival, ClusterId fleet, long index) {
    public static final Standing UNCONTESTED = of(Kind.OWNER, ClusterId.UNKNOWN);

    /** The names of the constants are stored. */
    public enum Kind {
        OWNER,
        /** The cluster was recovered, and the fleet has not decided on its claim. */
        RECOVERED,
        ORPHAN,
        CONFLICT,
        DELETED,
        /** The record is corrupt, or was written on a full disk. */
        UNREADABLE
    }

    /** Returns a standing that does not rest on a fleet's metadata. */
    public static Standing of(Kind kind, ClusterId cluster) {
        return new Standing(kind, cluster, ClusterId.UNKNOWN, ClusterId.UNKNOWN, 0);
    }

    public boolean isFenced() {
        return kind != Kind.OWNER;
    }

    /**
     * Returns whether metadata that may be outdated is a reason to fence a replica that has this standing. A recovered
     * replica is expected to have a rival, so a conflict adds nothing to its fence.
     */
    public boolean yieldsTo(Standing objection) {
        boolean isOutdated = objection.fleet.equals(fleet) && objection.index <= index;
        boolean isKnown = objection.kind == kind && objection.rival.equals(rival);
        boolean addsNothing = objection.kind == Kind.CONFLICT && kind == Kind.RECOVERED;
        return !isOutdated && !isKnown && !addsNothing;
    }

    /** Returns why a replica of the group does not run, and what to do; empty if it may run. */
    public String explain(String group) {
        String subject = "Cluster " + cluster + " of group '" + group + "'";
        String adoption =
                " Its data is kept. To give it the name, run: pando groups adopt " + group + " --cluster " + cluster;
        String waiting = " It starts once the fleet's metadata group has confirmed that it owns the name."
                + " If that does not happen, run: pando groups list";
        return switch (kind) {
            case OWNER -> "";
            case RECOVERED -> subject + " was recovered." + waiting;
            case ORPHAN ->
                subject + " is an orphan"
                        + (rival.equals(ClusterId.UNKNOWN) ? "." : ", because the name went to cluster " + rival + ".")
                        + adoption;
            case CONFLICT ->
                subject + " is in conflict with cluster " + rival + ", which also has that name." + adoption;
            case DELETED -> subject + " was deleted while this host was out of contact.";
            case UNREADABLE -> subject + " may have lost its name; the host's record of that is unreadable." + waiting;
        };
    }
}

package dev.pando.storage.host;

import dev.pando.core.membership.ClusterId;

/**
 * Whether a replica's cluster owns its group's name, as far as the host knows.
 *
 * <p>Clients address a group by its name. After a recovery, a restore or a deletion, several Raft clusters may have had
 * that name, and the fleet's metadata decides which one owns it. A replica of any other cluster is <i>fenced</i>: it
 * keeps its files, but does not run. {@link Fences} stores the standings.
 *
 * @param cluster the replica's cluster when the standing was recorded; a recovery makes the record obsolete
 * @param rival the cluster that has or also claims the name, or {@link ClusterId#UNKNOWN}
 * @param fleet the fleet whose metadata was the evidence
 * @param index the log index of that metadata, which tells newer evidence from older
 */
public record Standing(Kind kind, ClusterId cluster, ClusterId rival, ClusterId fleet, long index) {
    /** The standing of a replica for which nothing is recorded. */
    public static final Standing UNCONTESTED = of(Kind.OWNER, ClusterId.UNKNOWN);

    /** The names of the constants are stored. */
    public enum Kind {
        /** The cluster owns the name, so the replica may run. */
        OWNER,
        /** The cluster was recovered, and the fleet has not decided on its claim. */
        RECOVERED,
        /** The cluster does not own the name. Its data is kept, so that an operator can adopt it. */
        ORPHAN,
        /** Several clusters claim the name, and an operator must choose one. */
        CONFLICT,
        /** The group was deleted while this host was out of contact. */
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
     * Returns whether an objection should replace this standing. It does so only if it brings new information. A
     * recovered replica is expected to have a rival, so a conflict adds nothing to its fence.
     *
     * @param objection a standing that fences the replica, derived from metadata that may be outdated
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

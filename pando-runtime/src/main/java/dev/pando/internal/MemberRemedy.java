package dev.pando.internal;

import dev.pando.RemovedException;
import org.jspecify.annotations.Nullable;

/**
 * What an operator does about a failure in a cluster without hosts. Error messages show the text, and the simulated
 * operator acts on the constant.
 */
public enum MemberRemedy {
    /** The member's data is of no use to the cluster that runs now, which may have none of the old addresses. */
    REJOIN("Move the data directory away, and join as a new member with `pando join --via ADDRESS`, where ADDRESS is a"
            + " member of the other cluster. Do not start it with the old --peers: if all of those are empty, they form"
            + " a new cluster without your data."),
    /** Several clusters run, and no record decides between them. */
    CHOOSE_CLUSTER("Compare them with `pando status --via ADDRESS`, one address at a time. Then stop the members of the"
            + " wrong cluster, or leave out their addresses.");

    private final String text;

    MemberRemedy(String text) {
        this.text = text;
    }

    public String text() {
        return text;
    }

    /** Returns the remedy for a failure, or null if it has none. */
    public static @Nullable MemberRemedy of(Throwable failure) {
        if (failure instanceof RemovedException) {
            return REJOIN;
        }
        if (!(failure.getCause() instanceof FailureCause cause)) {
            return null;
        }
        return switch (cause.kind()) {
            case MEMBER_REMOVED, DISPLACED, UNUSABLE_DATA, DUPLICATE, SECOND_HISTORY -> REJOIN;
            case SEVERAL_CLUSTERS -> CHOOSE_CLUSTER;
            default -> null;
        };
    }
}

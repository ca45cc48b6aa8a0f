package dev.pando.storage.directory;

import dev.pando.core.membership.MemberId;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Describes how a member joins its cluster. Persisted so that a join resumes with the same settings after a crash.
 *
 * @param via the {@code host:port} addresses to join through; empty for the member that bootstraps the cluster
 * @param isReplica whether the member joins as a non-voting read replica
 * @param replaced the member that this one replaces because its disk was lost; null if none
 * @param isWitness whether the member is a witness
 */
public record Admission(
        List<String> via, boolean isReplica, @Nullable MemberId replaced, boolean isWitness) {
    /** The admission of the member that bootstraps a cluster. */
    public static final Admission NONE = new Admission(List.of(), false, null);

    public Admission {
        via = List.copyOf(via);
        via.forEach(Identity::checkLine);
    }

    /** Creates the admission of a full member. */
    public Admission(List<String> via, boolean isReplica, @Nullable MemberId replaced) {
        this(via, isReplica, replaced, false);
    }
}

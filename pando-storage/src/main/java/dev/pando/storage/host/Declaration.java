package dev.pando.storage.host;

import dev.pando.core.membership.ClusterId;
import java.util.Collection;
import java.util.List;
import java.util.stream.Stream;

/**
 * What an operator has declared about a host's data directory and the other copies of it. {@link RecoveryRecords}
 * stores this record.
 *
 * @param givenUpAtMs the wall-clock time at which the other copies were last given up, or 0. Of two hosts with one id,
 *     the one with the later time continues
 * @param givenUp the clusters that were given up: the host's fleet until that works again, and the predecessors of
 *     the groups that the host has recovered while it was standalone
 * @param clonedFrom for a clone, the fleet of the original host; otherwise {@link ClusterId#UNKNOWN}
 */
public record Declaration(long givenUpAtMs, List<ClusterId> givenUp, ClusterId clonedFrom) {
    public static final Declaration NONE = ofClone(ClusterId.UNKNOWN);

    public static Declaration ofClone(ClusterId originalFleet) {
        return new Declaration(0, List.of(), originalFleet);
    }

    /** Returns a later declaration, which gives up the other copies of the directory and further clusters. */
    public Declaration givingUp(Collection<ClusterId> clusters, long nowMs) {
        List<ClusterId> all =
                Stream.concat(givenUp.stream(), clusters.stream()).distinct().toList();
        return new Declaration(Math.max(nowMs, givenUpAtMs + 1), all, clonedFrom);
    }

    /** Returns this declaration, except that it does not give up a cluster. */
    public Declaration without(ClusterId cluster) {
        List<ClusterId> others =
                givenUp.stream().filter(each -> !each.equals(cluster)).toList();
        return new Declaration(givenUpAtMs, others, clonedFrom);
    }
}

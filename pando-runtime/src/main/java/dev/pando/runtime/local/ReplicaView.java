package dev.pando.runtime.local;

import dev.pando.HostedGroup;
import dev.pando.RemovedException;
import dev.pando.core.membership.ClusterId;
import dev.pando.core.membership.MemberId;
import dev.pando.internal.Failures;
import org.jspecify.annotations.Nullable;

/**
 * The state of a replica, as other threads see it.
 *
 * @param problem empty unless the replica has failed
 * @param id null if the replica has none yet, or has lost it
 * @param cluster {@link ClusterId#UNKNOWN} if the replica has not learned it, or has lost it
 * @param launch changes whenever a member is started for this name
 * @param member null unless the replica is running
 * @param isNew whether the replica is starting for the first time, and replaces no other replica's files
 */
public record ReplicaView(
        String group,
        HostedGroup.State state,
        String problem,
        @Nullable MemberId id,
        ClusterId cluster,
        long launch,
        @Nullable LocalMember member,
        boolean isNew) {

    /** Creates the view of a replica that is not new. */
    public ReplicaView(
            String group,
            HostedGroup.State state,
            String problem,
            @Nullable MemberId id,
            ClusterId cluster,
            long launch,
            @Nullable LocalMember member) {
        this(group, state, problem, id, cluster, launch, member, /* isNew= */ false);
    }

    /** Accounts for a stop that the replica's loop has not handled yet. Returns null if the member was removed. */
    public @Nullable ReplicaView current() {
        if (member == null || !member.closed().isDone()) {
            return this;
        }
        Throwable cause = member.closed().handle((done, failure) -> failure).getNow(null);
        if (member.hasLeft() || cause instanceof RemovedException) {
            return null;
        }
        return cause == null
                ? new ReplicaView(group, HostedGroup.State.STOPPED, "", id, cluster, launch, null)
                : new ReplicaView(
                        group, HostedGroup.State.FAILED, Failures.messageOf(cause), id, cluster, launch, null);
    }

    public boolean isAwake() {
        return member != null && !member.isQuiescent();
    }

    public boolean isQuiescent() {
        return member != null && member.isQuiescent();
    }

    public HostedGroup describe() {
        return new HostedGroup(group, state, problem);
    }
}

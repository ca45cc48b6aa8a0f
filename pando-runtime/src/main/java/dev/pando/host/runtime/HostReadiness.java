package dev.pando.host.runtime;

import dev.pando.HostedGroup;
import dev.pando.Readiness;
import dev.pando.runtime.local.LocalMember;
import dev.pando.runtime.local.ReplicaView;
import java.util.List;

/**
 * Decides whether a host is ready, on the caller's thread and without waking a group. Wrong options or a faulty release
 * must stop a rollout, but one group's trouble must not take the host away from the others. A host is therefore ready
 * unless most of its replicas are unfit.
 */
final class HostReadiness {
    static final Readiness FENCED =
            new Readiness(Readiness.State.STOPPED, "The host is fenced. Its log and /fleet give the cause.");

    private HostReadiness() {}

    /** The reason names no group and no cause, because a probe needs no authentication. */
    static Readiness of(List<ReplicaView> replicas) {
        int broken = 0;
        int unconfirmed = 0;
        for (ReplicaView replica : replicas) {
            if (hasFailedOrHalted(replica)) {
                broken++;
            } else if (isUnconfirmed(replica)) {
                unconfirmed++;
            }
        }
        if (2 * (broken + unconfirmed) <= replicas.size()) {
            return Readiness.READY;
        }
        String reason = "Of this host's " + replicas.size() + " replica(s), " + broken + " have failed or halted, and "
                + unconfirmed + " have restarted and are not confirmed yet. The host's log and /groups?trouble=true"
                + " give the causes.";
        return new Readiness(broken > unconfirmed ? Readiness.State.HALTED : Readiness.State.CATCHING_UP, reason);
    }

    private static boolean hasFailedOrHalted(ReplicaView replica) {
        LocalMember member = replica.member();
        if (member == null) {
            return replica.state() == HostedGroup.State.FAILED;
        }
        return member.readiness().state() == Readiness.State.HALTED;
    }

    /** A new replica does not count, or creating many groups would take all hosts out of service at once. */
    private static boolean isUnconfirmed(ReplicaView replica) {
        LocalMember member = replica.member();
        if (member == null) {
            return replica.state() == HostedGroup.State.STARTING && !replica.isNew();
        }
        return member.holdsUpRollout();
    }
}

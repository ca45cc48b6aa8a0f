package dev.pando.admin;

import dev.pando.core.membership.Change;
import dev.pando.core.membership.MemberId;
import dev.pando.core.membership.Reconfiguration;
import dev.pando.transport.Packet;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * An admin operation (a membership change or a leadership transfer) and its retry rules.
 *
 * @param failurePrefix the start of an error message, without a final period, stating that the operation did not take
 *     effect
 * @param isRepeatable whether a retry is safe even if the operation may already have taken effect
 * @param rejectionMeansNotStarted whether a rejection by a leader that has lost leadership proves that it did not
 *     start the operation. False for membership changes, which may already be in the next leader's log
 * @param rejectionCoversEarlierAttempts whether a permanent rejection also proves that no earlier attempt took effect
 * @param request builds the request packet for a request id
 */
public record AdminOperation(
        String failurePrefix,
        boolean isRepeatable,
        boolean rejectionMeansNotStarted,
        boolean rejectionCoversEarlierAttempts,
        LongFunction<Packet> request) {

    public static AdminOperation removal(MemberId member) {
        Reconfiguration removal = Reconfiguration.of(new Change.Remove(member));
        return new AdminOperation(
                "Member " + member.brief() + " was not removed",
                true,
                false,
                true, // a rejection means that the member is still in the cluster
                id -> new Packet.Reconfigure(id, removal, false));
    }

    public static AdminOperation reconfiguration(Reconfiguration change) {
        return new AdminOperation(
                "The membership was not changed",
                true,
                false,
                false, // another caller may have changed the membership after an earlier attempt succeeded
                id -> new Packet.Reconfigure(id, change, false));
    }

    /** @param target the new leader, or null for any other voter */
    public static AdminOperation transfer(@Nullable MemberId target) {
        return new AdminOperation(
                "Leadership was not transferred",
                target != null,
                true,
                true,
                id -> new Packet.Transfer(id, target, false));
    }
}

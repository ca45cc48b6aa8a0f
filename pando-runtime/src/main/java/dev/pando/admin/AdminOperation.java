package dev.pando.admin;

import dev.pando.Codec;
import dev.pando.MachineType;
import dev.pando.core.membership.Change;
import dev.pando.core.membership.MemberId;
import dev.pando.core.membership.Reconfiguration;
import dev.pando.internal.format.Postponement;
import dev.pando.transport.Packet;
import java.time.Duration;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * An admin operation (a change of membership, leader or state machines) and its retry rules.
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

    public static AdminOperation skip(long index, boolean isForced) {
        if (index < 1) {
            throw new IllegalArgumentException("The index to skip must be at least 1, not " + index + ".");
        }
        return new AdminOperation(
                "Entry " + index + " was not skipped",
                true,
                false,
                false,
                id -> isForced ? new Packet.ForceSkip(id, index) : new Packet.Skip(id, index));
    }

    public static AdminOperation postponement(long index, Duration delay) {
        long delayMs = Postponement.toDelayMs(delay);
        if (index < 1) {
            throw new IllegalArgumentException("The index of the halt must be at least 1, not " + index + ".");
        }
        return new AdminOperation(
                "The deadline at entry " + index + " was not postponed",
                true,
                false,
                false,
                id -> new Packet.PostponeDeadline(id, index, delayMs));
    }

    public static AdminOperation retirement(String machine) {
        // Validates the name, which must fit in a packet.
        String name = new MachineType<>(machine, Codec.bytes(), Codec.bytes()).name();
        return new AdminOperation(
                "State machine '" + name + "' was not retired",
                true,
                false,
                true, // a retired state machine stays in the catalog, so a retry after success is not rejected
                id -> new Packet.Retire(id, name, false));
    }

    public static AdminOperation stateReplacement(MemberId member) {
        return settlement("The state of member " + member.brief() + " was not replaced", member, false);
    }

    public static AdminOperation alarmDismissal() {
        return settlement("The alarm was not dismissed", null, false);
    }

    public static AdminOperation givingUpOldCluster() {
        return settlement("No cluster was given up", null, true);
    }

    private static AdminOperation settlement(String failure, @Nullable MemberId replaced, boolean givesUpOld) {
        return new AdminOperation(
                failure, true, false, false, id -> new Packet.SettleAlarm(id, replaced, givesUpOld, false));
    }
}

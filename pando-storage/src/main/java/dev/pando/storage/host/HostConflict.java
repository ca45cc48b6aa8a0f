package dev.pando.storage.host;

import dev.pando.core.membership.ClusterId;
import java.util.List;

/**
 * A host's alarm that its data is in use on two sides, and that no operator has declared which side continues. The
 * <i>new</i> side was moved or recovered from a copy of a directory, whose original still runs on the <i>old</i> side.
 * {@link RecoveryRecords} stores this record, and hosts send it to clients.
 *
 * @param isNewSide whether the host that has the alarm is on the new side
 * @param otherHost the address of a host of the other side
 * @param otherFleet the other side's fleet; {@link ClusterId#UNKNOWN} for standalone hosts
 * @param otherHosts the other side's addresses if its fleet does not distinguish it from this side; otherwise empty
 */
public record HostConflict(
        Cause cause, boolean isNewSide, String otherHost, ClusterId otherFleet, List<String> otherHosts) {
    /** The names of the constants are stored. */
    public enum Cause {
        /** A host has moved, and its original runs too. The alarm ends when only one of them runs. */
        MOVED,
        /** A fleet was rebuilt, or a standalone host's group was recovered. Only an operator ends the alarm. */
        RECOVERED
    }

    /** Returns whether the host at an address, in a fleet, belongs to the other side. */
    public boolean isOtherSide(String address, ClusterId fleet) {
        return fleet.equals(otherFleet) && (otherHosts.isEmpty() || otherHosts.contains(address));
    }

    /** Returns the address of a host of the new side, given that of the host with the alarm. */
    public String newHost(String address) {
        return isNewSide ? address : otherHost;
    }

    /** Returns the address of a host of the old side, given that of the host with the alarm. */
    public String oldHost(String address) {
        return isNewSide ? otherHost : address;
    }

    /** Describes the conflict on the host at an address. */
    public String describe(String address) {
        String event = cause == Cause.MOVED ? "moved" : "recovered";
        return "The data of host " + newHost(address) + " was " + event + " from a copy, and the original was found"
                + " running on the side of host " + oldHost(address) + ". Both sides may accept writes.";
    }

    /** Like {@link #describe}, and says what to do. */
    public String explain(String address) {
        return describe(address) + " To keep the new side, run: pando groups give-up-old --via " + newHost(address)
                + ". To keep the old side, stop the hosts of the new one.";
    }
}

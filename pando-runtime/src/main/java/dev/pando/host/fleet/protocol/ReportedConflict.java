package dev.pando.host.fleet.protocol;

import dev.pando.core.membership.ClusterId;
import dev.pando.storage.host.HostConflict;
import java.util.Optional;

/** What a client needs of a host's alarm about a {@link HostConflict}. Clients do not depend on storage. Immutable. */
public final class ReportedConflict {
    private final HostConflict alarm;

    private ReportedConflict(HostConflict alarm) {
        this.alarm = alarm;
    }

    public static Optional<ReportedConflict> of(Optional<HostConflict> alarm) {
        return alarm.map(ReportedConflict::new);
    }

    /** Returns whether another host, with its own alarm if it has one, is on the other side of this conflict. */
    public boolean opposes(String address, ClusterId fleet, Optional<ReportedConflict> theirs) {
        // The client may know the other host under an alias.
        boolean claimsOtherSide = fleet.equals(alarm.otherFleet())
                && theirs.filter(other -> other.alarm.isNewSide() != alarm.isNewSide())
                        .isPresent();
        return claimsOtherSide || alarm.isOtherSide(address, fleet);
    }

    /** @param address the address of the host that has reported the conflict */
    public String explain(String address) {
        return alarm.explain(address);
    }
}

package dev.pando.host.agent;

import dev.pando.internal.Failures;
import dev.pando.storage.host.HostConflict;
import dev.pando.storage.host.HostFence;
import dev.pando.storage.host.RecoveryRecords;
import java.io.IOException;
import java.util.Optional;

/**
 * Stores a host's alarm that its data is in use on two sides ({@link HostConflict}). Any thread may read the alarm; the
 * changes run on the fleet's loop.
 */
final class HostAlarm {
    private final FleetHost.Resources resources;

    HostAlarm(FleetHost.Resources resources) {
        this.resources = resources;
    }

    Optional<HostConflict> current() {
        return records().conflict();
    }

    boolean hasCause(HostConflict.Cause cause) {
        return current().filter(alarm -> alarm.cause() == cause).isPresent();
    }

    /** Raises the alarm, unless it is already raised for the same conflict, or for one that needs an operator. */
    void raise(HostConflict found) {
        boolean isRaised = current()
                .filter(alarm ->
                        alarm.cause() == found.cause() && alarm.otherFleet().equals(found.otherFleet()))
                .isPresent();
        boolean isMinor = found.cause() == HostConflict.Cause.MOVED && current().isPresent();
        boolean isFencedCopy = resources
                .directory()
                .fences()
                .ofHost()
                .filter(HostFence::stopsMetadata)
                .isPresent();
        if (isRaised || isMinor || isFencedCopy) {
            return;
        }
        resources.log().warn("{}", found.explain(resources.address()));
        try {
            records().raise(found);
        } catch (IOException e) {
            resources.log().warn("The host cannot record its alarm: {}", Failures.messageOf(e));
        }
    }

    /** Returns whether there was an alarm. */
    boolean end() {
        HostConflict ended = current().orElse(null);
        if (ended == null) {
            return false;
        }
        resources.log().info("The alarm about the conflict with host {} has ended.", ended.otherHost());
        try {
            records().endConflict();
        } catch (IOException e) {
            resources.log().warn("The alarm will return at the host's next start: {}", Failures.messageOf(e));
        }
        return true;
    }

    private RecoveryRecords records() {
        return resources.directory().recoveryRecords();
    }
}

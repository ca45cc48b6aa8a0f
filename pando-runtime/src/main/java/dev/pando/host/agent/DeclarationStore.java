package dev.pando.host.agent;

import dev.pando.StorageFailedException;
import dev.pando.core.membership.ClusterId;
import dev.pando.internal.Failures;
import dev.pando.internal.loop.Async;
import dev.pando.storage.host.Declaration;
import dev.pando.storage.host.RecoveryRecords;
import java.io.IOException;
import java.util.List;

/**
 * Stores the operator's {@link Declaration} about the other copies of a host's data. Any thread may read it; the
 * changes run on the fleet's loop.
 */
final class DeclarationStore {
    private final FleetHost.Resources resources;
    private final Async async;
    private final HostAlarm hostAlarm;

    DeclarationStore(FleetHost.Resources resources, Async async, HostAlarm hostAlarm) {
        this.resources = resources;
        this.async = async;
        this.hostAlarm = hostAlarm;
    }

    Declaration current() {
        return records().declaration();
    }

    /** Returns whether an operator has given up the fleet's old hosts, and this host has not been in service since. */
    boolean givesUpFleet() {
        return current().givenUp().contains(resources.directory().fleet().id());
    }

    /**
     * Records that an operator has given up the other copies of this host's directory, and these clusters.
     *
     * @param overruledMs the time of the other copy's declaration, or 0. Its clock may be ahead
     */
    void giveUp(List<ClusterId> clusters, long overruledMs) {
        long nowMs = Math.max(resources.environment().wallClockMs(async.loop()), overruledMs + 1);
        try {
            records().declare(current().givingUp(clusters, nowMs));
        } catch (IOException e) {
            throw new StorageFailedException(
                    "Host " + resources.address() + " cannot record the declaration: " + Failures.messageOf(e), e);
        }
        hostAlarm.end();
    }

    /** Called while the host is in service. A fleet that works again is no longer given up by a later rebuild. */
    void onInService() {
        if (!givesUpFleet()) {
            return;
        }
        try {
            records().declare(current().without(resources.directory().fleet().id()));
        } catch (IOException e) {
            resources.log().warn("The host cannot update its declaration: {}", Failures.messageOf(e));
        }
    }

    private RecoveryRecords records() {
        return resources.directory().recoveryRecords();
    }
}

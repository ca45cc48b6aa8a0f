package dev.pando.host.fleet.metadata;

import dev.pando.core.membership.MemberId;
import org.jspecify.annotations.Nullable;

/**
 * A host of the fleet.
 *
 * @param id null if the host is known only by its address
 * @param isEnrolled whether its replicas have been imported
 */
public record HostRecord(String address, @Nullable MemberId id, String zone, boolean isEnrolled, boolean isDrained) {

    public static HostRecord expected(String address) {
        return new HostRecord(address, null, "", false, false);
    }

    public HostRecord unenrolled() {
        return new HostRecord(address, id, zone, false, isDrained);
    }

    /** Whether the host may have groups that the fleet does not know, and the operator has not given it up. */
    public boolean isAwaited() {
        return !isEnrolled && !isDrained;
    }
}

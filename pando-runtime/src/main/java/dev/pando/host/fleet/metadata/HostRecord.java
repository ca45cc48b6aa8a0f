package dev.pando.host.fleet.metadata;

import dev.pando.core.membership.MemberId;
import org.jspecify.annotations.Nullable;

/**
 * What the fleet's metadata records about one host.
 *
 * @param id null if the host is known only by its address
 * @param zone the host's failure domain, or empty
 * @param isEnrolled whether the host has reported all its replicas to the fleet
 * @param isDrained whether an operator has barred the host from receiving replicas
 */
public record HostRecord(String address, @Nullable MemberId id, String zone, boolean isEnrolled, boolean isDrained) {

    /** Returns the record of a host of which the fleet knows only the address. */
    public static HostRecord expected(String address) {
        return new HostRecord(address, null, "", /* isEnrolled= */ false, /* isDrained= */ false);
    }

    public HostRecord unenrolled() {
        return new HostRecord(address, id, zone, /* isEnrolled= */ false, isDrained);
    }

    HostRecord at(String newAddress) {
        return new HostRecord(newAddress, id, zone, isEnrolled, isDrained);
    }

    /** Whether the host may have groups that the fleet does not know, and the operator has not given it up. */
    public boolean isAwaited() {
        return !isEnrolled && !isDrained;
    }
}

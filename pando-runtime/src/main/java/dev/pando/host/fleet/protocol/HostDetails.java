package dev.pando.host.fleet.protocol;

import dev.pando.AccessStatus;
import dev.pando.host.fleet.metadata.Origin;
import dev.pando.storage.host.HostFence;
import java.util.Optional;

/**
 * The part of a host's self-description ({@link HostInfo}) that callers mainly use to diagnose and repair a fleet after
 * a disaster.
 *
 * <p>The <em>ledger</em> is the metadata's record of deletions and recoveries.
 *
 * @param supportsLedger always true; hosts and clients of release 0.7 read it
 * @param metadataIndex the index of the last command that the host has applied to its metadata; 0 if it has none
 * @param isController whether the host leads the fleet's metadata group
 * @param origin how the host's fleet was rebuilt, if it was. Of the relocations, it has only {@link Origin#moved}
 * @param fence why the host keeps all its replicas stopped, if it does
 * @param formerAddress the host's address when it was last in contact with its fleet, if that differs; otherwise empty
 * @param isUnknown whether the fleet's metadata group has a quorum, but does not know this host's replica
 * @param isEstablished see {@link dev.pando.host.fleet.metadata.Metadata#isEstablished}
 * @param trashEntries how many deleted replicas the host still keeps in its trash
 * @param access the state of the host's access policy
 * @param scope what the host's access policy allows the caller that has asked
 */
public record HostDetails(
        boolean supportsLedger,
        long metadataIndex,
        boolean isController,
        Origin origin,
        Optional<HostFence> fence,
        String formerAddress,
        boolean isUnknown,
        boolean isEstablished,
        int trashEntries,
        AccessStatus access,
        CallerScope scope) {

    public boolean hasMoved() {
        return !formerAddress.isEmpty();
    }

    /** Returns whether the host is known to run on a copy of another host's directory. */
    public boolean isCopy() {
        return fence.isPresent() && fence.get().kind() == HostFence.Kind.COPY;
    }

    /** Returns whether the host's listings may leave out groups for this caller. */
    public boolean isFiltered() {
        return scope == CallerScope.SEES_SOME_GROUPS;
    }
}

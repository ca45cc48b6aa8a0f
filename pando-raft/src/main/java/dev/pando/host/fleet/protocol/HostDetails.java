package dev.pando.host.fleet.protocol;

import dev.pando.AccessStatus;
import dev.pando.host.fleet.metadata.Origin;
import dev.pando.storage.host.HostFence;
import java.util.Optional;

/**
 * The part of a {@link HostInfo} that hosts send from version 0.4.
 *
 * @param supportsLedger false if the host's protocol level is capped below 4
 * @param metadataIndex the index of the last command that the host has applied to its metadata; 0 if it has none
 * @param formerAddress the host's address when it was last in contact with its fleet, if that differs; otherwise empty
 * @param isUnknown whether its fleet's metadata group has a quorum, but does not know this host's replica
 * @param isEstablished see {@link dev.pando.host.fleet.metadata.Metadata#isEstablished}
 * @param trashEntries how many replicas are in the host's trash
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
    /** What is assumed of an older host. */
    public static final HostDetails NONE = new HostDetails(
            false,
            0,
            false,
            Origin.NONE,
            Optional.empty(),
            "",
            false,
            false,
            0,
            AccessStatus.OFF,
            CallerScope.ADMINISTERS_FLEET);

    public boolean hasMoved() {
        return !formerAddress.isEmpty();
    }

    /** Returns whether the host is known to run on a copy of another host's directory. */
    public boolean isCopy() {
        return fence.filter(known -> known.kind() == HostFence.Kind.COPY).isPresent();
    }

    /** Returns whether the host's listings may leave out groups for this caller. */
    public boolean isFiltered() {
        return scope == CallerScope.SEES_SOME_GROUPS;
    }
}

package dev.pando.campaigns.disaster;

import org.jspecify.annotations.Nullable;

/** What the {@link Oracle} knows about a data directory that the operator has copied to another machine. */
final class DiskCopy {
    /** The machine from which the directory was copied. It may have another directory by now. */
    final OperatedHost source;

    /** Whether the copy may have replaced its original, as after a move. Until then it is a duplicate or a rehearsal. */
    boolean hasMovedIn;

    private final Object hostId;

    /** The directory's fleet when it was copied; null if it had none. */
    private final @Nullable FleetFacts copiedIn;

    DiskCopy(OperatedHost source, DirectoryFacts directory) {
        this.source = source;
        this.hostId = directory.hostId;
        this.copiedIn = directory.fleet;
    }

    /**
     * Records that the copy knows a fleet's controller. That is a rehearsal only if the fleet was rebuilt from the copy,
     * and has no other host.
     */
    void onControllerSeen(FleetFacts fleet, boolean isAlone) {
        boolean isRehearsal = fleet.original == source && isAlone;
        if (!isRehearsal) {
            hasMovedIn = true;
        }
    }

    /** Returns whether a host has the same id as this copy. */
    @SuppressWarnings("ReferenceEquality")
    boolean isOf(OperatedHost host) {
        return host.directory.hostId == hostId;
    }

    /** Returns whether the copy proves that its original's disk has gone back to before a rebuild of the fleet. */
    boolean isOfLaterFleetThan(OperatedHost original) {
        FleetFacts present = original.directory.fleet;
        return copiedIn != null && present != null && copiedIn != present && copiedIn.isOrSucceeds(present);
    }
}

package dev.pando.runtime.offline;

import dev.pando.InvalidDataException;
import dev.pando.StorageFailedException;
import dev.pando.core.membership.ClusterId;
import dev.pando.core.membership.MemberId;
import dev.pando.internal.argument.GroupNames;
import dev.pando.storage.Disk;
import dev.pando.storage.StorageException;
import dev.pando.storage.directory.Identity;
import dev.pando.storage.host.Declaration;
import dev.pando.storage.host.HostDirectory;
import dev.pando.storage.host.HostFence;
import dev.pando.storage.host.ReplicaRecord;
import dev.pando.storage.host.Standing;
import dev.pando.storage.offline.OfflineHost;
import dev.pando.storage.offline.ReplayedDirectory;
import dev.pando.storage.store.Notices;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.random.RandomGenerator;

/**
 * Applies an operator's declaration to the data directory of a stopped host: either the old hosts are given up, or the
 * directory is a clone. Runs on the caller's thread.
 */
public final class HostDeclarations {
    private HostDeclarations() {}

    /**
     * The result of making a clone.
     *
     * @param former the cluster of each readable group before the change
     * @param cloned the new cluster of each group; empty for a plan
     * @param failures why each other replica cannot be cloned. Such a replica stays stopped on the clone
     */
    public record Clone(
            SortedMap<String, ClusterId> former,
            SortedMap<String, ClusterId> cloned,
            SortedMap<String, Exception> failures) {
        private Clone() {
            this(new TreeMap<>(GroupNames.ORDER), new TreeMap<>(GroupNames.ORDER), new TreeMap<>(GroupNames.ORDER));
        }
    }

    /** Gives up the other copies of a directory, the hosts missing at its next rebuild, and its groups' predecessors. */
    public static void giveUpOld(Disk disk, Path path, long nowMs) throws IOException {
        try (HostDirectory host = HostDirectory.openExisting(disk, path, Notices.LOGGED)) {
            List<ClusterId> givenUp = new ArrayList<>();
            if (host.fleet().id().equals(ClusterId.UNKNOWN)) {
                for (ReplicaRecord replica : host.records()) {
                    identityOf(host, replica)
                            .ifPresent(identity ->
                                    givenUp.addAll(identity.ancestry().predecessors()));
                }
            } else {
                givenUp.add(host.fleet().id());
            }
            host.recoveryRecords().declare(host.recoveryRecords().declaration().givingUp(givenUp, nowMs));
            host.recoveryRecords().endConflict();
            if (host.fences().ofHost().filter(HostFence::isCopy).isPresent()) {
                host.fences().unfenceHost();
            }
        }
    }

    /** Returns what {@link #makeClone} would do, and changes nothing. */
    public static Clone planClone(Disk disk, RandomGenerator random, Path path) throws IOException {
        Clone plan = new Clone();
        OfflineHost.forEachReplica(
                disk,
                path,
                /* isInMemory= */ true,
                (group, replica, isFenced) -> cloneReplica(group, replica, random, plan));
        return plan;
    }

    /**
     * Turns a directory into that of an unrelated standalone host, on which each group is a new cluster with one voter.
     * The host is fenced until the last step, so an interrupted run leaves nothing that runs, and can be repeated.
     */
    public static Clone makeClone(Disk disk, RandomGenerator random, Path path) throws IOException {
        List<ReplicaRecord> orphans;
        try (HostDirectory host = HostDirectory.openExisting(disk, path, Notices.LOGGED)) {
            boolean isRepeated = host.fences().ofHost().equals(Optional.of(HostFence.UNFINISHED_CLONE));
            host.fences().fenceHost(HostFence.UNFINISHED_CLONE);
            orphans = host.records().stream()
                    .filter(replica -> isFenced(host, replica, isRepeated))
                    .toList();
        }
        Clone clone = new Clone();
        OfflineHost.forEachReplica(
                disk,
                path,
                /* isInMemory= */ false,
                (group, replica, isFenced) -> cloneReplica(group, replica, random, clone));
        try (HostDirectory host = HostDirectory.openExisting(disk, path, Notices.LOGGED)) {
            for (ReplicaRecord replica : host.records()) {
                detach(host, replica, clone, orphans.contains(replica));
            }
            forgetFleet(host, new MemberId(random.nextLong(), random.nextLong()));
            host.fences().unfenceHost();
        }
        return clone;
    }

    /** A fence names its cluster. An interrupted run may have changed that cluster's id without updating the fence. */
    private static boolean isFenced(HostDirectory host, ReplicaRecord replica, boolean isRepeated) {
        Standing standing = host.fences().standingOf(replica).orElse(Standing.UNCONTESTED);
        return standing.isFenced() && (isRepeated || standing.cluster().equals(clusterOf(host, replica)));
    }

    private static void cloneReplica(String group, ReplayedDirectory replica, RandomGenerator random, Clone clone) {
        if (group.equals(GroupNames.METADATA)) {
            return;
        }
        try (LocalRecovery recovery = LocalRecovery.ofReplica(replica, random)) {
            recovery.checkStateIsAccepted();
            recovery.makeClone();
            if (!replica.isInMemory()) {
                clone.cloned().put(group, recovery.run().cluster());
            }
            clone.former().put(group, recovery.cluster());
        } catch (IOException | InvalidDataException | StorageFailedException e) {
            clone.failures().put(group, e);
        }
    }

    /** Deletes a replica of the metadata group, and keeps each replica stopped that is outdated or was not cloned. */
    private static void detach(HostDirectory host, ReplicaRecord replica, Clone clone, boolean wasFenced)
            throws StorageException {
        if (replica.group().equals(GroupNames.METADATA)) {
            host.save(replica.withState(ReplicaRecord.State.DELETED));
            return;
        }
        ClusterId cluster = clusterOf(host, replica);
        if (wasFenced || !cluster.equals(clone.cloned().get(replica.group()))) {
            host.fences().save(replica, Standing.of(Standing.Kind.ORPHAN, cluster));
        }
    }

    /** The trash goes too, because its replicas are still members of the original clusters. */
    private static void forgetFleet(HostDirectory host, MemberId newId) throws StorageException {
        for (long number : host.trash().numbers()) {
            host.trash().delete(number);
        }
        host.formerMetadata().delete();
        host.recoveryRecords().endConflict();
        if (!host.fleet().id().equals(ClusterId.UNKNOWN)) {
            host.recoveryRecords().declare(Declaration.ofClone(host.fleet().id()));
        }
        host.replaceIdentity(newId);
    }

    private static ClusterId clusterOf(HostDirectory host, ReplicaRecord replica) {
        return identityOf(host, replica).map(Identity::cluster).orElse(ClusterId.UNKNOWN);
    }

    /** A replica whose identity cannot be read does not start, so no declaration has to cover it. */
    private static Optional<Identity> identityOf(HostDirectory host, ReplicaRecord replica) {
        try {
            return host.identityOf(replica);
        } catch (StorageException e) {
            return Optional.empty();
        }
    }
}

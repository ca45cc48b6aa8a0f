package dev.pando.campaigns.disaster;

import dev.pando.RaftException;
import dev.pando.Recovery;
import dev.pando.core.configuration.ProtocolLevel;
import dev.pando.internal.argument.GroupNames;
import dev.pando.runtime.offline.HostDeclarations;
import dev.pando.runtime.offline.HostRecovery;
import dev.pando.runtime.offline.LocalRecovery;
import dev.pando.storage.host.HostDirectory;
import dev.pando.storage.testing.MemoryDisk;
import dev.pando.testkit.situation.Situation;
import dev.pando.testkit.world.SeededRandom;
import java.io.IOException;
import java.nio.file.Path;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * What the simulated operator does to the disks of hosts: copying, wiping, replacing and recovering them. A method that
 * changes a disk stops the host first, and leaves it stopped. It also updates the {@link Oracle}, so that the checks do
 * not blame Pando for data that the operator has destroyed.
 */
final class Disks {
    private final FleetSite site;
    private final Oracle oracle;
    private final LastCopyCheck lastCopies;
    private final SeededRandom clusterIds;

    /**
     * A snapshot of a host's disk.
     *
     * @param acknowledged the writes that the clusters on the disk had acknowledged by then
     */
    record Image(
            OperatedHost source,
            Map<Path, byte[]> files,
            DirectoryFacts facts,
            Map<ClusterFacts, BitSet> acknowledged) {}

    private interface OfflineCommand {
        void run() throws IOException;
    }

    Disks(FleetSite site, Oracle oracle, LastCopyCheck lastCopies) {
        this.site = site;
        this.oracle = oracle;
        this.lastCopies = lastCopies;
        this.clusterIds = site.world.newRandom("recovered clusters");
    }

    /** Takes an atomic snapshot, for which the host need not stop. */
    Image snapshot(OperatedHost host) {
        site.log(host, "has its disk copied");
        oracle.sample();
        Map<ClusterFacts, BitSet> acknowledged = new LinkedHashMap<>();
        for (StoredReplica replica : StoredReplica.all(host.machine.disk())) {
            if (!replica.group().equals(GroupNames.METADATA)) {
                ClusterFacts cluster = oracle.cluster(replica.group(), replica.cluster());
                acknowledged.put(cluster, (BitSet) cluster.acknowledged.clone());
            }
        }
        return new Image(host, host.machine.disk().files(), host.directory.copy(), acknowledged);
    }

    void wipe(OperatedHost host) {
        for (String group : site.groups) {
            host.member(group)
                    .filter(member -> member.roster().voters().equals(List.of(member.self())))
                    .map(member -> oracle.cluster(group, member.cluster()))
                    .filter(cluster -> !cluster.isRewound())
                    .ifPresent(cluster -> cluster.hasLostOnlyVoter = true);
        }
        offline(host, "has its disk wiped", () -> erase(host));
    }

    private static void erase(OperatedHost host) {
        host.machine.disk().wipe();
        host.directory = new DirectoryFacts();
        host.isDeclaredLost = false;
    }

    /** Replaces a host's disk by a snapshot of its own, or of another host. */
    void install(Image image, OperatedHost host) {
        FleetFacts present = host.directory.fleet;
        if (present != null && present != image.facts().fleet) {
            // For a moment, the host seems to run both in its present fleet and in the former one, as a copy would.
            oracle.hasUndoneFleetChange = true;
        }
        offline(host, "gets a copy of the disk of " + image.source(), () -> {
            erase(host);
            host.machine.disk().load(image.files());
        });
        host.directory = image.facts().copy();
        if (host != image.facts().servedOn) {
            host.directory.servedBeforeOn = image.facts().servedOn;
        }
        if (host != image.source()) {
            host.directory.original = image.source();
            DiskCopy copy = new DiskCopy(image.source(), image.facts());
            host.directory.diskCopy = copy;
            oracle.copies.add(copy);
        }
        // The replicas in the image have forgotten everything since the snapshot, so later writes may be lost.
        image.acknowledged().forEach(ClusterFacts::rewindTo);
        FleetFacts fleet = image.facts().fleet;
        if (fleet != null) {
            fleet.safeIndex = Math.min(fleet.safeIndex, image.facts().metadataIndex);
        }
        site.reached.reached(host == image.source() ? Situation.HOST_ROLLED_BACK : Situation.HOST_COPIED);
    }

    /** Runs {@code pando recover --lost}. */
    void recover(OperatedHost host, HostRecovery.Request request) {
        offline(host, "runs recover with " + request, () -> recoverHost(host, request));
    }

    private void recoverHost(OperatedHost host, HostRecovery.Request request) throws IOException {
        MemoryDisk disk = host.machine.disk();
        if (!HostDirectory.isHost(disk, OperatedHost.DATA)) {
            return;
        }
        // An operator does a dry run first.
        HostRecovery unused = HostRecovery.plan(disk, clusterIds, OperatedHost.DATA, request);
        HostRecovery recovery = HostRecovery.run(disk, clusterIds, OperatedHost.DATA, request);
        recovery.outcomes().forEach((group, outcome) -> {
            Recovery.Recovered recovered = outcome.recovered();
            if (recovered != null) {
                oracle.recovered(host, group, outcome.cluster(), recovered.cluster());
                declareLost(request.lost());
            }
        });
    }

    private void declareLost(List<String> addresses) {
        for (OperatedHost host : site.hosts()) {
            boolean isStoppedFleetHost = !host.isUp() && host.directory.fleet != null;
            if (isStoppedFleetHost && addresses.contains(host.address())) {
                host.isDeclaredLost = true;
            }
        }
    }

    /** Runs {@code pando recover --give-up-old} without {@code --lost}. */
    void giveUpOld(OperatedHost host) {
        offline(host, "runs recover --give-up-old", () -> {
            if (HostDirectory.isHost(host.machine.disk(), OperatedHost.DATA)) {
                Confirmations.Confirmation unused =
                        oracle.confirmations.begin(Confirmations.Kind.GIVE_UP_OLD, cluster -> false);
                HostDeclarations.giveUpOld(
                        host.machine.disk(), OperatedHost.DATA, TimeUnit.NANOSECONDS.toMillis(site.now()));
            }
        });
    }

    /** Runs {@code pando recover --clone}. */
    void makeClone(OperatedHost host) {
        offline(host, "runs recover --clone", () -> {
            if (HostDirectory.isHost(host.machine.disk(), OperatedHost.DATA)) {
                HostDeclarations.Clone unused =
                        HostDeclarations.makeClone(host.machine.disk(), clusterIds, OperatedHost.DATA);
            }
        });
        host.directory = new DirectoryFacts();
        host.forgetOtherHosts();
    }

    /** Runs {@code pando recover --group}. */
    void recover(OperatedHost host, String group) {
        offline(host, "runs recover --group " + group, () -> recoverGroup(host, group));
    }

    private void recoverGroup(OperatedHost host, String group) {
        MemoryDisk disk = host.machine.disk();
        StoredReplica replica = StoredReplica.current(disk, group).orElse(null);
        if (replica == null) {
            return;
        }
        try (Recovery recovery = LocalRecovery.open(disk, clusterIds, replica.path(), ProtocolLevel.HIGHEST)) {
            Recovery.Recovered recovered = recovery.run();
            oracle.recovered(host, group, replica.cluster(), recovered.cluster());
        }
    }

    /** Stops the host, and runs a command on its disk. The command may be unwise, so a rejection is only logged. */
    private void offline(OperatedHost host, String event, OfflineCommand command) {
        oracle.sample();
        host.stop();
        site.log(host, event);
        lastCopies.excuse(() -> {
            try {
                command.run();
            } catch (IOException | RaftException | IllegalArgumentException rejection) {
                site.log(host, "rejects the command: " + rejection.getMessage());
            }
        });
    }
}

package dev.pando.campaigns.disaster;

import dev.pando.MachinesStatus;
import dev.pando.runtime.local.LocalMember;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * The collaborators that the simulated operator's procedures share: {@link Disaster}, {@link OperatorAction} and
 * {@link FleetWayOut}.
 *
 * @param images the disk snapshots to which the operator may roll hosts back, oldest first
 */
record Tools(FleetSite site, FleetCommands commands, Disks disks, Backups backups, List<Disks.Image> images) {
    /** Takes a snapshot of a host's disk, and adds it to the images. */
    void keepImage(OperatedHost host) {
        Disks.Image image = disks.snapshot(host);
        images.add(image);
    }

    /** Starts a new host, which joins the fleet of another. */
    void addHost(OperatedHost via) {
        OperatedHost added = site.addHost();
        added.setJoin(via);
        added.start();
    }

    /** Skips the commands at which a replica has halted. */
    static void skipHalted(LocalMember member) {
        List<MachinesStatus.MachineStatus> machines =
                member.status().machines().map(MachinesStatus::details).orElse(List.of());
        for (MachinesStatus.MachineStatus machine : machines) {
            boolean isHalted = machine.haltedIndex() != 0;
            if (isHalted) {
                CompletableFuture<?> unused = member.forceSkipAsync(machine.haltedIndex());
            }
        }
    }
}

package dev.pando.testkit.disaster;

import dev.pando.MachinesStatus;
import dev.pando.runtime.local.LocalMember;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * What the operator works with.
 *
 * @param images the snapshots of disks, oldest first
 */
record Tools(Site site, Commands commands, Disks disks, Backups backups, List<Disks.Image> images) {
    /** Starts a new host, which joins the fleet of another. */
    void addHost(OperatedHost via) {
        OperatedHost added = site.addHost();
        added.setJoin(via);
        added.start();
    }

    /** Skips the commands at which a replica has halted. */
    static void skipHalted(LocalMember member) {
        for (MachinesStatus.MachineStatus machine :
                member.status().machines().map(MachinesStatus::details).orElse(List.of())) {
            if (machine.haltedIndex() != 0) {
                CompletableFuture<?> unused = member.forceSkipAsync(machine.haltedIndex());
            }
        }
    }
}

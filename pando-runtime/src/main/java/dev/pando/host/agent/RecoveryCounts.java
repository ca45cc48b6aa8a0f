package dev.pando.host.agent;

import dev.pando.HostStatus;
import dev.pando.HostedGroup;
import dev.pando.host.fleet.metadata.Metadata;
import dev.pando.runtime.local.ReplicaView;
import dev.pando.storage.host.Standing;
import dev.pando.storage.host.TrashEntry;
import java.util.Collections;
import java.util.List;

/**
 * Counts, for a host's status, what may need an operator after a disaster: fenced replicas, lost groups, names in
 * conflict, and the trash. The {@linkplain dev.pando.host.agent package description} defines these terms. Runs on the
 * caller's thread, and does no I/O.
 *
 * <p>A <em>fenced</em> replica keeps its files but does not run, and its {@link Standing} gives the reason. An
 * <em>orphan</em> is a kept cluster that does not own its name. A name is in <em>conflict</em> if several clusters own
 * it.
 */
final class RecoveryCounts {
    private RecoveryCounts() {}

    /** @param replicas the host's replicas, without that of the metadata group */
    static HostStatus.RecoveryState of(
            FleetHost host, HostFencing fencing, HostAlarm hostAlarm, Metadata state, List<ReplicaView> replicas) {
        boolean isHostFenced = fencing.fence().isPresent();
        // A fenced replica is listed as stopped, with the reason for the fence as its problem.
        List<Standing.Kind> fenced = replicas.stream()
                .filter(replica -> replica.state() == HostedGroup.State.STOPPED
                        && !replica.problem().isEmpty())
                .map(replica -> host.standingOf(replica.group()).kind())
                .toList();
        // A pending replica waits for the metadata group to decide whether it may run.
        int pending = Collections.frequency(fenced, Standing.Kind.RECOVERED)
                + Collections.frequency(fenced, Standing.Kind.UNREADABLE);
        int orphaned = Collections.frequency(fenced, Standing.Kind.ORPHAN);

        long lost = state.allGroups()
                .filter(group -> !group.isOrphan() && state.isLost(group))
                .count();
        long conflicts = state.groups().keySet().stream()
                .filter(name -> state.active(name).size() > 1)
                .count();

        List<TrashEntry> trash = host.trashEntries();
        long trashBytes = trash.stream().mapToLong(TrashEntry::bytes).sum();
        return new HostStatus.RecoveryState(
                isHostFenced,
                fenced.size(),
                pending,
                orphaned,
                (int) lost,
                (int) conflicts,
                trash.size(),
                trashBytes,
                hostAlarm.current().isPresent());
    }
}

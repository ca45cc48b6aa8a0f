package dev.pando;

import java.util.List;

/**
 * The metrics of a {@link Host}, summed over its replicas. The replicas are read one after another, so the values may
 * be from slightly different times.
 *
 * @param replicas the number of replicas in each state
 * @param conditions the number of running replicas in each condition
 * @param worst the highest values among the running replicas
 * @param totals counts since the host started
 * @param storage disk usage, and the activity of the shared journal
 * @param network the connections to other hosts and to clients; each carries many groups
 * @param connectedHosts the addresses of the hosts to which a connection is open, sorted. An unused connection closes
 * @param recovery what the host and its fleet keep stopped or have lost
 * @param access the host's access policy
 * @apiNote Application API.
 */
public record HostStatus(
        Replicas replicas,
        Conditions conditions,
        Worst worst,
        Totals totals,
        Storage storage,
        Vitals.Network network,
        List<String> connectedHosts,
        RecoveryState recovery,
        AccessStatus access) {

    public HostStatus {
        connectedHosts = List.copyOf(connectedHosts);
    }

    /**
     * What may need an operator's decision. Lost groups and conflicts cover the whole fleet, as this host's
     * metadata records it. {@link GroupListing#troubles} gives the names and the remedies.
     *
     * @param isFenced whether the host runs no replicas, because its data directory or its fleet may be a copy
     * @param fencedReplicas the stopped replicas that the host does not allow to run
     * @param pendingReplicas those of them that wait for the metadata group to decide, as after a recovery
     * @param orphanedReplicas those of them whose cluster has lost its name
     * @param lostGroups the groups whose hosts have all been given up
     * @param conflicts the names that several clusters claim
     * @param trashedReplicas the replicas in this host's trash
     * @param trashBytes the size of those replicas
     * @param hasConflict whether the host has the alarm {@link Trouble.Kind#RECOVERY_CONFLICT}
     */
    public record RecoveryState(
            boolean isFenced,
            int fencedReplicas,
            int pendingReplicas,
            int orphanedReplicas,
            int lostGroups,
            int conflicts,
            int trashedReplicas,
            long trashBytes,
            boolean hasConflict) {}

    /**
     * The number of replicas in each {@link HostedGroup.State}.
     *
     * @param limit the host's {@link HostOptions#maxGroups}
     */
    public record Replicas(int starting, int running, int stopped, int failed, int limit) {}

    /**
     * The number of running replicas in each condition. A replica can be in several.
     *
     * @param leading replicas that lead their group
     * @param quiescent replicas that have stopped ticking because their group is idle
     * @param leaderless replicas that know of no leader
     * @param unavailable replicas that reach no leader with a quorum; see {@link Status#canCommit}
     * @param unready replicas that cannot serve for any reason; see {@link Member#readiness}
     * @param halted replicas with a halted state machine
     * @param diverged replicas with {@linkplain Vitals#divergedMachines diverged} state machines
     * @param degraded leaders of a group with a member that is unreachable, stalled, repairing or unhealthy
     * @param withoutSpare leaders of a group that can commit, has three or more voters, and has no {@linkplain
     *     Status#spareVoters spare voter}
     * @param partlyCompared replicas with {@linkplain Vitals#partlyComparedMachines partly compared} state machines
     * @param failing replicas with an {@linkplain Status#ownFailures ongoing failure}
     */
    public record Conditions(
            int leading,
            int quiescent,
            int leaderless,
            int unavailable,
            int unready,
            int halted,
            int diverged,
            int degraded,
            int withoutSpare,
            int partlyCompared,
            int failing) {}

    /**
     * The highest values among the running replicas; 0 if there are none. A percentile is that of the slowest group,
     * and thus an upper bound for the host as a whole.
     *
     * @param lag the entries by which a member trails a leader on this host
     * @param unapplied see {@link Vitals.Waiting#unapplied}
     * @param commitP99Micros the recent 99th percentile of {@link Vitals.Appends#commit}
     * @param syncP99Micros the recent 99th percentile of {@link Vitals.Writes#sync}
     */
    public record Worst(long lag, long unapplied, long commitP99Micros, long syncP99Micros) {}

    /**
     * The sums of the {@link Vitals} counters of every member that has run since the host started. They never decrease,
     * even if a replica restarts, moves away or is deleted.
     *
     * @param commits the number of entries whose commit latency was measured, which happens on the leader
     * @param commitMicros the sum of those latencies
     * @param syncs the number of log writes; many can share one fsync of the journal
     * @param syncMicros the sum of their durations, including the wait for that fsync
     */
    public record Totals(
            long appends,
            long appendedBytes,
            long writtenBytes,
            long commits,
            long commitMicros,
            long syncs,
            long syncMicros,
            long elections,
            long leaderChanges,
            long snapshotsTaken,
            long snapshotsReceived,
            long scrubbedBytes,
            long repairs) {}

    /**
     * Disk usage, and the journal's counts since the host started. An ephemeral host has no journal.
     *
     * @param logBytes the size of the running replicas' logs
     * @param snapshotBytes the size of their snapshots
     * @param isStalled whether a write has been waiting for the disk for more than half an election timeout
     * @param journalCommits the number of batches that the journal has written, each with one fsync
     * @param journalBytes the size of those batches
     * @param checkpoints how often the replicas' files were fsynced to free journal space
     */
    public record Storage(
            long logBytes,
            long snapshotBytes,
            boolean isStalled,
            long journalCommits,
            long journalBytes,
            long checkpoints) {}
}

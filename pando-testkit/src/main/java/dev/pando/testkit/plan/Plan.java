package dev.pando.testkit.plan;

import dev.pando.core.CoreOptions;
import java.util.List;
import java.util.Set;

/**
 * Everything that a seed decides before a simulation run starts: the cluster, the workload and the faults. Omitting
 * part of the plan through {@link dev.pando.testkit.PlanLimits} does not change the rest.
 *
 * @param members the cluster size before faults begin
 * @param witnesses the positions of the witnesses in the order of joining; never 0, which bootstraps the cluster
 * @param electionTimeoutMs the election timeout of every member
 * @param bounds the Raft core's limits; its timing settings are ignored
 * @param minDelayNanos the minimum packet latency
 * @param maxDelayNanos the maximum packet latency without faults
 * @param faults the faults, in time order
 * @param faultNanos how long faults are injected
 * @param leavesMinorityDead whether some stopped members stay down after the faults are healed
 * @param workload the client workload
 * @param olderPerMille how many of 1,000 starts use a version without the latest protocol level; 0 if there is only one
 *     version
 */
public record Plan(
        int members,
        Set<Integer> witnesses,
        int electionTimeoutMs,
        CoreOptions bounds,
        long minDelayNanos,
        long maxDelayNanos,
        List<PlannedFault> faults,
        long faultNanos,
        boolean leavesMinorityDead,
        Workload workload,
        int olderPerMille) {

    public Plan {
        witnesses = Set.copyOf(witnesses);
        faults = List.copyOf(faults);
    }

    /**
     * The client workload.
     *
     * @param memberClients the number of clients on the members' machines
     * @param remoteClients the number of clients on their own machines
     * @param keys the number of keys
     * @param readPercent the percentage of operations that are reads
     * @param thinkNanos a client's average delay between operations
     * @param depth the maximum number of pending operations per client
     * @param maxPayloadBytes the maximum size of a write
     * @param compactEvery the approximate number of entries between compactions; 0 for never
     * @param sessionTtlMs how long an idle remote client's session lives, in replicated time
     * @param hasMachines whether state machines consume the log, rather than listening applications
     * @param hasFiles whether the state machines keep their state in files
     * @param machinesGiveViews whether state machines provide views, so that snapshots are written concurrently
     * @param snapshotBytesPerSecond the rate limit for serving snapshots; 0 for unlimited
     * @param readsByLease whether some reads use the leader's lease, in which case clocks stay accurate enough for it
     */
    public record Workload(
            int memberClients,
            int remoteClients,
            int keys,
            int readPercent,
            long thinkNanos,
            int depth,
            int maxPayloadBytes,
            int compactEvery,
            long sessionTtlMs,
            boolean hasMachines,
            boolean hasFiles,
            boolean machinesGiveViews,
            long snapshotBytesPerSecond,
            boolean readsByLease) {}
}

package dev.pando;

/**
 * A member's metrics. Counts and totals start when the member starts and only increase, so two readings give a rate. A
 * value of -1 means unknown, for example when a member runs an older version that does not report the metric.
 *
 * @param uptimeMs the time since the member started; the clock of {@link MemberEvent#atMs}
 * @param storage log and snapshot metrics
 * @param appends append throughput and commit latency
 * @param writes disk write metrics
 * @param elections election counts
 * @param network metrics of the connections to members and clients
 * @param waiting the amount of pending work
 * @param divergedMachines the number of state machines whose results have {@linkplain MemberEvent.Kind#DIVERGED
 *     differed} between members, and whose {@linkplain Status#alarms alarm} no operator has settled
 * @param partlyComparedMachines the number of state machines whose results cannot be compared in full with another
 *     member's, as during an upgrade that adds a JSON field. A divergence may go undetected meanwhile
 * @param archive how far the log is archived
 * @apiNote Application API.
 */
public record Vitals(
        long uptimeMs,
        Storage storage,
        Appends appends,
        Writes writes,
        Elections elections,
        Network network,
        Waiting waiting,
        long divergedMachines,
        long partlyComparedMachines,
        Archive archive) {

    /**
     * Metrics of a member's log and snapshots.
     *
     * @param firstIndex the first index still in the log, or the last index plus one if the log is empty
     * @param durableIndex the last index that is durable on disk
     * @param logBytes the size of the log's entries, including truncated or compacted entries that are not deleted yet
     * @param snapshotIndex the last index that the current snapshot covers, or 0 if there is none
     * @param snapshotBytes the size of the current snapshot
     * @param snapshotsTaken the number of snapshots that this member took
     * @param snapshotsReceived the number of snapshots received from other members in place of log entries
     * @param scrubbedBytes the total bytes reread to detect corruption
     * @param repairs the number of repairs of corruption found while the member was running
     */
    public record Storage(
            long firstIndex,
            long durableIndex,
            long logBytes,
            long snapshotIndex,
            long snapshotBytes,
            long snapshotsTaken,
            long snapshotsReceived,
            long scrubbedBytes,
            long repairs) {}

    /**
     * Append throughput and commit latency.
     *
     * @param count the number of committed data and command entries that reached this member
     * @param bytes the total size of those entries
     * @param commit on the leader, the time from adding entries to its log until they are committed
     */
    public record Appends(long count, long bytes, Latency commit) {}

    /**
     * Metrics of a member's log writes. Many entries share one write and one fsync.
     *
     * @param bytes the total size of the entries written
     * @param sync the duration of each write including its fsync, which every append waits for
     */
    public record Writes(long bytes, Latency sync) {}

    /**
     * Election counts.
     *
     * @param begun the number of elections that this member started as a candidate
     * @param leaders the number of times that this member saw any member, including itself, become the leader
     */
    public record Elections(long begun, long leaders) {}

    /**
     * Metrics of a member's connections to other members and to clients.
     *
     * @param connections the number of open connections
     * @param sentBytes the total bytes sent on all connections
     * @param receivedBytes the total bytes received on all connections
     */
    public record Network(long connections, long sentBytes, long receivedBytes) {}

    /**
     * The amount of work pending on a member.
     *
     * @param appends the number of appends by local callers that await a response
     * @param uncommitted the number of entries in the log that are not known to be committed
     * @param unapplied the number of committed entries not yet delivered to sessions and listeners
     */
    public record Waiting(long appends, long uncommitted, long unapplied) {}

    /**
     * The progress of the {@linkplain RaftOptions#archive archive}. Both values are -1 on a member that has none.
     *
     * @param lastIndex the last index that can be restored; 0 until the member has found out
     * @param lagMs the age of the oldest committed entry that is not archived; 0 if there is none
     */
    public record Archive(long lastIndex, long lagMs) {}

    /**
     * A latency distribution. The percentiles cover the last 30 to 60 seconds, overestimate by at most 7%, and are 0 if
     * that window has no samples.
     *
     * @param count the number of samples since the member started
     * @param totalMicros the sum of all samples
     */
    public record Latency(
            long count,
            long totalMicros,
            long p50Micros,
            long p90Micros,
            long p99Micros,
            long p999Micros,
            long maxMicros) {}
}

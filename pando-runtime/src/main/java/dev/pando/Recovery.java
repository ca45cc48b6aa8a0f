package dev.pando;

import dev.pando.core.membership.ClusterId;
import dev.pando.core.membership.MemberId;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * Creates a new cluster from one member's data after a quorum is permanently lost. Obtain an instance from
 * {@link RaftOptions#recovery} while the member is stopped. Nothing is modified until {@link #run} is called.
 *
 * <p>Entries that the lost majority committed after {@link #lastIndex} are lost. Entries after {@link #commitIndex} may
 * or may not have been committed; the new cluster commits all of them. Therefore choose the surviving member with the
 * highest last term and, among those, the highest last index. The other survivors cannot reuse their data, because it
 * belongs to the old cluster; they must join as new members.
 *
 * <p>The data does not show whether the old cluster is really lost, so declare that with {@link #giveUpOldCluster} or
 * {@link #makeClone}. Without a declaration, old members that return stop, unless this member also runs among them. In
 * that case both clusters keep running, and raise {@linkplain Alarm.Kind#RECOVERY_CONFLICT an alarm}.
 *
 * @apiNote Application API.
 */
public interface Recovery extends AutoCloseable {
    /** Returns the id of the member that owns the data. */
    MemberId member();

    /** Returns the id of the cluster that the member belonged to. */
    ClusterId cluster();

    /** Returns the index of the member's last entry before the recovery, or 0 if it has none. */
    long lastIndex();

    /** Returns the term of the member's last entry. */
    long lastTerm();

    /** Returns the highest index known to be committed. Later entries may have been committed too. */
    long commitIndex();

    /**
     * Returns whether the data belongs to a {@linkplain RaftOptions#witness witness}. {@link #run} needs no state
     * machines, and turns the directory into that of a full member: resume it with the application's options. Writes
     * that only the full members had stored are lost, even if they were acknowledged.
     */
    boolean isWitness();

    /** Returns the members that the recovery gives up: all others in this member's latest configuration. */
    List<Peer> givenUp();

    /**
     * Returns the cluster to which this member's cluster has given way after an earlier recovery, if any. That cluster
     * may have newer data, which this recovery gives up. Stop its members first.
     */
    Optional<ClusterId> displacedBy();

    /**
     * Returns the names of the state machines whose results on this member have diverged from those of the other
     * members, and whose state has not been replaced since. Prefer the data of a member that has none.
     */
    List<String> divergedMachines();

    /**
     * Allows {@link #run} to make the state of the {@link #divergedMachines} that of the new cluster. That state may
     * contradict results that the old cluster has returned.
     */
    void acceptDivergedState();

    /**
     * Declares that the old cluster is given up. Once the new cluster has started, each old member that meets it stops
     * permanently, at any address and with any quorum, and keeps its data. {@link Member#giveUpOldCluster} makes the
     * same declaration later.
     *
     * @throws IllegalStateException if {@link #makeClone} has been called
     */
    void giveUpOldCluster();

    /**
     * Declares that the data is a copy, from which {@link #run} makes an unrelated cluster, as for a rehearsal. The
     * clone never contacts the old addresses, and neither cluster stops the other.
     *
     * @throws IllegalStateException if {@link #giveUpOldCluster} has been called
     */
    void makeClone();

    /**
     * Makes {@link #run} keep no copy of the data, for a disk that has no space for one. The recovery loses no data,
     * but the member can then never return to its old cluster.
     */
    void skipCopy();

    /**
     * Makes {@link #run} skip at least this many indexes, also in a raw log or a clone. The options that this recovery
     * was obtained from must have the cluster's state machines. {@link #run} fails before it changes anything if a raw
     * log has entries after its snapshot, because a log cannot have a gap.
     *
     * @param indexes the least number of indexes to skip, up to 10<sup>15</sup>; 0 makes no request
     * @throws IllegalArgumentException if the number is out of range
     */
    void advanceIndexBy(long indexes);

    /**
     * Copies the data to a sibling directory, then makes this member the only member of a cluster with a new id. If the
     * data directory is a mount point or its parent is not writable, the copy is made inside it. If the call fails or
     * the host crashes, the data belongs either to the old cluster or to one that cannot elect a leader yet; run the
     * recovery again. Afterwards, start the member with {@link RaftOptions#resume}.
     *
     * <p>The new cluster skips terms, so that it repeats no fencing token of the lost entries. If the member has state
     * machines, its first start also skips indexes: it applies the log to them, and replaces the log by their snapshot.
     *
     * <p>If disk space is short, the copy consists mostly of hard links. It then grows as the member compacts its log,
     * so delete it once the new cluster works.
     *
     * @return the location of the copy and the new cluster's id
     * @throws InvalidDataException if a state machine has diverged, unless that is accepted, or if one that
     *     {@link #advanceIndexBy} needs is missing or fails; nothing has changed
     * @throws StorageFailedException if the disk fails or has no space for the copy; see {@link #skipCopy}
     */
    Recovered run();

    /** Releases the data directory. */
    @Override
    void close();

    /**
     * The result of a recovery.
     *
     * @param cluster the new cluster's id
     * @param aside the directory that holds a copy of the data from before the recovery. After
     *     {@link #skipCopy}, that directory does not exist
     */
    record Recovered(ClusterId cluster, Path aside) {}
}

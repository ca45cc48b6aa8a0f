package dev.pando.campaigns.recovery;

import dev.pando.Peer;
import dev.pando.Status;
import dev.pando.core.membership.ClusterId;
import dev.pando.core.membership.MemberId;
import dev.pando.internal.format.Roles;
import java.util.BitSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Each recovery or restore creates a cluster with a new id, so one simulated run sees several generations of its
 * cluster. This class holds what the {@link RecoveryOracle} knows about one of them: how it was created, and which
 * writes it must hold. Each write is identified by the id that it adds to the {@link IdSet}.
 */
final class Generation {
    final ClusterId cluster;

    /** Null unless a recovery created the cluster. */
    final @Nullable Confirmed recovery;

    /** The log index of each acknowledged write, by id. */
    private final SortedMap<Integer, Long> writes = new TreeMap<>();

    private final Map<MemberId, Long> lastRanNanos = new HashMap<>();

    /** Every set of voters that a member has listed. */
    private final Set<Set<MemberId>> voterSets = new HashSet<>();

    private long lastCouldCommitNanos = Long.MIN_VALUE;

    /** Whether a member has served since the recovery. */
    boolean hasStarted;

    /** Whether the operator has asked a member to give up the old cluster. The request may have failed. */
    boolean mayHaveGivenUpAfterwards;

    /** Whether the operator has asked a member to dismiss its alarm. The request may have failed. */
    boolean mayBeDismissed;

    /** The cluster whose backup this cluster was restored from; null unless a restore created it. */
    @Nullable Generation backupSource;

    /** The addresses at which a member of this cluster has run, or an empty member that may have asked to join. */
    final Set<String> ownAddresses = new HashSet<>();

    /**
     * Whether the operator has broken Raft's assumptions, by running an earlier or a second copy of a member. Such a
     * cluster is allowed to lose writes.
     */
    boolean isCompromised;

    /** Whether the operator has replaced some member's directory by an earlier copy. */
    boolean hasRolledBack;

    /** Whether restored volumes were started in the wrong order. Members of two histories do not vote for each other. */
    boolean mayHaveSecondHistory;

    /** The index up to which all copies of the cluster's data agree, although its volumes were restored. */
    private long sharedIndex = Long.MAX_VALUE;

    /**
     * The plan of a recovery that the operator has confirmed.
     *
     * @param predecessor the old cluster
     * @param recovered the member whose data becomes the new cluster, with its address in the old one
     * @param lost the other members of the old cluster
     * @param skipsFirstStartCheck whether the operator has insisted on a recovery that the check had stopped
     * @param atNanos when the recovery ran
     */
    record Confirmed(
            Generation predecessor,
            Peer recovered,
            List<Peer> lost,
            Declaration declaration,
            boolean skipsFirstStartCheck,
            long atNanos) {
        boolean names(String address) {
            return recovered.address().equals(address)
                    || lost.stream().anyMatch(peer -> peer.address().equals(address));
        }
    }

    Generation(ClusterId cluster, @Nullable Confirmed recovery) {
        this.cluster = cluster;
        this.recovery = recovery;
    }

    /** Records the status of a running member, which may still be starting or joining. */
    void ran(Status status, long nowNanos) {
        lastRanNanos.put(status.self(), nowNanos);
        voterSets.add(status.members().stream()
                .filter(member -> Roles.isVoter(member.role()))
                .map(Status.MemberStatus::id)
                .collect(Collectors.toSet()));
        if (status.canCommit()) {
            lastCouldCommitNanos = nowNanos;
        }
    }

    boolean hasRunSince(MemberId member, long nanos) {
        return lastRanNanos.getOrDefault(member, Long.MIN_VALUE) >= nanos;
    }

    /** Returns whether a member has been able to commit since then, or a majority of some configuration has run. */
    boolean hadQuorumSince(long nanos) {
        return lastCouldCommitNanos >= nanos || voterSets.stream().anyMatch(voters -> hasMajorityRun(voters, nanos));
    }

    private boolean hasMajorityRun(Set<MemberId> voters, long sinceNanos) {
        return voters.stream().filter(voter -> hasRunSince(voter, sinceNanos)).count() > voters.size() / 2;
    }

    void acknowledged(int id, long index) {
        writes.put(id, index);
    }

    BitSet acknowledgedIds() {
        BitSet ids = new BitSet();
        writes.keySet().forEach(ids::set);
        return ids;
    }

    /** Records that all members were restored from snapshots, which need to hold only these writes. */
    void wentBackTo(BitSet keptIds) {
        writes.keySet().removeIf(id -> !keptIds.get(id));
        long lastKeptIndex = writes.values().stream().reduce(0L, Math::max);
        sharedIndex = Math.min(sharedIndex, lastKeptIndex);
        hasRolledBack = true;
    }

    /** Takes over the writes that a recovery or restore has promised to keep. */
    void inherit(Generation source, long upToIndex) {
        if (!source.isCompromised) {
            writes.putAll(source.writes);
            writes.values().removeIf(index -> index > Math.min(upToIndex, source.sharedIndex));
        }
    }

    /**
     * Returns the ids that a read from this cluster must find.
     *
     * @param acknowledged the ids that any cluster had acknowledged when the read began
     */
    List<Integer> required(BitSet acknowledged) {
        return isCompromised
                ? List.of()
                : writes.keySet().stream().filter(acknowledged::get).toList();
    }

    /** Returns this cluster or the ancestor that succeeds {@code other}; null if there is none, as for a clone. */
    @Nullable Generation recoveredFrom(Generation other) {
        if (recovery == null || recovery.declaration == Declaration.CLONE) {
            return null;
        }
        return recovery.predecessor == other ? this : recovery.predecessor.recoveredFrom(other);
    }

    /** Returns whether this cluster or a predecessor is a restored backup of {@code other} or of its predecessor. */
    boolean isRestoredFrom(Generation other) {
        if (backupSource != null) {
            return other == backupSource || other.recoveredFrom(backupSource) != null;
        }
        return recovery != null
                && recovery.declaration != Declaration.CLONE
                && recovery.predecessor.isRestoredFrom(other);
    }

    /** Returns whether the member whose data was recovered has run in a predecessor since that recovery. */
    boolean hasOriginalReturned(Generation predecessor) {
        Generation recovered = recoveredFrom(predecessor);
        Confirmed plan = recovered == null ? null : recovered.recovery;
        return plan != null && predecessor.hasRunSince(plan.recovered.id(), plan.atNanos);
    }

    /** Returns whether one of the recoveries since a predecessor has given it up, so that every member knows that. */
    boolean gaveUpAtRecovery(Generation predecessor) {
        return anySince(
                predecessor, each -> Objects.requireNonNull(each.recovery).declaration == Declaration.GIVE_UP_OLD);
    }

    /** Returns whether some member may know that a predecessor is given up. */
    boolean mayHaveGivenUp(Generation predecessor) {
        return gaveUpAtRecovery(predecessor) || anySince(predecessor, each -> each.mayHaveGivenUpAfterwards);
    }

    /** Tests this cluster and its ancestors that are later than a predecessor. */
    private boolean anySince(Generation predecessor, Predicate<Generation> test) {
        if (recoveredFrom(predecessor) == null) {
            return false;
        }
        return test.test(this) || Objects.requireNonNull(recovery).predecessor.anySince(predecessor, test);
    }

    @Override
    public String toString() {
        return "cluster " + cluster;
    }
}

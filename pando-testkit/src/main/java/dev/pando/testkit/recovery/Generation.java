package dev.pando.testkit.recovery;

import dev.pando.Peer;
import dev.pando.core.membership.ClusterId;
import dev.pando.core.membership.MemberId;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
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

    /** Whether a member has served since the recovery. */
    boolean hasStarted;

    /**
     * Whether the recovered member first ran at its former address. If so, it is not a copy of a member that still runs
     * there.
     */
    boolean isInPlace;

    /**
     * Whether the operator has broken Raft's assumptions, by running an earlier or a second copy of a member. Such a
     * cluster is allowed to lose writes.
     */
    boolean isCompromised;

    /** Whether the operator has replaced some member's directory by an earlier copy. */
    boolean hasRolledBack;

    /**
     * The plan of a recovery that the operator has confirmed.
     *
     * @param predecessor the old cluster
     * @param recovered the member whose data becomes the new cluster, with its address in the old one
     * @param givenUp the other members of the old cluster
     */
    record Confirmed(Generation predecessor, Peer recovered, List<Peer> givenUp) {
        boolean names(String address) {
            return recovered.address().equals(address)
                    || givenUp.stream().anyMatch(peer -> peer.address().equals(address));
        }
    }

    Generation(ClusterId cluster, @Nullable Confirmed recovery) {
        this.cluster = cluster;
        this.recovery = recovery;
    }

    void ran(MemberId member, long nowNanos) {
        lastRanNanos.put(member, nowNanos);
    }

    boolean hasRunSince(MemberId member, long nanos) {
        return lastRanNanos.getOrDefault(member, Long.MIN_VALUE) >= nanos;
    }

    void acknowledged(int id, long index) {
        writes.put(id, index);
    }

    /** Takes over the writes that a recovery or restore has promised to keep. */
    void inherit(Generation source, long upToIndex) {
        if (!source.isCompromised) {
            writes.putAll(source.writes);
            writes.values().removeIf(index -> index > upToIndex);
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

    /** Returns this cluster or the ancestor that was recovered from {@code other}; null if there is none. */
    @Nullable Generation recoveredFrom(Generation other) {
        if (recovery == null) {
            return null;
        }
        return recovery.predecessor == other ? this : recovery.predecessor.recoveredFrom(other);
    }

    @Override
    public String toString() {
        return "cluster " + cluster;
    }
}

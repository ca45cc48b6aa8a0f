package dev.pando.runtime.divergence;

import dev.pando.transport.Packet.Checkpoint;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Compares one state machine instance on this member with one instance on another. While their results are equal, their
 * sums differ by a constant offset. Runs on the state machine loop.
 */
final class PeerComparison {
    /** The most checkpoints that wait for this member to catch up. */
    static final int MAX_PENDING = 1_024;

    private static final int MAX_DIFFERENCES = 256;

    private final long peerInstance;

    /** The peer's checkpoints that have not been compared yet, in index order. */
    private final List<Checkpoint> pending = new ArrayList<>();

    private long receivedIndex;

    /** The last index at which both sums were known; 0 if there is none. */
    private long comparedIndex;

    /** The peer's sum minus this member's, at {@link #comparedIndex}. */
    private long offset;

    /** All results from this index to {@link #comparedIndex} are equal. */
    private long agreedFromIndex;

    /** The first index at which both sums were known, and the offset just before it. */
    private long firstIndex;

    private long firstOffset;

    private @Nullable Mismatch firstMismatch;

    /** The latest totals of all differences since {@link #firstIndex}. Peers that share one had the same results. */
    private final Set<Long> totalDifferences = new LinkedHashSet<>();

    /** The latest differences in single results. */
    private final Set<Long> resultDifferences = new LinkedHashSet<>();

    /** Whether a majority of the voters has contradicted the peer's instance. */
    private boolean isOutvoted;

    PeerComparison(long peerInstance) {
        this.peerInstance = peerInstance;
    }

    long peerInstance() {
        return peerInstance;
    }

    void receive(List<Checkpoint> checkpoints) {
        for (Checkpoint checkpoint : checkpoints) {
            if (checkpoint.index() > receivedIndex) { // the peer repeats itself after it has reconnected
                receivedIndex = checkpoint.index();
                pending.add(checkpoint);
            }
        }
        if (pending.size() > MAX_PENDING) { // the sums on both sides of the gap still cover it
            pending.subList(MAX_PENDING / 2, pending.size() - MAX_PENDING / 2).clear();
        }
    }

    /** Compares the checkpoints that this member has reached, and returns the first new mismatch. */
    @Nullable Mismatch compare(ResultChecksums own) {
        Mismatch first = null;
        int count = 0;
        for (; count < pending.size() && pending.get(count).index() <= own.lastIndex(); count++) {
            Checkpoint theirs = pending.get(count);
            Checkpoint ours = own.find(theirs.index());
            Mismatch found = ours == null ? null : compare(ours, theirs);
            first = first == null ? found : first;
        }
        pending.subList(0, count).clear();
        return first;
    }

    private @Nullable Mismatch compare(Checkpoint ours, Checkpoint theirs) {
        long index = ours.index();
        long difference = theirs.result() - ours.result();
        long offsetBefore = theirs.sum() - ours.sum() - difference;
        Mismatch found = null;
        if (comparedIndex == 0) {
            firstIndex = index;
            firstOffset = offsetBefore;
            agreedFromIndex = index;
        } else if (offsetBefore != offset) {
            found = new Mismatch(comparedIndex + 1, index - 1, offsetBefore - offset);
            agreedFromIndex = index;
        }
        if (difference != 0) {
            found = found == null ? new Mismatch(index, index, difference) : found;
            agreedFromIndex = index + 1;
        }
        comparedIndex = index;
        offset = offsetBefore + difference;
        if (found != null) {
            firstMismatch = firstMismatch == null ? found : firstMismatch;
            remember(totalDifferences, offsetBefore - firstOffset);
            remember(totalDifferences, offset - firstOffset);
            remember(resultDifferences, difference);
        }
        return found;
    }

    private static void remember(Set<Long> differences, long difference) {
        if (difference != 0 && differences.add(difference) && differences.size() > MAX_DIFFERENCES) {
            differences.remove(differences.iterator().next());
        }
    }

    void markOutvoted() {
        isOutvoted = true;
    }

    /** Returns whether the peer's results differ from this member's, and are not known to be wrong. */
    boolean isContradicting() {
        return firstMismatch != null && !isOutvoted;
    }

    @Nullable Mismatch firstMismatch() {
        return firstMismatch;
    }

    /** Returns whether the results have been compared up to an index, and were all equal. */
    boolean agreesUpTo(long index) {
        return firstMismatch == null && comparedIndex >= index;
    }

    /**
     * Returns whether this peer and another differ from this member in the same way. Single results count only if the
     * totals cannot match, because with random results each member would soon be outvoted on one.
     */
    boolean sidesWith(PeerComparison other) {
        if (firstMismatch == null || other.firstMismatch == null) {
            return false;
        }
        boolean haveSameOrigin =
                firstMismatch.fromIndex() >= other.firstIndex && other.firstMismatch.fromIndex() >= firstIndex;
        return !Collections.disjoint(totalDifferences, other.totalDifferences)
                || (!haveSameOrigin && !Collections.disjoint(resultDifferences, other.resultDifferences));
    }

    /** Returns whether the peer is known to have this member's results throughout the range of a mismatch. */
    boolean agreesOn(Mismatch range) {
        return agreedFromIndex <= range.fromIndex() && range.toIndex() <= comparedIndex;
    }
}

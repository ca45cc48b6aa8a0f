package dev.pando.runtime.divergence;

import dev.pando.internal.evolution.FieldSums;
import dev.pando.internal.evolution.ResultFormat.Kind;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Compares one state machine instance on this member with one instance on another. While their results are equal, their
 * sums grow alike. If the sums of a range differ, that is a mismatch if the results have the same shape, or if a shared
 * field differs ({@link FieldSums}). Otherwise the peer may only encode them differently.
 *
 * <p>Runs on the state machine loop.
 */
final class PeerComparison {
    /** Bounds the checkpoints that wait for this member to catch up. */
    private static final int MAX_PENDING_BYTES = 2 * ResultChecksums.RECENT_BYTES;

    private static final int MAX_DIFFERENCES = 256;

    private final long peerInstance;

    /** The peer's checkpoints that have not been compared yet, in index order. */
    private final List<Checkpoint> pending = new ArrayList<>();

    /** The index of the first command that the peer's instance has applied. */
    private long startIndex = Long.MAX_VALUE;

    private long receivedIndex;
    private long[] peerKeys = ChecksumReport.NO_KEYS;

    /** The last checkpoint that was taken from {@link #pending}, whether or not this member had one for its index. */
    private Checkpoint lastTaken = Checkpoint.ORIGIN;

    private boolean isPartlyCompared;

    /** The last index at which both sums were known; 0 if there is none. */
    private long comparedIndex;

    /** Both checkpoints at {@link #comparedIndex}. */
    private Checkpoint ourLast = Checkpoint.ORIGIN;

    private Checkpoint theirLast = Checkpoint.ORIGIN;

    /** All results from this index to {@link #comparedIndex} are equal. */
    private long agreedFromIndex;

    /** The first index whose results were compared. */
    private long firstIndex;

    /** The total of the mismatches since {@link #firstIndex}. */
    private long totalDifference;

    /** The same for the shared fields alone. Unlike the other total, it does not depend on the ranges. */
    private long totalFieldDifference;

    private @Nullable Mismatch firstMismatch;

    /** The latest values of both totals. Peers that share one had the same results. */
    private final Set<Long> totalDifferences = new LinkedHashSet<>();

    /** The latest differences in single results. */
    private final Set<Long> resultDifferences = new LinkedHashSet<>();

    /** Whether a majority of the voters has contradicted the peer's instance, or an operator has replaced it. */
    private boolean isWrong;

    PeerComparison(long peerInstance) {
        this.peerInstance = peerInstance;
    }

    /** Returns a comparison for an instance that starts from a snapshot, at which the peer had these sums. */
    static PeerComparison startingAt(Checkpoint origin) {
        PeerComparison comparison = new PeerComparison(0);
        comparison.receivedIndex = origin.index();
        comparison.comparedIndex = origin.index();
        comparison.theirLast = origin;
        return comparison;
    }

    long peerInstance() {
        return peerInstance;
    }

    void receive(ChecksumReport report) {
        peerKeys = report.keys();
        int maxPending = Integer.MAX_VALUE;
        for (Checkpoint checkpoint : report.checkpoints()) {
            if (checkpoint.index() > receivedIndex) { // the peer repeats itself after it has reconnected
                receivedIndex = checkpoint.index();
                startIndex = Math.min(startIndex, receivedIndex);
                pending.add(checkpoint);
                maxPending = MAX_PENDING_BYTES / checkpoint.heapBytes();
            }
        }
        if (pending.size() > maxPending) { // the sums on both sides of the gap still cover it
            pending.subList(maxPending / 2, pending.size() - maxPending / 2).clear();
        }
    }

    /** Compares the checkpoints that this member has reached, and returns the first new mismatch. */
    @Nullable Mismatch compare(ResultChecksums own) {
        Mismatch first = null;
        int count = 0;
        for (; count < pending.size() && pending.get(count).index() <= own.lastIndex(); count++) {
            Checkpoint theirs = pending.get(count);
            Checkpoint ours = own.history().find(theirs.index());
            Mismatch found = ours == null ? null : compare(own, ours, theirs);
            first = first == null ? found : first;
            lastTaken = theirs;
        }
        pending.subList(0, count).clear();
        return first;
    }

    private @Nullable Mismatch compare(ResultChecksums own, Checkpoint ours, Checkpoint theirs) {
        long index = ours.index();
        if (comparedIndex == 0) {
            start(own, ours, theirs);
        }
        Mismatch mismatch = index > comparedIndex ? compareUpTo(own, ours, theirs) : null;
        if (totalFieldDifference != 0) { // this total has few bits, so it must not match by chance at another index
            remember(totalDifferences, ResultChecksums.withIndex(index, totalFieldDifference));
        }
        comparedIndex = index;
        ourLast = ours;
        theirLast = theirs;
        return mismatch;
    }

    /** Starts before the first shared command if both members' sums are known there, and otherwise after it. */
    private void start(ResultChecksums own, Checkpoint ours, Checkpoint theirs) {
        ourLast = own.history().before(ours.index());
        theirLast = lastTaken;
        boolean isIncluded = ours.follows(ourLast) && theirs.follows(theirLast);
        firstIndex = isIncluded ? ours.index() : ours.index() + 1;
        agreedFromIndex = firstIndex;
        comparedIndex = firstIndex - 1;
    }

    /** Compares the results after {@link #comparedIndex}, up to and including those of two checkpoints. */
    private @Nullable Mismatch compareUpTo(ResultChecksums own, Checkpoint ours, Checkpoint theirs) {
        long index = ours.index();
        long inGap = (theirs.sumBefore() - theirLast.sum()) - (ours.sumBefore() - ourLast.sum());
        long inResult = theirs.result() - ours.result();
        if (inGap == 0 && inResult == 0) {
            return null;
        }
        agreedFromIndex = inResult == 0 ? index : index + 1;
        long[] ourFields = FieldSums.between(ourLast.fields(), ours.fields());
        long[] theirFields = FieldSums.between(theirLast.fields(), theirs.fields());
        long inFields = own.fields().difference(ourFields, peerKeys, theirFields);
        boolean hasSameShape =
                peerKeys.length == 0 ? own.kind() == Kind.RECIPE : FieldSums.haveSameShape(ourFields, theirFields);
        if (!hasSameShape && inFields == 0) {
            isPartlyCompared = true;
            return null;
        }
        totalFieldDifference += inFields;
        remember(totalDifferences, totalDifference + inGap);
        totalDifference += inGap + inResult;
        remember(totalDifferences, totalDifference);
        remember(resultDifferences, inResult);
        Mismatch mismatch;
        if (inGap == 0) {
            mismatch = new Mismatch(index, index, inResult);
        } else if (hasSameShape || inResult == 0) {
            mismatch = new Mismatch(comparedIndex + 1, index - 1, inGap);
        } else {
            mismatch = new Mismatch(comparedIndex + 1, index, inGap + inResult);
        }
        firstMismatch = firstMismatch == null ? mismatch : firstMismatch;
        return mismatch;
    }

    /** Returns whether the peer's results have differed from this member's in a way that is not compared. */
    boolean isPartlyCompared() {
        return isPartlyCompared;
    }

    private static void remember(Set<Long> differences, long difference) {
        if (difference != 0) {
            differences.add(difference);
        }
        if (differences.size() > MAX_DIFFERENCES) {
            differences.remove(differences.iterator().next());
        }
    }

    void markWrong() {
        isWrong = true;
    }

    /** Returns whether the peer's results differ from this member's, and are not known to be wrong. */
    boolean isContradicting() {
        return firstMismatch != null && !isWrong;
    }

    @Nullable Mismatch firstMismatch() {
        return firstMismatch;
    }

    boolean hasStartedBy(long index) {
        return startIndex <= index;
    }

    /** Returns whether the results have been compared up to an index, and none is known to differ. */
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

package dev.pando.runtime.divergence;

import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Compares one state machine instance on this member with one instance on another. While their results are equal, their
 * sums grow alike. A difference counts only if the {@link Evidence} rules out another encoding.
 * Runs on the state machine loop.
 */
final class PeerComparison {
    /** The most checkpoints that wait for this member to catch up. */
    static final int MAX_PENDING = 1_024;

    private static final int MAX_DIFFERENCES = 256;

    private final long peerInstance;

    /** The peer's checkpoints that have not been compared yet, in index order. */
    private final List<Checkpoint> pending = new ArrayList<>();

    private long receivedIndex;
    private long peerFormat;
    private CodeId peerCode = CodeId.UNKNOWN;

    /** The JSON fields of some pending results, by index. */
    private final NavigableMap<Long, Map<Long, Long>> pendingFields = new TreeMap<>();

    /** Whether the instances have had an equal result that {@linkplain Evidence#showsEncoding shows its encoding}. */
    private boolean hadEqualResult;

    private boolean hasOtherEncoding;

    /** The last index at which both sums were known; 0 if there is none. */
    private long comparedIndex;

    /** Both sums at {@link #comparedIndex}. */
    private Digest ourSum = new Digest(0, 0, 0);

    private Digest theirSum = ourSum;

    /** All results from this index to {@link #comparedIndex} are equal. */
    private long agreedFromIndex;

    /** The first index at which both sums were known. */
    private long firstIndex;

    /** The total of the mismatches since {@link #firstIndex}. */
    private long totalDifference;

    private @Nullable Mismatch firstMismatch;

    /** The latest totals of all differences since {@link #firstIndex}. Peers that share one had the same results. */
    private final Set<Long> totalDifferences = new LinkedHashSet<>();

    /** The latest differences in single results. */
    private final Set<Long> resultDifferences = new LinkedHashSet<>();

    /** The latest differences in shared fields, which are equal for peers that agree but have other encodings. */
    private final Set<Long> fieldDifferences = new LinkedHashSet<>();

    /** Whether both members' sums of rejections were known at {@link #comparedIndex}. */
    private boolean areRejectionsKnown;

    /** The peer's sum of rejections minus this member's, at {@link #comparedIndex}. */
    private long rejectionOffset;

    /** That offset when it was first known. */
    private long firstRejectionOffset;

    /** Like {@link #totalDifferences}, for rejections alone. */
    private final Set<Long> rejectionDifferences = new LinkedHashSet<>();

    /** Whether a majority of the voters has contradicted the peer's instance. */
    private boolean isOutvoted;

    PeerComparison(long peerInstance) {
        this.peerInstance = peerInstance;
    }

    long peerInstance() {
        return peerInstance;
    }

    void receive(ChecksumReport report) {
        peerFormat = report.format();
        peerCode = report.code();
        pendingFields.putAll(report.fields());
        while (pendingFields.size() > 2 * FieldSamples.KEPT) { // a member that lags reaches the oldest ones first
            pendingFields.pollLastEntry();
        }
        for (Checkpoint checkpoint : report.checkpoints()) {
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
            Mismatch found = ours == null ? null : compare(own, ours, theirs);
            first = first == null ? found : first;
        }
        pending.subList(0, count).clear();
        pendingFields.headMap(own.lastIndex(), true).clear();
        return first;
    }

    private @Nullable Mismatch compare(ResultChecksums own, Checkpoint ours, Checkpoint theirs) {
        long index = ours.index();
        boolean isSameCode = own.codeId().isSameAs(peerCode, hadEqualResult);
        Evidence evidence = new Evidence(own.format(), peerFormat, theirs.sum().hasJson(), isSameCode);
        Mismatch inGap = null;
        if (comparedIndex == 0) {
            firstIndex = index;
            agreedFromIndex = index;
        } else {
            boolean hasOtherRejections =
                    areRejectionsKnown && theirs.rejectionsBefore() - ours.rejectionsBefore() != rejectionOffset;
            inGap = compareGap(
                    evidence,
                    hasOtherRejections,
                    index,
                    ours.sumBefore().minus(ourSum),
                    theirs.sumBefore().minus(theirSum));
        }
        Mismatch inResult = compareResults(evidence, own, ours, theirs);
        if (own.tracksRejections() && evidence.hasPeerRejections()) {
            trackRejections(ours, theirs);
        }
        comparedIndex = index;
        ourSum = ours.sum();
        theirSum = theirs.sum();
        return inGap != null ? inGap : inResult;
    }

    private void trackRejections(Checkpoint ours, Checkpoint theirs) {
        if (!areRejectionsKnown) {
            areRejectionsKnown = true;
            firstRejectionOffset = theirs.rejectionsBefore() - ours.rejectionsBefore();
        }
        rejectionOffset = theirs.rejections() - ours.rejections();
        remember(rejectionDifferences, rejectionOffset - firstRejectionOffset);
    }

    /** Compares the results after {@link #comparedIndex} and before an index. */
    private @Nullable Mismatch compareGap(
            Evidence evidence, boolean hasOtherRejections, long index, Digest ours, Digest theirs) {
        long gapDifference = theirs.checksum() - ours.checksum();
        if (gapDifference == 0) {
            return null;
        }
        agreedFromIndex = index;
        if (!hasOtherRejections && !evidence.provesDivergence(ours, theirs)) {
            hasOtherEncoding = true;
            return null;
        }
        return record(new Mismatch(comparedIndex + 1, index - 1, gapDifference));
    }

    private @Nullable Mismatch compareResults(
            Evidence evidence, ResultChecksums own, Checkpoint ours, Checkpoint theirs) {
        long index = ours.index();
        long difference = theirs.result().checksum() - ours.result().checksum();
        if (difference == 0) {
            hadEqualResult |= !hasOtherEncoding && evidence.showsEncoding(ours.result());
            return null;
        }
        agreedFromIndex = index + 1;
        boolean isProven =
                ours.isRejection() || theirs.isRejection() || evidence.provesDivergence(ours.result(), theirs.result());
        hasOtherEncoding |= !isProven;
        long inFields = Evidence.contradiction(own.fieldsAt(index), pendingFields.getOrDefault(index, Map.of()));
        if (inFields != 0) {
            remember(fieldDifferences, ResultChecksums.withIndex(index, inFields));
        } else if (!isProven) {
            return null;
        }
        remember(resultDifferences, difference);
        return record(new Mismatch(index, index, difference));
    }

    private Mismatch record(Mismatch mismatch) {
        firstMismatch = firstMismatch == null ? mismatch : firstMismatch;
        totalDifference += mismatch.difference();
        remember(totalDifferences, totalDifference);
        return mismatch;
    }

    boolean hasCompared() {
        return comparedIndex != 0;
    }

    /** Returns whether checksums have differed in a way that another encoding may explain. */
    boolean hasOtherEncoding() {
        return hasOtherEncoding;
    }

    /** Returns whether the peer is known to have this member's build, codec and version. */
    boolean hasSameRelease(ResultChecksums own) {
        return peerFormat == own.format().id() && own.codeId().isSameBuild(peerCode);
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

    /** Returns whether the results have been compared up to an index, and none is known to differ. */
    boolean agreesUpTo(long index) {
        return firstMismatch == null && comparedIndex >= index;
    }

    /**
     * Returns whether this peer and another differ from this member in the same way. Single results count only if the
     * totals cannot match, because with random results each member would soon be outvoted on one.
     *
     * <p>With another encoding, a total also depends on which checkpoints the peer happened to send. The rejections
     * and the shared fields do not.
     */
    boolean sidesWith(PeerComparison other) {
        if (firstMismatch == null || other.firstMismatch == null) {
            return false;
        }
        boolean shareADetail = !Collections.disjoint(rejectionDifferences, other.rejectionDifferences)
                || !Collections.disjoint(fieldDifferences, other.fieldDifferences);
        if ((hasOtherEncoding || other.hasOtherEncoding) && shareADetail) {
            return true;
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

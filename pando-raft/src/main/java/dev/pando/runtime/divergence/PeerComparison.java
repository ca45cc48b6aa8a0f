package dev.pando.runtime.divergence;

import dev.pando.transport.Packet.Checkpoint;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Compares one state machine instance on this member with one instance on another. While their results are equal, their
 * sums differ by a constant offset. Runs on the state machine loop.
 */
final class PeerComparison {
    /** The most checkpoints that wait for this member to catch up. */
    static final int MAX_PENDING = 1_024;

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
        return found;
    }

    /** Returns whether the peer is known to have this member's results throughout the range of a mismatch. */
    boolean agreesOn(Mismatch range) {
        return agreedFromIndex <= range.fromIndex() && range.toIndex() <= comparedIndex;
    }
}

package dev.pando.runtime.divergence;

import dev.pando.internal.evolution.FieldSums;
import java.util.Arrays;

/**
 * Members detect diverged state machines by comparing checksums of the commands' results. A checkpoint holds the sums
 * of one state machine instance after one command. The difference between two checkpoints covers all commands between
 * them. It is unrelated to the checkpoints that snapshots consist of.
 *
 * @param index the command's log index
 * @param result the checksum of the command's index and result
 * @param sum the sum of these checksums, including this command's
 * @param fields the {@link FieldSums}, including this command's; never modified
 * @param rank see {@link CheckpointHistory}; 0 in another member's checkpoint
 */
@SuppressWarnings("ArrayRecordComponent") // a copy for each command would be too slow
record Checkpoint(long index, long result, long sum, long[] fields, int rank) {
    /** Precedes an instance's first command. */
    static final Checkpoint ORIGIN = new Checkpoint(0, 0, 0, FieldSums.ZERO, 0);

    /** The heap that a checkpoint takes apart from its sums of fields. */
    private static final int FIXED_BYTES = 64;

    /** Returns {@link #sum} without this command. */
    long sumBefore() {
        return sum - result;
    }

    /** Returns whether no command lies between another checkpoint of the instance and this one. */
    boolean follows(Checkpoint earlier) {
        return earlier.sum == sumBefore();
    }

    /** Returns these sums as those of a snapshot, which may end after this command. */
    Checkpoint asOriginAt(long snapshotIndex) {
        return new Checkpoint(snapshotIndex, 0, sum, fields, 0);
    }

    /** Returns this checkpoint as it would be if its instance had started with other sums than 0. */
    Checkpoint plus(Checkpoint offset) {
        long[] total = Arrays.copyOf(fields, Math.max(fields.length, offset.fields.length));
        for (int position = 0; position < offset.fields.length; position++) {
            total[position] += offset.fields[position];
        }
        return new Checkpoint(index, result, sum + offset.sum, total, rank);
    }

    int heapBytes() {
        return heapBytes(fields.length);
    }

    static int heapBytes(int fieldCount) {
        return FIXED_BYTES + Long.BYTES * fieldCount;
    }
}

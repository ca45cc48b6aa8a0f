package dev.pando.runtime.divergence;

/**
 * Members detect diverged state machines by comparing digests of the commands' results. A checkpoint holds the digests
 * of one state machine instance after one command. The difference between two checkpoints' sums covers all commands
 * between them. It is unrelated to the checkpoints that snapshots consist of.
 *
 * @param index the command's log index
 * @param result the digest of the command's result
 * @param sum the sum of the digests of all of the instance's results, including this one
 * @param rejections the part of the sum's checksum that comes from rejected commands, which members can compare even if
 *     they encode results differently; 0 if the instance does not track or report it
 */
record Checkpoint(long index, Digest result, Digest sum, long rejections) {
    /** Returns {@link #rejections} without this command. */
    long rejectionsBefore() {
        return isRejection() ? rejections - result.checksum() : rejections;
    }

    /** Returns {@link #sum} without this command. */
    Digest sumBefore() {
        return sum.minus(result);
    }

    boolean isRejection() {
        return result.checksum() == ResultChecksums.withIndex(index, ResultChecksums.REJECTED);
    }
}

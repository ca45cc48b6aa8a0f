package dev.pando.runtime.divergence;

/**
 * An instance's digests at one command.
 *
 * @param sum the sum of the instance's results, including this one
 * @param rejections the part of the sum's checksum that comes from rejected commands, which no encoding affects; 0 if
 *     the instance does not track or report it
 */
record Checkpoint(long index, Digest result, Digest sum, long rejections) {
    long rejectionsBefore() {
        return isRejection() ? rejections - result.checksum() : rejections;
    }

    Digest sumBefore() {
        return sum.minus(result);
    }

    boolean isRejection() {
        return result.checksum() == ResultChecksums.withIndex(index, ResultChecksums.REJECTED);
    }
}

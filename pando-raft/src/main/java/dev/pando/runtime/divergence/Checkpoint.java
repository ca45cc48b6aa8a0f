package dev.pando.runtime.divergence;

/**
 * An instance's digests at one command.
 *
 * @param sum the sum of the instance's results, including this one
 */
record Checkpoint(long index, Digest result, Digest sum) {
    Digest sumBefore() {
        return sum.minus(result);
    }

    boolean isRejection() {
        return result.checksum() == ResultChecksums.withIndex(index, ResultChecksums.REJECTED);
    }
}

package dev.pando.runtime.divergence;

/**
 * A range of indexes, including both ends, in which another member's results differ from this member's.
 *
 * @param difference the other member's checksum of the range minus this member's. Two members with equal mismatches
 *     agree with each other
 */
record Mismatch(long fromIndex, long toIndex, long difference) {
    String describe() {
        return fromIndex == toIndex
                ? "the result of entry " + toIndex
                : "a result of entries " + fromIndex + " to " + toIndex;
    }
}

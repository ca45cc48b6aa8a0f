package dev.pando.runtime.divergence;

import dev.pando.internal.evolution.JsonStructure;

/**
 * What members compare of one result, or the sum of that over several results.
 *
 * @param checksum covers the command's index and its result
 * @param shape see {@link JsonStructure#shape}; 0 unless the result is JSON
 * @param outline see {@link JsonStructure#outline}; 0 unless the result is JSON
 */
record Digest(long checksum, long shape, long outline) {
    Digest minus(Digest other) {
        return new Digest(checksum - other.checksum, shape - other.shape, outline - other.outline);
    }

    boolean hasJson() {
        return shape != 0 || outline != 0;
    }

    int jsonResults() {
        return (int) outline;
    }

    int topLevelNames() {
        return (int) shape;
    }
}

package dev.pando.runtime.divergence;

import dev.pando.internal.evolution.JsonStructure;

/**
 * The checksums that members compare instead of a command's result, to detect diverged state machines. Digests can be
 * added and subtracted, so one digest may also cover several results. For JSON, two further checksums help
 * {@link Evidence} to distinguish another encoding from another result.
 *
 * @param checksum covers the command's index and its result
 * @param shape covers the names and types of the fields ({@link JsonStructure#shape}); 0 unless the result is JSON
 * @param outline covers which top-level values are null or an empty array ({@link JsonStructure#outline}); 0 unless the
 *     result is JSON
 */
record Digest(long checksum, long shape, long outline) {
    static Digest withoutJson(long checksum) {
        return new Digest(checksum, 0, 0);
    }

    Digest minus(Digest other) {
        return new Digest(checksum - other.checksum, shape - other.shape, outline - other.outline);
    }

    boolean hasJson() {
        return shape != 0 || outline != 0;
    }

    /** Returns how many of the results are JSON. Each such result adds 1 to the lower half of the outline. */
    int jsonResults() {
        return (int) outline;
    }

    /** Returns a checksum of the top-level field names, which is the lower half of the shape. */
    int topLevelNames() {
        return (int) shape;
    }
}

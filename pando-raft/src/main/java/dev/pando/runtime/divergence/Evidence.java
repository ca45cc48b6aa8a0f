package dev.pando.runtime.divergence;

import dev.pando.internal.evolution.JsonStructure;
import dev.pando.internal.evolution.ResultFormat;
import dev.pando.internal.format.Checksums;
import java.util.Map;

/**
 * Decides whether different checksums prove different results. During an upgrade of the application, two members may
 * instead encode equal results differently.
 *
 * @param peerFormat the id of the peer's result format
 * @param hasPeerJson whether the peer has reported a JSON result, which older versions of Pando never do
 * @param isSameCode see {@link CodeId#isSameAs}
 */
record Evidence(ResultFormat format, long peerFormat, boolean hasPeerJson, boolean isSameCode) {
    /** Returns whether the peer's checkpoint is known to include {@link Checkpoint#rejections}. */
    boolean hasPeerRejections() {
        return peerFormat != 0 || hasPeerJson;
    }

    /** Judges two digests of the same commands whose checksums differ. */
    boolean provesDivergence(Digest ours, Digest theirs) {
        boolean isSameFormat = format.id() == peerFormat;
        if (!ours.hasJson() && !theirs.hasJson()) {
            return isSameFormat;
        }
        if (ours.shape() == theirs.shape()) {
            return true; // the same fields have other values
        }
        if (!isSameFormat || (peerFormat == 0 && !hasPeerJson)) {
            return false;
        }
        if (isSameCode || format.isClosed() || ours.jsonResults() != theirs.jsonResults()) {
            return true;
        }
        return ours.topLevelNames() == theirs.topLevelNames() && ours.outline() != theirs.outline();
    }

    /** Returns whether a result is JSON that is not empty, and has no top-level value that is null or an empty array. */
    boolean showsEncoding(Digest result) {
        JsonStructure empty = JsonStructure.of(new byte[] {'{', '}'}, format);
        return empty != null && result.outline() == empty.outline() && result.shape() != empty.shape();
    }

    /** Returns a checksum of the peer's values in the shared fields that differ; 0 if none does. */
    static long contradiction(Map<Long, Long> ours, Map<Long, Long> theirs) {
        return theirs.entrySet().stream()
                .filter(field -> ours.containsKey(field.getKey()))
                .filter(field -> !field.getValue().equals(ours.get(field.getKey())))
                .mapToLong(field -> Checksums.extend(field.getKey(), field.getValue()))
                .sum();
    }
}

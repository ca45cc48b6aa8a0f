package dev.pando.runtime.divergence;

import dev.pando.internal.evolution.JsonStructure;
import dev.pando.internal.evolution.ResultFormat;
import dev.pando.internal.format.Checksums;
import java.util.Map;

/**
 * Two members have different checksums for the same commands. Either their state machines have diverged, or the
 * application is being upgraded, and they encode equal results differently. This record holds what is known about the
 * two encodings, and decides for {@link PeerComparison} whether a divergence is proven. {@link Digest} defines shape
 * and outline.
 *
 * @param format this member's result format
 * @param peerFormat the id of the peer's result format
 * @param hasPeerJson whether the peer has reported a JSON result, which older versions of Pando never do
 * @param isSameCode see {@link CodeId#isSameAs}
 */
record Evidence(ResultFormat format, long peerFormat, boolean hasPeerJson, boolean isSameCode) {
    /** Returns whether the peer's checkpoint is known to include {@link Checkpoint#rejections}. */
    boolean hasPeerRejections() {
        return peerFormat != ChecksumReport.DEFAULT_FORMAT || hasPeerJson;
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
        boolean mayPeerBeOlder = peerFormat == ChecksumReport.DEFAULT_FORMAT && !hasPeerJson;
        if (!isSameFormat || mayPeerBeOlder) {
            return false; // the shapes cannot be compared
        }
        if (isSameCode || format.isClosed()) {
            return true; // equal results would have the same fields
        }
        if (ours.jsonResults() != theirs.jsonResults()) {
            return true; // a result is JSON on only one member
        }
        // An upgrade may add or rename fields. It does not explain a field that is null or empty on only one member.
        return ours.topLevelNames() == theirs.topLevelNames() && ours.outline() != theirs.outline();
    }

    /**
     * Returns whether a result has enough content to reveal how its member encodes results. It must be JSON that is not
     * empty, and have no top-level value that is null or an empty array.
     */
    boolean showsEncoding(Digest result) {
        JsonStructure emptyObject = JsonStructure.of(new byte[] {'{', '}'}, format);
        if (emptyObject == null) {
            return false;
        }
        boolean hasNoEmptyValue = result.outline() == emptyObject.outline();
        boolean hasContent = result.shape() != emptyObject.shape();
        return hasNoEmptyValue && hasContent;
    }

    /**
     * Compares the JSON fields that both members' results have. Each map has the checksums of the values by path.
     *
     * @return a checksum of the peer's values that differ; 0 if none does
     */
    static long contradiction(Map<Long, Long> ours, Map<Long, Long> theirs) {
        return theirs.entrySet().stream()
                .filter(field -> ours.containsKey(field.getKey()))
                .filter(field -> !field.getValue().equals(ours.get(field.getKey())))
                .mapToLong(field -> Checksums.extend(field.getKey(), field.getValue()))
                .sum();
    }
}

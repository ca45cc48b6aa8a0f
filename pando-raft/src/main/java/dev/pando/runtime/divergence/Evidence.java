package dev.pando.runtime.divergence;

import dev.pando.internal.evolution.ResultFormat;
import java.util.Map;
import java.util.Objects;

/**
 * Decides whether different checksums prove different results. During an upgrade of the application, two members may
 * instead encode equal results differently.
 *
 * @param peerFormat the id of the peer's result format
 * @param hasPeerJson whether the peer has reported a JSON result, which older versions of Pando never do
 */
record Evidence(ResultFormat format, long peerFormat, boolean hasPeerJson) {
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
        if (format.isClosed() || ours.jsonResults() != theirs.jsonResults()) {
            return true;
        }
        return ours.topLevelNames() == theirs.topLevelNames() && ours.outline() != theirs.outline();
    }

    /** Returns whether a field that two results share has different values. */
    static boolean contradict(Map<Long, Long> ours, Map<Long, Long> theirs) {
        return ours.keySet().stream()
                .anyMatch(path -> theirs.containsKey(path) && !Objects.equals(ours.get(path), theirs.get(path)));
    }
}

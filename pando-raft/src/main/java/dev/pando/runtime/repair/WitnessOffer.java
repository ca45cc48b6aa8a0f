package dev.pando.runtime.repair;

import dev.pando.transport.Packet;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A witness runs no state machines, so it compacts its log with copies of the leader's snapshots. This record describes
 * the snapshot that witnesses may copy. The leader's {@link WitnessSource} writes it into the metrics of its status,
 * and the witness's {@link WitnessCompaction} reads it.
 *
 * @param snapshotIndex the index of the leader's snapshot; 0 if it has none
 * @param comparedIndex the index up to which a divergence from a responsive voter would have been detected by now
 * @param maxBaseIndex the index up to which a witness may delete entries; {@link #ANY_BASE} if the leader takes
 *     snapshots on request
 */
record WitnessOffer(long snapshotIndex, long comparedIndex, long maxBaseIndex) {
    static final long ANY_BASE = Long.MAX_VALUE;

    private static final String SNAPSHOT_INDEX = "health.offeredSnapshot";
    private static final String COMPARED_INDEX = "health.comparedIndex";
    private static final String MAX_BASE_INDEX = "health.baseIndex";

    /** Returns null if the status has no offer. */
    static @Nullable WitnessOffer of(Packet.StatusReply status) {
        Map<String, Long> metrics = status.vitals().figures();
        Long index = metrics.get(SNAPSHOT_INDEX);
        if (index == null) {
            return null;
        }
        return new WitnessOffer(
                index, metrics.getOrDefault(COMPARED_INDEX, 0L), metrics.getOrDefault(MAX_BASE_INDEX, ANY_BASE));
    }

    void addTo(Map<String, Long> metrics) {
        metrics.put(SNAPSHOT_INDEX, snapshotIndex);
        metrics.put(COMPARED_INDEX, comparedIndex);
        if (!takesSnapshotsOnRequest()) {
            metrics.put(MAX_BASE_INDEX, maxBaseIndex);
        }
    }

    boolean takesSnapshotsOnRequest() {
        return maxBaseIndex == ANY_BASE;
    }
}

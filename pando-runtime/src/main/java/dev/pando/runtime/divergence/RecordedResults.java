package dev.pando.runtime.divergence;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The checksums that a member has stored of one state machine's results. Immutable.
 *
 * @param term the term of the last command
 * @param checkedIndex the commands after this index were applied during a start, which had not yet compared them with
 *     the other members' records; {@link #ALL_CHECKED} once it has
 * @param origins the sums at each snapshot from which a replay may start, with the snapshot's index
 * @param report the checkpoints of the commands; at least one
 */
record RecordedResults(long term, long checkedIndex, List<Checkpoint> origins, ChecksumReport report) {
    static final long ALL_CHECKED = Long.MAX_VALUE;

    long lastIndex() {
        return report.checkpoints().get(report.checkpoints().size() - 1).index();
    }

    /** Returns the index up to which this record prevails over another member's. */
    long lastCheckedIndex() {
        return Math.min(checkedIndex, lastIndex());
    }

    RecordedResults asChecked() {
        return new RecordedResults(term, ALL_CHECKED, origins, report);
    }

    /** Returns a comparison with a replay from a snapshot; null if this record has no results to compare it with. */
    @Nullable PeerComparison compareFrom(long snapshotIndex) {
        Checkpoint origin = originAt(snapshotIndex);
        if (origin == null || lastIndex() <= snapshotIndex) {
            return null;
        }
        PeerComparison comparison = PeerComparison.startingAt(origin);
        comparison.receive(report);
        return comparison;
    }

    /** Returns the results up to a snapshot; null if this record has none, or does not know the sums at it. */
    @Nullable CoveredResults coveredBy(long snapshotIndex) {
        Checkpoint origin = originAt(snapshotIndex);
        List<Checkpoint> covered = report.checkpoints().stream()
                .filter(checkpoint -> checkpoint.index() <= snapshotIndex)
                .toList();
        if (origin == null || covered.isEmpty()) {
            return null;
        }
        return new CoveredResults(new ChecksumReport(report.keys(), covered), origin);
    }

    private @Nullable Checkpoint originAt(long snapshotIndex) {
        return origins.stream()
                .filter(each -> each.index() == snapshotIndex)
                .findAny()
                .orElse(null);
    }

    /** Returns a record with fewer checkpoints, which cover the same commands. */
    RecordedResults thinnedTo(int heapBytes) {
        CheckpointHistory history = new CheckpointHistory();
        report.checkpoints().forEach(history::add);
        history.thin(heapBytes);
        return new RecordedResults(term, checkedIndex, origins, new ChecksumReport(report.keys(), history.all()));
    }
}

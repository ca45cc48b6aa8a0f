package dev.pando.runtime.divergence;

import dev.pando.internal.evolution.FieldSums;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.LongStream;

/**
 * The recorded result checksums of the commands that a state machine's snapshot covers. A joining member may still
 * apply those commands from the log, so {@link ResultRecorder} carries the checksums across restarts. Immutable.
 *
 * @param report the checkpoints of those commands, with the sums of the run that recorded them
 * @param origin that run's sums at the snapshot, which the instance's sums continue
 */
record CoveredResults(ChecksumReport report, Checkpoint origin) {

    /** Returns the covered checkpoints and the instance's own, as if one instance had applied all their commands. */
    ChecksumReport followedBy(ChecksumReport own) {
        long[] keys = keysAfter(own.keys());
        int[] positions = positionsOf(keys);
        Checkpoint offset = reordered(origin, positions);
        List<Checkpoint> checkpoints = new ArrayList<>();
        report.checkpoints().forEach(covered -> checkpoints.add(reordered(covered, positions)));
        own.checkpoints().forEach(later -> checkpoints.add(later.plus(offset)));
        return new ChecksumReport(keys, checkpoints);
    }

    /** Returns what {@link #followedBy} adds to the sums of an instance with these keys. */
    Checkpoint offsetFor(long[] ownKeys) {
        return reordered(origin, positionsOf(keysAfter(ownKeys)));
    }

    /** Returns the instance's keys, and then those that only the covered results have. */
    private long[] keysAfter(long[] ownKeys) {
        return LongStream.concat(Arrays.stream(ownKeys), Arrays.stream(report.keys()))
                .distinct()
                .limit(FieldSums.MAX_SUMS)
                .toArray();
    }

    /** Returns where a covered checkpoint has the sum of each key; -1 if none has it. */
    private int[] positionsOf(long[] keys) {
        List<Long> coveredKeys = Arrays.stream(report.keys()).boxed().toList();
        return Arrays.stream(keys).mapToInt(coveredKeys::indexOf).toArray();
    }

    private static Checkpoint reordered(Checkpoint covered, int[] positions) {
        long[] fields = Arrays.stream(positions)
                .mapToLong(position ->
                        position >= 0 && position < covered.fields().length ? covered.fields()[position] : 0)
                .toArray();
        return new Checkpoint(covered.index(), covered.result(), covered.sum(), fields, covered.rank());
    }
}

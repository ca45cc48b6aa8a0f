package dev.pando.runtime.divergence;

import dev.pando.internal.evolution.EncodedResult;
import dev.pando.internal.evolution.FieldSums;
import dev.pando.internal.evolution.ResultDigester;
import dev.pando.internal.evolution.ResultFormat;
import dev.pando.internal.format.Checksums;

/**
 * The rolling checksums of the results of one state machine instance, and their values at earlier commands. Runs on the
 * state machine loop.
 *
 * <p>Each checksum is a sum that starts at 0 with each instance, so no snapshot stores it. Two instances that started
 * at different indexes are compared by how much their sums grew between two commands that both have applied.
 */
public final class ResultChecksums {
    /** The memory that the checkpoints may take, unless the lowest density of {@link CheckpointHistory} needs more. */
    public static final int RECENT_BYTES = 64 << 10;

    /** Replaces {@link #RECENT_BYTES} if the group is idle, or the process has many groups. */
    static final int FEW_BYTES = 4 << 10;

    /** Thinning visits every checkpoint, so it waits for at least this many new ones. */
    private static final int MIN_ADDED = 32;

    /** A report after the first needs only one checkpoint that the receiver has too. */
    private static final int LATER_REPORT_CHECKPOINTS = 8;

    private final String machine;
    private final ResultFormat<?> format;
    private final ResultDigester digester;
    private final CheckpointHistory history = new CheckpointHistory();

    /** The number of checkpoints after the last thinning. */
    private int thinnedSize;

    private boolean isWrong;

    public ResultChecksums(String machine, ResultFormat<?> format) {
        this.machine = machine;
        this.format = format;
        this.digester = new ResultDigester(format);
    }

    /** Returns empty checksums for the same instance. */
    public ResultChecksums restarted() {
        return new ResultChecksums(machine, format);
    }

    /** Adds the next command's result. Any exception comes from the codec. */
    public void add(long index, EncodedResult result) {
        long checksum = digester.add(index, result);
        addCheckpoint(index, checksum);
    }

    /** Adds the next command's rejection. */
    public void addRejection(long index) {
        digester.addRejection(index);
        addCheckpoint(index, ResultDigester.REJECTED);
    }

    private void addCheckpoint(long index, long checksum) {
        history.addCommand(index, withIndex(index, checksum), fields().sums());
        if (history.size() * history.checkpointBytes() > RECENT_BYTES && hasGrown()) {
            thin(RECENT_BYTES * 3 / 4);
        }
    }

    /** Mixes the index into a checksum, so that swapped results do not cancel. */
    static long withIndex(long index, long checksum) {
        return Checksums.extend(Checksums.extend(0, index), checksum);
    }

    private boolean hasGrown() {
        return history.size() >= thinnedSize + MIN_ADDED;
    }

    private void thin(int bytes) {
        history.thin(bytes);
        thinnedSize = history.size();
    }

    /** Frees memory while the group is idle. */
    void trim() {
        thin(FEW_BYTES);
    }

    /** Keeps fewer checkpoints, to save memory. A mismatch is then more often reported as a range of indexes. */
    public void keepFew() {
        if (hasGrown()) {
            trim();
        }
    }

    /**
     * Returns what to send to a member that has been sent the checkpoints up to an index. The first report has all of
     * them, so that a member that has restarted can compare its replay from wherever that began.
     */
    ChecksumReport reportAfter(long index) {
        long[] keys = kind() == ResultFormat.Kind.RECIPE ? ChecksumReport.NO_KEYS : fields().keys();
        int limit = index == 0 ? Integer.MAX_VALUE : LATER_REPORT_CHECKPOINTS;
        return new ChecksumReport(keys, history.after(index, limit, /* minDensity= */ 1));
    }

    /** Notes that the instance has diverged, so that its results must not count against another member's. */
    public void markWrong() {
        isWrong = true;
    }

    public boolean isWrong() {
        return isWrong;
    }

    /** The state machine's name. */
    public String machine() {
        return machine;
    }

    ResultFormat.Kind kind() {
        return format.kind();
    }

    FieldSums fields() {
        return digester.fields();
    }

    CheckpointHistory history() {
        return history;
    }

    /** The index of the last command; 0 if there is none. */
    long lastIndex() {
        return history.lastIndex();
    }
}

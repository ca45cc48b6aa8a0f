package dev.pando.runtime.divergence;

import dev.pando.runtime.context.NodeConfig;
import dev.pando.runtime.context.NodeResources;
import dev.pando.storage.directory.DataDirectory;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Detects that a replay after a restart changes one state machine's results, as a new release of the application may.
 * It stores the {@link ResultChecksums} after each batch, before any caller receives a result. The member's next run
 * compares its replay with them, as it would with another member's results.
 *
 * <p>A recorder outlives each <em>instance</em>, the state machine object that is rebuilt from a snapshot. A failure of
 * its file only loses evidence, so the member continues. Runs on the state machine loop.
 *
 * <p>No record covers the following commands, which only running voters compare:
 *
 * <ul>
 *   <li>Those whose checksums a power failure has lost, or that were applied while the disk was full.
 *   <li>Those between a skip, or a copy of a snapshot during a halt, and the member's next own snapshot.
 *   <li>Those that a recovery replays, or a backup that could not take a snapshot first.
 *   <li>Those that only one member had applied before a crash, if the others restart without it. That member halts when
 *       it returns with other results.
 *   <li>Up to the first quarter of those that a member has missed. The others keep fewer checksums of older commands,
 *       and only of their current and previous run.
 * </ul>
 */
public final class ResultRecorder {
    /** With more members in the process, open files would use up a host's descriptors, whose eviction needs an fsync. */
    private static final int MAX_MEMBERS_WITH_OPEN_FILE = 64;

    /** The back-off after a failed write. */
    private static final long RETRY_NANOS = 1_000_000_000;

    private final NodeResources resources;
    private final String machine;
    private final ResultsFile file;

    /** What the file held when the member started; null if it held nothing that still applies. */
    private @Nullable RecordedResults earlier;

    /** Compares the current instance with {@link #earlier}; null once it has passed the end of that record. */
    private @Nullable PeerComparison replay;

    /** The part of {@link #earlier} that the current instance's snapshot covers; null if there is none. */
    private @Nullable CoveredResults covered;

    /** The current instance's checksums, once they are stored. */
    private @Nullable ResultChecksums current;

    /** What the file adds to the instance's sums, so that they continue those of the covered results. */
    private Checkpoint offset = Checkpoint.ORIGIN;

    /** The number of fields that the instance had when the file was replaced. Further keys are of covered results. */
    private int storedFieldCount;

    /** The current instance's sums at the current snapshot, and at the one that is being taken. */
    private final List<Checkpoint> origins = new ArrayList<>();

    /** The last command that the file covers. An instance writes nothing before it has passed this index. */
    private long recordedIndex;

    /** The {@linkplain RecordedResults#checkedIndex checked index} to store. */
    private long checkedIndex;

    /** Whether this start's comparison has ended. A halted replay still leaves the record unchecked. */
    private boolean isCheckOver;

    /** The term of the last command. */
    private long term;

    /** The last skip request that this run has applied. A replay from an earlier snapshot may apply its target. */
    private long skipIndex;

    private long retryAtNanos;
    private boolean hasWarned;

    /** Reads what an earlier run has recorded. */
    public ResultRecorder(NodeResources resources, String machine, int id) {
        Path folder = DataDirectory.groupFolder(resources.dataDirectory(), NodeConfig.GROUP);
        Path path = folder.resolve("results-" + HexFormat.of().toHexDigits(id));
        this.resources = resources;
        this.machine = machine;
        this.file = new ResultsFile(resources.environment().disk(), path);
        this.retryAtNanos = resources.loops().machines.nanoTime();
        try {
            RecordedResults stored = file.read(cluster());
            boolean isHosted = resources.environment().groupName() != null;
            int heapBytes = isHosted ? ResultChecksums.FEW_BYTES : ResultChecksums.RECENT_BYTES;
            earlier = stored == null ? null : stored.thinnedTo(heapBytes);
            checkedIndex = stored == null ? 0 : stored.lastCheckedIndex();
            term = stored == null ? 0 : stored.term();
        } catch (IOException e) {
            warn(e);
        }
    }

    /** Begins with a new instance, which starts from a snapshot. The index is 0 if there is none. */
    public void startFrom(long snapshotIndex) {
        file.endAppending();
        origins.clear();
        if (snapshotIndex >= skipIndex) {
            origins.add(Checkpoint.ORIGIN.asOriginAt(snapshotIndex));
        }
        current = null;
        covered = earlier == null ? null : earlier.coveredBy(snapshotIndex);
        replay = earlier == null ? null : earlier.compareFrom(snapshotIndex);
        if (earlier != null && replay != null) {
            recordedIndex = Math.max(recordedIndex, earlier.lastIndex());
        }
    }

    /**
     * Checks the command that was last added to the checksums.
     *
     * @throws ChangedResultException if the results so far differ from the recorded ones
     */
    public void check(ResultChecksums checksums, long commandTerm) {
        term = commandTerm;
        if (replay == null || earlier == null) {
            return;
        }
        if (commandTerm > earlier.term()) {
            forgetEarlier(); // the log has lost the recorded commands, and has others at their indexes
            return;
        }
        Mismatch mismatch = replay.compare(checksums);
        if (mismatch != null) {
            throw new ChangedResultException(mismatch, file.path());
        }
        if (checksums.lastIndex() >= earlier.lastIndex()) {
            replay = null;
        }
    }

    /** Stores the checksums of the commands since the last call. */
    public void record(ResultChecksums checksums) {
        if (checksums.lastIndex() > recordedIndex) {
            write(checksums);
        }
    }

    /** Stores the sums at a snapshot that is being taken. Until it is complete, a replay starts from the current one. */
    public void onSnapshot(ResultChecksums checksums, long snapshotIndex) {
        long currentIndex = resources.snapshotIndex();
        origins.removeIf(origin -> origin.index() != currentIndex || origin.index() == snapshotIndex);
        origins.add(checksums.history().last().asOriginAt(snapshotIndex));
        file.endAppending();
        boolean hasResults = checksums.lastIndex() > 0 || covered != null;
        if (hasResults && checksums.lastIndex() >= recordedIndex) {
            write(checksums);
        }
    }

    /** Gives up the results before a skip, which the operator has decided to change. A snapshot follows each skip. */
    public void onSkip(long requestIndex) {
        skipIndex = requestIndex;
        origins.clear();
        file.endAppending();
        covered = null;
        forgetEarlier();
    }

    private void forgetEarlier() {
        earlier = null;
        replay = null;
        recordedIndex = 0;
    }

    /** Returns whether another member's record may still contradict a recorded result. */
    public boolean hasUncheckedResults() {
        return !isCheckOver && recordedIndex > checkedIndex;
    }

    /** Notes that the member's start has found no record of another member that contradicts this member's results. */
    void markChecked() {
        isCheckOver = true;
        if (checkedIndex == RecordedResults.ALL_CHECKED || replay != null) {
            return;
        }
        boolean hasUnchecked = recordedIndex > checkedIndex;
        checkedIndex = RecordedResults.ALL_CHECKED;
        try {
            RecordedResults stored = hasUnchecked ? file.read(cluster()) : null;
            if (stored != null) {
                file.replace(cluster(), stored.asChecked());
            }
        } catch (IOException e) {
            warn(e);
        }
        file.endAppending();
    }

    /** Takes back this run's results, and the unchecked ones of an earlier run, because they are wrong. */
    void revert() {
        current = null;
        if (earlier != null && earlier.lastCheckedIndex() < earlier.lastIndex()) {
            earlier = null;
            replay = null;
        }
        try {
            if (earlier == null) {
                file.delete();
            } else {
                file.replace(cluster(), earlier);
                file.endAppending();
            }
        } catch (IOException e) {
            warn(e);
        }
    }

    private void write(ResultChecksums checksums) {
        long nowNanos = resources.loops().machines.nanoTime();
        if (nowNanos - retryAtNanos < 0) {
            return;
        }
        try {
            Checkpoint last = checksums.history().last();
            if (file.canAppend(last) && last.fields().length <= storedFieldCount) {
                file.append(term, covered == null ? last : last.plus(offset));
            } else {
                replaceFile(checksums);
            }
            current = checksums;
            recordedIndex = last.index();
            if (resources.environment().memory().heap().members() > MAX_MEMBERS_WITH_OPEN_FILE) {
                file.close();
            }
        } catch (IOException e) {
            retryAtNanos = nowNanos + RETRY_NANOS;
            file.endAppending();
            warn(e);
        }
    }

    private void replaceFile(ResultChecksums checksums) throws IOException {
        offset = covered == null
                ? Checkpoint.ORIGIN
                : covered.offsetFor(checksums.fields().keys());
        storedFieldCount = checksums.history().last().fields().length;
        List<Checkpoint> storedOrigins =
                origins.stream().map(origin -> origin.plus(offset)).toList();
        file.replace(cluster(), new RecordedResults(term, checkedIndex, storedOrigins, reportOf(checksums)));
    }

    private ChecksumReport reportOf(ResultChecksums checksums) {
        ChecksumReport own = checksums.reportAfter(0);
        return covered == null ? own : covered.followedBy(own);
    }

    /**
     * Returns what to send of the earlier record. A member that has applied many later commands has forgotten most of
     * that record's checkpoints, so this run's follow. One of those then covers the rest of the record.
     */
    ChecksumReport reportToSend(RecordedResults record) {
        return isCheckOver && covered != null && current != null ? reportOf(current) : record.report();
    }

    /** Called when the member stops. */
    public void close() {
        try {
            file.close();
        } catch (IOException e) {
            warn(e);
        }
    }

    private void warn(IOException failure) {
        if (!hasWarned) {
            hasWarned = true;
            String message = "The checksums in {} could not be read or written, so a replay may change the results of"
                    + " state machine {} unnoticed. Check the disk. Cause: {}";
            resources.log().warn(message, file.path(), machine, failure.toString());
        }
    }

    private String cluster() {
        return resources.identity().cluster().toString();
    }

    String machine() {
        return machine;
    }

    @Nullable RecordedResults earlier() {
        return earlier;
    }

    /** Returns the index up to which no other member's record counts: this member has its own, or a skip intervenes. */
    long ownIndex() {
        if (skipIndex != 0) {
            return Long.MAX_VALUE;
        }
        return earlier == null ? 0 : earlier.lastCheckedIndex();
    }
}

package dev.pando.storage.wal;

import dev.pando.core.HardState;
import dev.pando.core.Ready;
import dev.pando.core.StoredLog;
import dev.pando.core.configuration.Configuration;
import dev.pando.core.entry.LogEntry;
import dev.pando.storage.Disk;
import dev.pando.storage.StorageException;
import dev.pando.storage.internal.Failures;
import dev.pando.storage.snapshot.FileSnapshotStore;
import dev.pando.storage.store.CorruptLogException;
import dev.pando.storage.store.LiveRepair;
import dev.pando.storage.store.LogOptions;
import dev.pando.storage.store.LogStore;
import dev.pando.storage.store.Scrub;
import dev.pando.storage.store.SnapshotStore;
import dev.pando.storage.store.StorageFullException;
import dev.pando.storage.wal.format.LogPosition;
import dev.pando.storage.wal.format.SegmentFormat;
import dev.pando.storage.wal.format.TermIndex;
import dev.pando.storage.wal.format.VoteFile;
import dev.pando.storage.wal.repair.SealedSegmentRepair;
import dev.pando.storage.wal.segment.LogDirectory;
import dev.pando.storage.wal.segment.SealedSegmentCache;
import dev.pando.storage.wal.segment.SegmentChain;
import dev.pando.storage.wal.verify.LogScrubber;
import dev.pando.storage.wal.write.BatchPlan;
import dev.pando.storage.wal.write.BatchWriter;
import dev.pando.storage.wal.write.WriteCounts;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A {@link LogStore} that keeps the log in append-only segments under {@code log/}, and the term and vote in the file
 * {@code vote}. See {@code docs/reference/storage-format.md}.
 *
 * <p>The first failed write or fsync makes the store permanently unusable, because the state of the disk is then
 * unknown. Later calls throw with the original cause. {@link LogStore} states the threading rules.
 *
 * <p>A truncation is a frame in the log, and shares one fsync with the replacement entries. Shrinking a file would need
 * ordered fsyncs, and old data could reappear after a crash.
 */
public final class SegmentedLog implements LogStore {
    /** The newest segment format. */
    public static final int FORMAT = SegmentFormat.HIGHEST;

    private final LogDirectory directory;
    private final VoteFile vote;
    private final SegmentChain chain;
    private final SealedSegmentCache sealedSegments;
    private final TermIndex terms;
    private final BatchWriter writer;
    private final FileSnapshotStore snapshots;
    private final WriteCounts counts;
    private final HardState recoveredHardState;
    private final StoredLog recoveredLog;

    private volatile long lastIndex;
    private volatile long baseIndex;
    private volatile @Nullable IOException failure;
    private volatile boolean closed;

    SegmentedLog(
            LogDirectory directory,
            VoteFile vote,
            SegmentChain chain,
            SealedSegmentCache sealedSegments,
            TermIndex terms,
            BatchWriter writer,
            FileSnapshotStore snapshots,
            WriteCounts counts)
            throws StorageException {
        this.directory = directory;
        this.vote = vote;
        this.chain = chain;
        this.sealedSegments = sealedSegments;
        this.terms = terms;
        this.writer = writer;
        this.snapshots = snapshots;
        this.counts = counts;
        this.recoveredHardState = vote.state();
        this.recoveredLog = new StoredLog(
                snapshots.point(),
                chain.base().index(),
                chain.base().term(),
                terms.toList(),
                writer.end().index(),
                writer.end().timeMs(),
                decode(writer.configurations()),
                writer.commitIndex());
        this.lastIndex = writer.end().index();
        this.baseIndex = chain.base().index();
    }

    /**
     * Opens a group's log, creating an empty one if none exists.
     *
     * @param directory the group's directory
     * @param mustExist whether to fail instead of creating an empty log, because the member has run before
     * @throws CorruptLogException if durable data is corrupt; nothing has been changed
     * @throws StorageException if the log belongs to another group, has a newer format, or is missing
     */
    public static SegmentedLog open(Disk disk, Path directory, long group, LogOptions options, boolean mustExist)
            throws IOException {
        return open(disk, directory, group, options, mustExist, SegmentFormat.PLAIN, store -> {});
    }

    /**
     * Like the method above.
     *
     * @param firstFormat the format in which an empty log is created
     * @param check may read the log, and reject it by throwing
     */
    public static SegmentedLog open(
            Disk disk,
            Path directory,
            long group,
            LogOptions options,
            boolean mustExist,
            SegmentFormat firstFormat,
            Consumer<LogStore> check)
            throws IOException {
        return new LogOpener(new LogDirectory(disk, directory, group, options), firstFormat, check).open(mustExist);
    }

    private static List<StoredLog.ConfigurationAt> decode(Map<Long, LogEntry> entries) throws StorageException {
        List<StoredLog.ConfigurationAt> decoded = new ArrayList<>();
        for (LogEntry entry : entries.values()) {
            try {
                decoded.add(new StoredLog.ConfigurationAt(entry.index(), Configuration.decode(entry.payload())));
            } catch (IllegalArgumentException e) {
                throw new StorageException("Entry " + entry.index() + " cannot be read: " + Failures.messageOf(e), e);
            }
        }
        return decoded;
    }

    @Override
    public HardState recoveredHardState() {
        return recoveredHardState;
    }

    @Override
    public StoredLog recoveredLog() {
        return recoveredLog;
    }

    @Override
    public void write(List<Ready.Persist> batch) throws IOException {
        checkUsable();
        BatchPlan plan = BatchPlan.of(batch, writer.end(), vote.state().term(), writer.commitIndex(), terms::termAt);
        HardState state = plan.hardState();
        if (state != null) {
            vote.checkMaySave(state);
        }
        if (plan.restart() != null) {
            snapshots.checkMayInstall(plan.restart());
        }
        try {
            BatchWriter.@Nullable Prepared prepared = plan.changesLog() ? writer.prepare(plan) : null;
            if (state != null && !state.equals(vote.state())) {
                vote.save(state, writer.durable());
                counts.hardStateSynced();
            }
            if (prepared != null) {
                prepared.write(vote.version());
                lastIndex = writer.end().index();
            }
            recordNewSegment();
            baseIndex = chain.base().index();
        } catch (StorageFullException e) {
            throw e;
        } catch (IOException | RuntimeException | Error e) {
            throw fail(e);
        }
    }

    /**
     * Records a new segment in the vote file before any entry in it is acknowledged. Otherwise the loss of that segment
     * could not be detected.
     */
    private void recordNewSegment() throws IOException {
        LogPosition durable = writer.durable();
        if (durable.sequence() != vote.log().sequence()) {
            vote.renew(durable);
            counts.hardStateSynced();
        }
    }

    private StorageException fail(Throwable cause) {
        StorageException first = new StorageException(
                "Writing the log failed: " + cause
                        + ". The state of the disk is now unknown, so the write is not retried. Check the disk"
                        + " and restart this member; it will recover from the data on disk.",
                cause);
        failure = first;
        return first;
    }

    private void checkUsable() throws StorageException {
        IOException first = failure;
        if (first != null) {
            throw new StorageException(
                    "The log is unusable after an earlier failure: " + Failures.messageOf(first), first);
        }
        if (closed) {
            throw new StorageException("The log is closed.");
        }
    }

    @Override
    public void settle() throws IOException {
        checkUsable();
        try {
            writer.settle();
            if (isOnlyCopy()) {
                recordDurableEnd();
            }
        } catch (IOException | RuntimeException | Error e) {
            throw fail(e);
        }
    }

    /** Returns whether the cluster has one voter, so that no peer could supply an entry that this log drops. */
    private boolean isOnlyCopy() {
        Map.@Nullable Entry<Long, LogEntry> latest = writer.configurations().lastEntry();
        return latest != null
                && Configuration.decode(latest.getValue().payload()).voters().size() == 1;
    }

    /** Records in the vote file how far the log is durable, so that corruption of the last write cannot look torn. */
    private void recordDurableEnd() throws IOException {
        if (!vote.log().equals(writer.durable())) {
            vote.renew(writer.durable());
        }
    }

    @Override
    public List<LogEntry> read(long from, long to, int maxBytes) throws IOException {
        checkUsable();
        return writer.reader().read(from, to, maxBytes);
    }

    @Override
    public List<LogEntry> readOnce(long from, long to, int maxBytes) throws IOException {
        checkUsable();
        return writer.reader().readOnce(from, to, maxBytes);
    }

    @Override
    public long compact(long upTo) throws IOException {
        checkUsable();
        try {
            writer.compact(upTo);
        } catch (IOException | RuntimeException | Error e) {
            throw fail(e);
        }
        baseIndex = chain.base().index();
        return baseIndex;
    }

    @Override
    public long compactableUpTo(long upTo) {
        return chain.boundaryUpTo(upTo);
    }

    @Override
    public long compactableKeeping(long bytes, long committed) {
        return chain.boundaryKeeping(bytes, committed);
    }

    @Override
    public long reclaimableBytes() {
        int firstBytes = directory.options().firstSegmentBytes();
        if (lastIndex == baseIndex) {
            return 0;
        }
        return firstBytes == 0 ? chain.bytes() : Math.max(0, chain.bytesWithPreallocated() - firstBytes);
    }

    @Override
    public void shrink() throws IOException {
        seal(Long.MAX_VALUE, true);
    }

    @Override
    public void seal(long upTo) throws IOException {
        seal(upTo, false);
    }

    private void seal(long upTo, boolean shrinks) throws IOException {
        checkUsable();
        try {
            writer.seal(upTo, shrinks);
            recordNewSegment();
        } catch (StorageFullException e) {
            // The entries stay in the active segment.
        } catch (IOException | RuntimeException | Error e) {
            throw fail(e);
        }
    }

    @Override
    public long beginAfterSnapshot() throws IOException {
        checkUsable();
        writer.beginAfterSnapshot();
        baseIndex = chain.base().index();
        return baseIndex;
    }

    @Override
    public Scrub scrub() {
        return new LogScrubber(directory.disk(), chain, snapshots);
    }

    @Override
    public LiveRepair repair(CorruptLogException corruption) throws IOException {
        checkUsable();
        boolean isSealed = directory.path().equals(corruption.file().getParent())
                && !chain.active().path().equals(corruption.file());
        if (!isSealed) {
            throw corruption;
        }
        return new SealedSegmentRepair(directory.disk(), chain, sealedSegments, terms, corruption.file());
    }

    @Override
    public SnapshotStore snapshots() {
        return snapshots;
    }

    @Override
    public long baseIndex() {
        return baseIndex;
    }

    @Override
    public long lastIndex() {
        return lastIndex;
    }

    /** Returns the files that stay open for writing: the vote file and the active segment. Called by the writer. */
    public List<Path> openFiles() {
        return List.of(VoteFile.in(directory.groupFolder()), chain.active().path());
    }

    @Override
    public long logBytes() {
        return chain.bytes();
    }

    @Override
    public Counts counts() {
        return counts.counts();
    }

    @Override
    public void close() throws IOException {
        if (closed) {
            return;
        }
        closed = true;
        try (vote) {
            if (failure == null) {
                recordDurableEnd();
            }
        } finally {
            snapshots.close();
            writer.close();
        }
    }
}

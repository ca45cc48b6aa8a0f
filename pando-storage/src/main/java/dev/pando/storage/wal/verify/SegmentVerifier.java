package dev.pando.storage.wal.verify;

import dev.pando.core.entry.LogEntry;
import dev.pando.storage.Disk;
import dev.pando.storage.StorageException;
import dev.pando.storage.store.CorruptLogException;
import dev.pando.storage.store.Finding;
import dev.pando.storage.wal.format.BadFrameException;
import dev.pando.storage.wal.format.Frame;
import dev.pando.storage.wal.format.FrameCursor;
import dev.pando.storage.wal.format.FrameHeader;
import dev.pando.storage.wal.format.FrameType;
import dev.pando.storage.wal.format.IndexFile;
import dev.pando.storage.wal.format.SegmentFile;
import dev.pando.storage.wal.format.SegmentFormat;
import dev.pando.storage.wal.format.SegmentHeader;
import dev.pando.storage.wal.format.SegmentKey;
import dev.pando.storage.wal.format.SegmentNames;
import dev.pando.storage.wal.recovery.TailClassifier;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Verifies one log segment, however corrupt it is. If the header is corrupt, it tries the checksum salt stored there
 * and then the salt in the index file; a frame that verifies confirms the salt and shows the format. Not thread-safe.
 */
public final class SegmentVerifier {
    private static final int MAX_FINDINGS = 100;

    private final Disk disk;
    private final Path path;
    private final long group;
    private final long sequence;

    private final List<Problem> problems = new ArrayList<>();
    private final List<Truncation> truncations = new ArrayList<>();

    private long bytes;
    private SegmentHeader.@Nullable Found header;
    private @Nullable SegmentKey key;
    private @Nullable Finding headerFinding;

    /** The first intact entry of a kind that this version does not support. */
    private @Nullable Finding newer;

    /** The segment's first index; 0 if unknown. */
    private long firstIndex;

    /** The log's last index after the last valid frame. */
    private long lastIndex;

    private long lastTerm;
    private long end;
    private int lastCrc;
    private long commitIndex;

    /** The end offset recorded by the segment's successor. Data after it is not part of the log. */
    private long sealedAt = Long.MAX_VALUE;

    /** The offset from which frames belong to a torn write. */
    private long tornAt = Long.MAX_VALUE;

    /** The last index according to any readable headers of torn frames. */
    private long tornLastIndex;

    private long tornCommitIndex;

    /** An invalid or misplaced frame or entry. */
    private record Problem(long frame, long offset, long index, String what) {}

    /** A truncation of the log from an index, recorded at a file offset. */
    private record Truncation(long offset, long index) {}

    private SegmentVerifier(Disk disk, Path path, long group, long sequence) {
        this.disk = disk;
        this.path = path;
        this.group = group;
        this.sequence = sequence;
    }

    public static SegmentVerifier of(Disk disk, Path directory, long group, long sequence) throws IOException {
        SegmentVerifier verifier = new SegmentVerifier(disk, SegmentNames.log(directory, sequence), group, sequence);
        try (Disk.File file = SegmentFile.toRepair(disk, verifier.path)) {
            verifier.bytes = file.size();
            verifier.readHeader(file);
            verifier.readFrames(file, verifier.bytes);
        }
        return verifier;
    }

    private void readHeader(Disk.File file) throws IOException {
        try {
            SegmentHeader.Found found = SegmentHeader.read(file, path, group, sequence);
            header = found;
            key = found.header().key();
        } catch (StorageException e) {
            headerFinding = Finding.of(e, path);
            key = e instanceof CorruptLogException ? salvagedKey(file) : null;
        }
    }

    private @Nullable SegmentKey salvagedKey(Disk.File file) throws IOException {
        for (long salt :
                new long[] {SegmentHeader.saltIn(file), IndexFile.saltIn(disk, SegmentNames.indexFileOf(path))}) {
            for (SegmentFormat format : SegmentFormat.values()) {
                SegmentKey candidate = new SegmentKey(group, salt, format);
                if (new FrameCursor(file, candidate, SegmentHeader.BLOCK_BYTES, bytes).find(bytes) != null) {
                    return candidate;
                }
            }
        }
        return null;
    }

    private long firstFrame() {
        return header == null ? SegmentHeader.BLOCK_BYTES : header.length();
    }

    /** @param limit the file offset at which reading stops */
    private void readFrames(Disk.File file, long limit) throws IOException {
        problems.clear();
        truncations.clear();
        firstIndex = header == null ? 0 : header.header().firstIndex();
        lastIndex = Math.max(0, firstIndex - 1);
        lastTerm = header == null ? 0 : header.header().before().term();
        lastCrc = header == null ? 0 : header.crc();
        commitIndex = header == null ? 0 : header.header().commitIndex();
        end = firstFrame();
        if (key != null) {
            LenientFrameReader.run(file, key, firstFrame(), limit, new Reading());
        }
    }

    private final class Reading implements LenientFrameReader.Visitor {
        /** Whether the data before the next frame is unknown. */
        private boolean isLost = header == null;

        @Override
        public void frame(Frame frame) {
            FrameHeader head = frame.header();
            if (firstIndex == 0) {
                firstIndex = head.firstIndex();
            }
            boolean follows = head.previousCrc() == lastCrc
                    && head.firstIndex() <= lastIndex + 1
                    && (head.type() != FrameType.ENTRIES || head.firstIndex() == lastIndex + 1);
            if (!follows && !isLost) {
                problem(frame.offset(), frame.offset(), 0, "the frame does not chain to the previous frame.");
            }
            if (head.firstIndex() <= lastIndex) { // even if the truncation frame itself is corrupt
                truncations.add(new Truncation(frame.offset(), head.firstIndex()));
            }
            if (head.count() == 0) {
                lastTerm = head.termBefore();
            } else {
                lastTerm = head.term();
                frame.intactEntries(head.firstIndex(), head.lastIndexAfter(), bad -> reportUnreadable(frame, bad));
            }
            isLost = false;
            lastIndex = head.lastIndexAfter();
            lastCrc = frame.crc();
            commitIndex = Math.max(commitIndex, head.commitIndex());
            end = frame.end();
        }

        @Override
        public void gap(long from, long to, BadFrameException why) {
            isLost = true;
            problem(from, from, 0, why.what() + " " + (to - from) + " bytes are affected.");
        }
    }

    private void reportUnreadable(Frame frame, BadFrameException entry) {
        if (!entry.isNewer()) {
            problem(frame.offset(), entry.offset(), entry.index(), entry.what());
        } else if (newer == null) {
            newer = finding(entry);
        }
    }

    private void problem(long frame, long offset, long index, String what) {
        if (problems.size() < MAX_FINDINGS) {
            problems.add(new Problem(frame, offset, index, what));
        }
    }

    /** Applies the end offset that the segment's successor records. */
    void markSealedAt(long offset) throws IOException {
        sealedAt = offset;
        if (end > offset) {
            try (Disk.File file = SegmentFile.toRepair(disk, path)) {
                readFrames(file, offset);
            }
        }
        problems.removeIf(problem -> problem.frame() >= offset);
    }

    /**
     * Marks this as the newest segment. Invalid data after the last known fsync is a torn write, which the next start
     * discards.
     *
     * @param durable the offset up to which the vote file says that the segment was fsynced
     */
    void markNewest(long durable) throws IOException {
        try (SegmentFile file = SegmentFile.toRepair(disk, path)) {
            Problem torn = key == null ? null : findTornWrite(new TailClassifier(file, key, bytes, durable));
            if (torn != null) {
                tornAt = torn.frame();
                tornLastIndex = lastIndex;
                tornCommitIndex = commitIndex;
                readFrames(file, tornAt);
                problems.add(torn);
            }
        }
        if (end < durable && problems.isEmpty()) {
            problem(
                    end,
                    end,
                    lastIndex + 1,
                    "there is no data here, although the log was fsynced up to offset " + durable + ".");
        }
    }

    /** Returns the first problem after the fsynced data if it is a torn write; otherwise null. */
    private @Nullable Problem findTornWrite(TailClassifier classifier) throws IOException {
        for (Problem problem : problems) {
            TailClassifier.Kind kind = classifier.classify(problem.frame()).kind();
            if (kind != TailClassifier.Kind.FSYNCED) {
                return kind == TailClassifier.Kind.TORN ? problem : null;
            }
        }
        return null;
    }

    // ---- results ----

    Path path() {
        return path;
    }

    long sequence() {
        return sequence;
    }

    long bytes() {
        return bytes;
    }

    @Nullable SegmentHeader header() {
        return header == null ? null : header.header();
    }

    long firstIndex() {
        return firstIndex;
    }

    long lastIndex() {
        return lastIndex;
    }

    long lastTerm() {
        return lastTerm;
    }

    long end() {
        return end;
    }

    int lastCrc() {
        return lastCrc;
    }

    boolean isReadable() {
        return key != null;
    }

    public List<Finding> findings() {
        List<Finding> findings = new ArrayList<>();
        if (headerFinding != null) {
            findings.add(headerFinding);
        }
        if (newer != null) {
            findings.add(newer);
        }
        for (Problem problem : problems) {
            findings.add(finding(problem));
        }
        if (problems.size() == MAX_FINDINGS) {
            findings.add(Finding.note(path, 0, 0, "the limit of findings per file was reached; there may be more."));
        }
        return findings;
    }

    List<Finding> tornWrites() {
        return problems.stream()
                .filter(problem -> problem.frame() >= tornAt)
                .map(this::finding)
                .toList();
    }

    private Finding finding(Problem problem) {
        return problem.frame() < tornAt
                ? Finding.damage(path, problem.offset(), problem.index(), problem.what())
                : Finding.note(path, problem.frame(), lastIndex + 1, torn());
    }

    private String torn() {
        String text = "this appears to be a write interrupted by a crash. The next start discards it and"
                + " continues after entry " + lastIndex + ".";
        if (tornLastIndex > lastIndex) {
            text += " It contained entries up to " + tornLastIndex + ".";
        }
        if (tornCommitIndex > lastIndex) {
            text += " Entries up to " + Math.min(tornCommitIndex, tornLastIndex)
                    + " were committed; this member will fetch them from other members.";
        }
        return text;
    }

    // ---- re-reading entries ----

    /**
     * Reads the entries that are still part of the log.
     *
     * @param limitIndex entries from this index onwards are truncated or held by later segments
     * @param onProblem called for each unreadable range, in order with the entries
     */
    void read(long from, long limitIndex, Consumer<LogEntry> onEntry, Consumer<Finding> onProblem) throws IOException {
        if (headerFinding != null) {
            onProblem.accept(headerFinding);
        }
        SegmentKey segment = key;
        if (segment == null) {
            return;
        }
        try (Disk.File file = SegmentFile.toRepair(disk, path)) {
            LenientFrameReader.run(
                    file,
                    segment,
                    firstFrame(),
                    Math.min(Math.min(tornAt, sealedAt), bytes),
                    new LenientFrameReader.Visitor() {
                        @Override
                        public void frame(Frame frame) {
                            long first = Math.max(from, frame.header().firstIndex());
                            long limit = Math.min(limitIndex, truncatedFromAfter(frame.offset()));
                            long last = Math.min(limit - 1, frame.header().lastIndexAfter());
                            frame.intactEntries(first, last, bad -> onProblem.accept(finding(bad)))
                                    .forEach(onEntry);
                        }

                        @Override
                        public void gap(long gapFrom, long to, BadFrameException why) {
                            onProblem.accept(finding(why));
                        }
                    });
        }
        problems.stream()
                .filter(problem -> problem.frame() >= end && problem.frame() < tornAt)
                .map(this::finding)
                .forEach(onProblem); // includes missing data that left no invalid bytes
    }

    private Finding finding(BadFrameException bad) {
        Finding.Weight weight = bad.isNewer() ? Finding.Weight.UNKNOWN_FORMAT : Finding.Weight.DAMAGE;
        return new Finding(weight, path, bad.offset(), bad.index(), bad.what());
    }

    /** Returns the lowest index from which a later frame truncates the log. */
    private long truncatedFromAfter(long offset) {
        long limit = Long.MAX_VALUE;
        for (Truncation truncation : truncations) {
            limit = truncation.offset() > offset ? Math.min(limit, truncation.index()) : limit;
        }
        return limit;
    }
}

package dev.pando.storage.wal.verify;

import dev.pando.core.entry.LogEntry;
import dev.pando.storage.CorruptLogException;
import dev.pando.storage.Disk;
import dev.pando.storage.Finding;
import dev.pando.storage.StorageException;
import dev.pando.storage.wal.format.BadFrameException;
import dev.pando.storage.wal.format.Frame;
import dev.pando.storage.wal.format.FrameHeader;
import dev.pando.storage.wal.format.FrameType;
import dev.pando.storage.wal.format.IndexFile;
import dev.pando.storage.wal.format.SegmentFile;
import dev.pando.storage.wal.format.SegmentHeader;
import dev.pando.storage.wal.format.SegmentKey;
import dev.pando.storage.wal.format.SegmentNames;
import dev.pando.storage.wal.recovery.TailScan;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * All that can be found out about one segment, whatever is damaged in it. Where its header is, the salt that stands there is tried
 * all the same, and then that of its sidecar: the first frame tells whether it is right.
 */
public final class SegmentVerifier {
    private static final int MAX_FINDINGS = 100;

    private final Disk disk;
    private final Path path;
    private final long group;
    private final long sequence;

    private final List<Problem> problems = new ArrayList<>();
    private final List<Cut> cuts = new ArrayList<>();

    private long bytes;
    private SegmentHeader.@Nullable Found header;
    private @Nullable SegmentKey key;
    private @Nullable Finding headerFinding;

    /** The first entry that is whole, and of a kind that this version does not know. */
    private @Nullable Finding newer;

    /** Of the segment's first entry, 0 where nobody knows. */
    private long firstIndex;

    /** Where the log stands with the last frame that is right. */
    private long lastIndex;

    private long lastTerm;
    private long end;
    private int lastCrc;
    private long durableUpTo;
    private long commitIndex;

    /** Its successor was made when it ended here: what stands behind is nobody's. */
    private long sealedAt = Long.MAX_VALUE;

    /** A frame here or behind is what a crash left of a write. */
    private long tornAt = Long.MAX_VALUE;

    /** What the heads of torn frames say, if any are legible. */
    private long tornLastIndex;

    private long tornCommitIndex;

    /** Something that is no frame, no entry, or not where it belongs. */
    private record Problem(long frame, long offset, long index, String what) {}

    /** At an offset the log lost its entries from an index on. */
    private record Cut(long offset, long index) {}

    private SegmentVerifier(Disk disk, Path path, long group, long sequence) {
        this.disk = disk;
        this.path = path;
        this.group = group;
        this.sequence = sequence;
    }

    /** Reads all of it. */
    public static SegmentVerifier of(Disk disk, Path directory, long group, long sequence) throws IOException {
        SegmentVerifier survey = new SegmentVerifier(disk, SegmentNames.log(directory, sequence), group, sequence);
        try (Disk.File file = SegmentFile.toRepair(disk, survey.path)) {
            survey.bytes = file.size();
            survey.readHeader(file);
            survey.readFrames(file, survey.bytes);
        }
        return survey;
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
                new long[] {SegmentHeader.saltIn(file), IndexFile.saltIn(disk, SegmentNames.sidecarOf(path))}) {
            SegmentKey candidate = new SegmentKey(group, salt);
            boolean[] fits = {false};
            LenientFrameReader.run(file, candidate, SegmentHeader.BLOCK_BYTES, bytes, new LenientFrameReader.Visitor() {
                @Override
                public void frame(Frame frame) {
                    fits[0] = true;
                }

                @Override
                public void gap(long from, long to, BadFrameException why) {
                    // what the header, or damage, has there
                }
            });
            if (fits[0]) {
                return candidate;
            }
        }
        return null;
    }

    private long firstFrame() {
        return header == null ? SegmentHeader.BLOCK_BYTES : header.length();
    }

    /** @param limit what follows is not looked at */
    private void readFrames(Disk.File file, long limit) throws IOException {
        problems.clear();
        cuts.clear();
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
        /** Nothing is known of what comes before the next frame. */
        private boolean isLost = header == null;

        @Override
        public void frame(Frame frame) {
            FrameHeader head = frame.header();
            durableUpTo = Math.max(durableUpTo, head.syncMark());
            if (firstIndex == 0) {
                firstIndex = head.firstIndex();
            }
            boolean follows = head.previousCrc() == lastCrc
                    && head.firstIndex() <= lastIndex + 1
                    && (head.type() != FrameType.ENTRIES || head.firstIndex() == lastIndex + 1);
            if (!follows && !isLost) {
                problem(frame.offset(), frame.offset(), 0, "the frame does not continue the one before it.");
            }
            if (head.firstIndex() <= lastIndex) { // also where the frame that says so is damaged
                cuts.add(new Cut(frame.offset(), head.firstIndex()));
            }
            if (head.count() == 0) {
                lastTerm = head.termBefore();
            } else {
                lastTerm = head.term();
                soundEntries(frame, head.firstIndex(), head.lastIndexAfter(), bad -> illegible(frame, bad));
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
            problem(from, from, 0, why.what() + " It concerns " + (to - from) + " bytes.");
        }
    }

    private void illegible(Frame frame, BadFrameException entry) {
        if (!entry.isNewer()) {
            problem(frame.offset(), entry.offset(), entry.index(), entry.what());
        } else if (newer == null) {
            newer = finding(entry);
        }
    }

    /** A frame's entries from one index to another, without those that are damaged. */
    private static List<LogEntry> soundEntries(Frame frame, long from, long to, Consumer<BadFrameException> damaged) {
        try {
            return frame.entries(from, to);
        } catch (BadFrameException first) {
            List<LogEntry> sound = new ArrayList<>();
            for (long index = from; index <= to; index++) {
                try {
                    sound.addAll(frame.entries(index, index));
                } catch (BadFrameException e) {
                    damaged.accept(e);
                }
            }
            return sound;
        }
    }

    private void problem(long frame, long offset, long index, String what) {
        if (problems.size() < MAX_FINDINGS) {
            problems.add(new Problem(frame, offset, index, what));
        }
    }

    /** Another one continues it, and says where it had ended. */
    void isSealedAt(long offset) throws IOException {
        sealedAt = offset;
        if (end > offset) {
            try (Disk.File file = SegmentFile.toRepair(disk, path)) {
                readFrames(file, offset);
            }
        }
        problems.removeIf(problem -> problem.frame() >= offset);
    }

    /**
     * This is the newest segment. What is damaged behind everything that is known to have been synced is what a crash left of the
     * last write, and the next start cuts it.
     *
     * @param durable up to where the file with term and vote says that it was synced
     */
    void isNewest(long durable) throws IOException {
        long known = Math.max(durable, durableUpTo);
        Problem torn = problems.stream()
                .filter(problem -> problem.frame() >= known)
                .findFirst()
                .orElse(null);
        if (torn != null && !isLost(torn.frame())) {
            tornAt = torn.frame();
            tornLastIndex = lastIndex;
            tornCommitIndex = commitIndex;
            try (Disk.File file = SegmentFile.toRepair(disk, path)) {
                readFrames(file, tornAt);
            }
            problems.add(torn);
        }
        if (end < durable && problems.isEmpty()) {
            problem(
                    end,
                    end,
                    lastIndex + 1,
                    "nothing stands here, and the log was once durable up to " + durable + ".");
        }
    }

    /** Whether the disk has lost what stood there, which no crash does. */
    private boolean isLost(long offset) throws IOException {
        try (SegmentFile file = SegmentFile.toRepair(disk, path)) {
            return file.isLost(offset, TailScan.garbageEnd(file, offset, bytes));
        }
    }

    // ---- what was found ----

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

    long commitIndex() {
        return commitIndex;
    }

    long end() {
        return end;
    }

    int lastCrc() {
        return lastCrc;
    }

    boolean isLegible() {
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
            findings.add(Finding.note(path, 0, 0, "there may be more than these."));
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
        String text =
                "a write that a crash left half done, as far as can be told: the next start cuts it, and goes on after entry "
                        + lastIndex + ".";
        if (tornLastIndex > lastIndex) {
            text += " It had entries up to " + tornLastIndex + ".";
        }
        if (tornCommitIndex > lastIndex) {
            text += " Those up to " + Math.min(tornCommitIndex, tornLastIndex)
                    + " were committed: other members have them, and this one gets them from there.";
        }
        return text;
    }

    // ---- reading it once more ----

    /**
     * Reads the entries that are still part of the log.
     *
     * @param limitIndex entries from this one on are in later segments, or cut
     * @param onProblem told of what can't be read, where it stands between the entries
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
                            long limit = Math.min(limitIndex, cutAfter(frame.offset()));
                            long last = Math.min(limit - 1, frame.header().lastIndexAfter());
                            soundEntries(frame, first, last, bad -> onProblem.accept(finding(bad)))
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
                .forEach(onProblem); // also what is missing though nothing stands there
    }

    private Finding finding(BadFrameException bad) {
        Finding.Weight weight = bad.isNewer() ? Finding.Weight.UNKNOWN_FORMAT : Finding.Weight.DAMAGE;
        return new Finding(weight, path, bad.offset(), bad.index(), bad.what());
    }

    /** The lowest index that a later frame cuts from. */
    private long cutAfter(long offset) {
        long limit = Long.MAX_VALUE;
        for (Cut cut : cuts) {
            limit = cut.offset() > offset ? Math.min(limit, cut.index()) : limit;
        }
        return limit;
    }
}

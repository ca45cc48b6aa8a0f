package dev.pando.storage.wal.verify;

import dev.pando.core.HardState;
import dev.pando.core.entry.LogEntry;
import dev.pando.storage.Disk;
import dev.pando.storage.StorageException;
import dev.pando.storage.store.Finding;
import dev.pando.storage.store.LogVisitor;
import dev.pando.storage.store.Notices;
import dev.pando.storage.store.SurveyedFile;
import dev.pando.storage.wal.format.IndexFile;
import dev.pando.storage.wal.format.LogPosition;
import dev.pando.storage.wal.format.SealedSegment;
import dev.pando.storage.wal.format.SegmentHeader;
import dev.pando.storage.wal.format.SegmentNames;
import dev.pando.storage.wal.format.VoteFile;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Verifies every byte of a stopped member's log and vote file. Unlike start-up recovery, it reads every segment in
 * full, continues past corruption, and changes nothing. Not thread-safe.
 */
public final class LogVerifier {
    private final Disk disk;
    private final Path groupFolder;
    private final Path log;
    private final long group;

    /** Entries up to this index may be absent, because a snapshot covers them. */
    private final long coveredUpTo;

    private final TreeMap<Long, SegmentVerifier> segments = new TreeMap<>();

    /** The segments that appear to be part of the log. The others are leftovers. */
    private final List<SegmentVerifier> live = new ArrayList<>();

    private final List<SurveyedFile> files = new ArrayList<>();
    private final List<Finding> joins = new ArrayList<>();
    private LogPosition durable = LogPosition.NONE;

    /** Only the vote file records how far the log was durable, so without it no invalid data counts as a torn write. */
    private boolean isVoteLost;

    private LogVerifier(Disk disk, Path groupFolder, long group, long coveredUpTo) {
        this.disk = disk;
        this.groupFolder = groupFolder;
        this.log = groupFolder.resolve("log");
        this.group = group;
        this.coveredUpTo = coveredUpTo;
    }

    /**
     * Verifies the whole log.
     *
     * @param coveredUpTo the last index that a snapshot covers, up to which entries may be absent; 0 for none
     */
    public static LogVerifier of(Disk disk, Path groupFolder, long group, long coveredUpTo) throws IOException {
        return of(disk, groupFolder, group, coveredUpTo, false);
    }

    /** @param isVoteLost whether a start rejects the vote file, which may be intact but older than the log */
    public static LogVerifier of(Disk disk, Path groupFolder, long group, long coveredUpTo, boolean isVoteLost)
            throws IOException {
        LogVerifier verifier = new LogVerifier(disk, groupFolder, group, coveredUpTo);
        verifier.isVoteLost = isVoteLost;
        verifier.readVote();
        for (long sequence : SegmentNames.sequences(disk.list(verifier.log))) {
            verifier.segments.put(sequence, SegmentVerifier.of(disk, verifier.log, group, sequence));
        }
        verifier.follow();
        verifier.describe();
        return verifier;
    }

    private void readVote() throws IOException {
        Path path = VoteFile.in(groupFolder);
        try (Disk.File file = disk.open(path)) {
            long size = file.size();
            try {
                VoteFile.Copies copies = VoteFile.copies(file, path, group, Notices.LOGGED);
                durable = copies.newest().log();
                HardState state = copies.newest().state();
                String contents =
                        "term " + state.term() + (state.vote() == null ? ", no vote" : ", vote for " + state.vote());
                List<Finding> findings = copies.corruptBlocks() == 0
                        ? List.of()
                        : List.of(Finding.note(
                                path,
                                0,
                                0,
                                copies.corruptBlocks()
                                        + " of the 4 copies of the term and vote are corrupt, because of a crash"
                                        + " during a write or a disk fault; the member overwrites them as it"
                                        + " runs."));
                files.add(new SurveyedFile(path, size, contents, findings));
            } catch (StorageException e) {
                isVoteLost = true;
                files.add(new SurveyedFile(path, size, "term and vote", List.of(Finding.of(e, path))));
            }
        } catch (NoSuchFileException e) {
            isVoteLost = true;
            files.add(missing(path, "term and vote", "the file is missing."));
        }
    }

    private static SurveyedFile missing(Path path, String contents, String what) {
        return new SurveyedFile(path, 0, contents, List.of(Finding.damage(path, 0, 0, what)));
    }

    /** Determines which segments make up the log, from the newest backwards. */
    private void follow() throws IOException {
        if (segments.isEmpty()) {
            return;
        }
        SegmentVerifier newest = segments.lastEntry().getValue();
        if (!isVoteLost) {
            newest.markNewest(durable.within(newest.sequence()));
        }
        if (durable.sequence() > newest.sequence()) {
            Path path = SegmentNames.log(log, durable.sequence());
            joins.add(Finding.damage(
                    path,
                    0,
                    0,
                    "the file is missing, although the vote file records that the log reached this segment."));
        }
        @Nullable SegmentVerifier next = newest;
        while (next != null) {
            live.add(0, next);
            next = before(next);
        }
        for (int i = 0; i + 1 < live.size(); i++) {
            checkJoin(live.get(i), live.get(i + 1));
        }
    }

    /** Returns a segment's predecessor; if its header is corrupt, the previous segment by sequence number. */
    private @Nullable SegmentVerifier before(SegmentVerifier segment) {
        var lower = segments.lowerEntry(segment.sequence());
        SegmentVerifier previous = lower == null ? null : lower.getValue();
        SegmentHeader header = segment.header();
        if (header == null) {
            return previous;
        }
        long sequence = header.predecessor().sequence();
        // Sequence 0 means that there is no predecessor.
        SegmentVerifier found = sequence == 0 || sequence >= segment.sequence() ? null : segments.get(sequence);
        boolean isCovered = header.before().index() <= coveredUpTo;
        if (found == null && !isCovered) {
            Path path = SegmentNames.log(log, Math.max(1, sequence));
            joins.add(Finding.damage(
                    path,
                    0,
                    0,
                    "the file is missing, although %s names it as its predecessor."
                            .formatted(fileName(segment.path()))));
            return previous;
        }
        return found;
    }

    private void checkJoin(SegmentVerifier segment, SegmentVerifier next) throws IOException {
        SegmentHeader header = next.header();
        if (header == null || header.predecessor().sequence() != segment.sequence() || !segment.isReadable()) {
            return; // already reported
        }
        SegmentHeader.Predecessor known = header.predecessor();
        segment.markSealedAt(known.end());
        if (known.end() != segment.end() || known.crc() != segment.lastCrc()) {
            joins.add(Finding.damage(
                    segment.path(),
                    Math.min(known.end(), segment.end()),
                    Math.min(segment.lastIndex() + 1, header.before().index()),
                    String.format(
                            Locale.ROOT,
                            "the segment ends at offset %d with entry %d, but it ended at offset %d"
                                    + " when %s was created.",
                            segment.end(),
                            segment.lastIndex(),
                            known.end(),
                            fileName(next.path()))));
        }
    }

    private void describe() throws IOException {
        if (segments.isEmpty()) {
            files.add(missing(log, "the log", "there are no segments."));
        }
        for (SegmentVerifier segment : segments.values()) {
            List<Finding> findings = new ArrayList<>(segment.findings());
            boolean isLive = live.contains(segment);
            if (!isLive) {
                findings = List.of(Finding.note(
                        segment.path(), 0, 0, "the segment is no longer part of the log; the next start deletes it."));
            }
            joins.stream().filter(join -> join.file().equals(segment.path())).forEach(findings::add);
            files.add(new SurveyedFile(segment.path(), segment.bytes(), contents(segment, isLive), findings));
            verifyIndexFile(segment);
        }
        for (Finding join : joins) {
            if (files.stream().noneMatch(file -> file.path().equals(join.file()))) {
                files.add(new SurveyedFile(join.file(), 0, "a segment", List.of(join)));
            }
        }
    }

    private String contents(SegmentVerifier segment, boolean isLive) {
        if (!isLive) {
            return "unused data";
        }
        if (!segment.isReadable()) {
            return "unreadable data";
        }
        long last = Math.min(segment.lastIndex(), limitOf(segment) - 1);
        return last < segment.firstIndex()
                ? "no entries"
                : "entries " + segment.firstIndex() + " to " + last + ", term " + segment.lastTerm();
    }

    /** Returns the index from which a segment's entries are truncated or held by later segments. */
    private long limitOf(SegmentVerifier segment) {
        long limit = Long.MAX_VALUE;
        for (SegmentVerifier later : live) {
            if (later.sequence() > segment.sequence() && later.firstIndex() > 0) {
                limit = Math.min(limit, later.firstIndex());
            }
        }
        return limit;
    }

    private void verifyIndexFile(SegmentVerifier segment) throws IOException {
        Path path = SegmentNames.indexFileOf(segment.path());
        SegmentHeader header = segment.header();
        if (header == null || !live.contains(segment) || !disk.exists(path)) {
            return; // an index file is derived data, and is rebuilt
        }
        SealedSegment sealed = new SealedSegment(
                segment.path(), header, header.length(), segment.end(), segment.lastCrc(), segment.lastIndex() + 1);
        boolean isValid = IndexFile.read(disk, sealed) != null;
        try (Disk.File file = disk.open(path)) {
            List<Finding> findings = isValid
                    ? List.of()
                    : List.of(Finding.note(
                            path,
                            0,
                            0,
                            IndexFile.isOfUnknownFormat(disk, sealed)
                                    ? "the index file has a format that this version does not support;"
                                            + " it is rebuilt when needed."
                                    : "the index file does not match its segment; it is rebuilt when needed."));
            files.add(new SurveyedFile(path, file.size(), "an index of " + fileName(segment.path()), findings));
        }
    }

    private static String fileName(Path path) {
        return String.valueOf(path.getFileName());
    }

    // ---- results ----

    /** Returns the result for each file, excluding snapshots. */
    public List<SurveyedFile> files() {
        return List.copyOf(files);
    }

    /** Returns the apparent torn writes, which the next start discards. */
    public List<Finding> tornWrites() {
        return live.isEmpty() ? List.of() : live.get(live.size() - 1).tornWrites();
    }

    /** Returns the last stored index; 0 if there is none. */
    public long lastIndex() {
        return live.isEmpty() ? 0 : live.get(live.size() - 1).lastIndex();
    }

    /** Re-reads an inclusive range of the log, passing entries and lost ranges to a visitor. */
    public void read(long from, long to, LogVisitor visitor) throws IOException {
        Reading reading = new Reading(visitor, from, to);
        for (SegmentVerifier segment : live) {
            if (segment.firstIndex() <= to) {
                segment.read(
                        from,
                        Math.min(limitOf(segment), to == Long.MAX_VALUE ? to : to + 1),
                        reading::entry,
                        reading::problem);
            }
        }
        reading.end();
    }

    /** Forwards entries to a visitor and reports the gaps between them. */
    private final class Reading {
        private final LogVisitor visitor;
        private final long to;
        private long next;
        private @Nullable Finding problem;

        Reading(LogVisitor visitor, long from, long to) {
            this.visitor = visitor;
            this.to = to;
            long first = live.isEmpty() ? 1 : Math.max(1, live.get(0).firstIndex());
            this.next = Math.max(from, first);
        }

        void entry(LogEntry entry) {
            if (entry.index() > next) {
                visitor.lost(next, entry.index() - 1, Optional.ofNullable(problem));
            }
            visitor.entry(entry);
            next = entry.index() + 1;
            problem = null;
        }

        void problem(Finding found) {
            problem = problem == null && found.isDamage() ? found : problem;
        }

        void end() {
            long last = lastIndex();
            if (next <= Math.min(to, last)) {
                visitor.lost(next, Math.min(to, last), Optional.ofNullable(problem));
            } else if (problem != null && next <= to) {
                visitor.lost(next, 0, Optional.of(problem));
            }
        }
    }
}

package dev.pando.mutants;

import static dev.pando.mutants.SourceModule.CORE;
import static dev.pando.mutants.SourceModule.STORAGE;

import java.util.List;

/** Of what is on disk. */
final class StorageMutants {
    private StorageMutants() {}

    static final List<Mutant> ALL = List.of(
            Mutant.of(
                            "s5-empty-disk-is-taken-for-a-new-members",
                            "A member that has been at work goes on although its log and vote are gone.",
                            STORAGE.edit(
                                    "directory/DataDirectory",
                                    "SegmentedLog.open(disk, folder, group, options, identity.hasHistory(), format, check);",
                                    "SegmentedLog.open(disk, folder, group, options, false, format, check);"))
                    .ruleTestsAlone("A simulated disk is wiped as a whole, never in part."),
            Mutant.of(
                            "s8-vote-is-forgotten-at-a-restart",
                            "Of two stored states of one term the first is taken, not the one with the vote.",
                            STORAGE.edit(
                                    "wal/format/VoteFile",
                                    ".max((a, b) -> Long.compare(a.number(), b.number()))",
                                    ".max((a, b) -> Long.compare(a.state().term(), b.state().term()))"))
                    .alsoOf("S12"),
            Mutant.of(
                    "s9-cut-configuration-comes-back",
                    "A configuration that was cut from the log is in effect again after a restart.",
                    STORAGE.edit(
                            "wal/format/SegmentIndex",
                            "configurations.removeIf(place -> place.index() >= firstIndex);",
                            "")),
            Mutant.of(
                    "s12-vote-is-not-synced",
                    "Term and vote are written, and not synced.",
                    STORAGE.edit("wal/format/VoteFile", """
                            file.sync();
                            }
                            current = next;
                            """, """
                            }
                            current = next;
                            """)),
            Mutant.of(
                            "s12-a-crash-tears-both-copies-of-a-vote",
                            "Both copies of term and vote are synced together, so that what rots looks like a torn write.",
                            STORAGE.edit("wal/format/VoteFile", """
                            file.sync();
                            }
                            current = next;
                            """, """
                            }
                            file.sync();
                            current = next;
                            """))
                    .ruleTestsAlone("Where both are torn the member has them made anew, as if they had rotted."),
            Mutant.of(
                    "s12-vote-overwrites-itself",
                    "Term and vote are written over the only copies that there are.",
                    STORAGE.edit(
                            "wal/format/VoteFile",
                            "int block = copy * SLOTS + (int) (next.number() % SLOTS);",
                            "int block = copy * SLOTS;")),
            Mutant.of(
                    "s16-log-is-not-synced",
                    "Entries are written, and acknowledged without a sync.",
                    STORAGE.edit("wal/write/FrameWriter", """
                            flush();
                            segment.file().file().sync();
                            """, "flush();")),
            Mutant.of(
                    "s18-cut-deletes-before-it-is-durable",
                    "Files of a suffix that is cut are deleted before what says so is durable.",
                    STORAGE.edit("wal/write/BatchWriter", "ActiveSegment next = create(header, encoded, spare);", """
                            for (SealedSegment doomed : chain.sealedFrom(firstIndex)) {
                                disk.delete(doomed.path());
                                disk.syncDirectory(directory);
                            }
                            ActiveSegment next = create(header, encoded, spare);
                            """),
                    STORAGE.edit("wal/segment/SegmentChain", "synchronized ActiveSegment active() {", """
                            synchronized List<SealedSegment> sealedFrom(long firstIndex) {
                                return sealed.stream().filter(s -> s.firstIndex() >= firstIndex).toList();
                            }

                            public synchronized ActiveSegment active() {
                            """)),
            Mutant.of(
                    "s21-log-is-written-before-the-term",
                    "Entries of a term become durable before the term does.",
                    STORAGE.edit("wal/SegmentedLog", """
                            if (state != null && !state.equals(vote.state())) {
                                vote.save(state, writer.durable());
                                counts.hardStateSynced();
                            }
                            if (prepared != null) {
                                prepared.write(vote.version());
                                lastIndex = writer.end().index();
                            }
                            """, """
                            if (prepared != null) {
                                prepared.write(vote.version());
                                lastIndex = writer.end().index();
                            }
                            if (state != null && !state.equals(vote.state())) {
                                vote.save(state, writer.durable());
                                counts.hardStateSynced();
                            }
                            """)),
            Mutant.of(
                    "s21-commit-index-ahead-of-the-log",
                    "What is stored as committed may go beyond what is stored.",
                    CORE.edit(
                            "RaftLog",
                            "long hint = Math.min(commitIndex, requestedIndex);",
                            "long hint = commitIndex;"),
                    STORAGE.edit(
                            "wal/write/FrameWriter",
                            "Math.min(context.commitIndex(), after.index()),",
                            "context.commitIndex(),"),
                    STORAGE.edit(
                            "wal/format/SegmentScanner",
                            "boolean commits = header.commitIndex() <= header.lastIndexAfter();",
                            "boolean commits = true;")),
            Mutant.of(
                    "s23-failed-sync-of-the-log-is-tried-again",
                    "When a sync of the log fails it is tried once more, and succeeds with the data gone.",
                    STORAGE.edit("wal/write/FrameWriter", """
                            flush();
                            segment.file().file().sync();
                            """, """
                            flush();
                            try {
                                segment.file().file().sync();
                            } catch (IOException e) {
                                segment.file().file().sync();
                            }
                            """)),
            Mutant.of(
                    "s23-failed-sync-of-the-vote-is-tried-again",
                    "When a sync of term and vote fails it is tried once more, and succeeds with the data gone.",
                    STORAGE.edit("wal/format/VoteFile", """
                            file.sync();
                            }
                            current = next;
                            """, """
                            try {
                                file.sync();
                            } catch (IOException e) {
                                file.sync();
                            }
                            }
                            current = next;
                            """)),
            Mutant.of(
                    "s23-cached-tail-is-trusted",
                    "What is read back at a start is taken for durable, though the sync for it may have failed.",
                    STORAGE.edit(
                            "wal/recovery/TornWriteCleaner",
                            "rewrite(file, path, new FrameCursor(file, key, from, tail.end()), tail.end());",
                            "")),
            Mutant.of(
                    "s25-corrupt-record-is-taken-for-a-torn-tail",
                    "Whatever can't be read ends the log, also in the middle of what was durable.",
                    STORAGE.edit("wal/recovery/TailClassifier", "if (offset < durableUpTo) {", "if (false) {"),
                    STORAGE.edit(
                            "wal/recovery/TailClassifier", "if (later != null) {", "if (later != null && false) {")),
            Mutant.of(
                    "s25-checksum-of-a-record-is-not-compared",
                    "An entry is read whatever has become of its bytes.",
                    CORE.edit("entry/LogEntry", "if (stored != computed) {", "if (false) {")),
            Mutant.of(
                            "s25-running-member-takes-what-another-log-has",
                            "What rots while a member runs is replaced by whatever entries have its indexes.",
                            STORAGE.edit(
                                    "wal/repair/SealedSegmentRepair",
                                    "entry.term() != terms.termAt(entry.index())",
                                    "false"))
                    .ruleTestsAlone("What is in a sealed segment is hardly ever another's."),
            Mutant.of(
                    "s25-damage-in-a-sealed-segment-is-cut-away",
                    "A sealed segment that can't be read to its end ends where it can.",
                    STORAGE.edit(
                            "wal/segment/SealedSegmentCache",
                            "if (problem != null) {",
                            "if (problem != null && false) {"),
                    STORAGE.edit(
                            "wal/segment/SealedSegmentCache",
                            "segment.checkLastCrc(scan.lastCrc());",
                            "if (problem == null) { segment.checkLastCrc(scan.lastCrc()); }"),
                    STORAGE.edit(
                            "wal/recovery/LogRecovery",
                            "if (index.end().index() < segment.limitIndex() - 1) {",
                            "if (false) {")),
            Mutant.of(
                    "s27-leftovers-of-a-torn-write-come-back",
                    "What stands behind a torn frame is not cleared, and continues whatever comes to end there.",
                    STORAGE.edit(
                            "wal/recovery/TornWriteCleaner",
                            "SegmentFile.writeZeros(file, tail.end(), tail.nonZeroEnd());",
                            ""),
                    STORAGE.edit(
                            "wal/format/SegmentScanner", "if (header.previousCrc() != lastCrc) {", "if (false) {")),
            Mutant.of(
                    "s27-cut-takes-the-vote-with-it",
                    "Where a batch cuts the log, its term and vote are not stored.",
                    STORAGE.edit(
                            "wal/SegmentedLog",
                            "if (state != null && !state.equals(vote.state())) {",
                            "if (state != null && !state.equals(vote.state()) && plan.truncateFrom() == 0) {")),
            Mutant.of(
                    "s27-cut-suffix-of-a-sealed-segment-lives-on",
                    "A cut that begins in an earlier segment leaves that segment's entries where they are.",
                    STORAGE.edit(
                            "wal/segment/SegmentChain",
                            "} else if (live != segment.limitIndex()) {",
                            "} else if (live > segment.limitIndex()) {"),
                    STORAGE.edit(
                            "wal/recovery/LogRecovery",
                            "if (run.firstIndex() < limitIndex) {",
                            "if (limitIndex > 0) {"),
                    STORAGE.edit(
                            "wal/recovery/LogRecovery", "if (place.index() < limitIndex) {", "if (limitIndex > 0) {")),
            Mutant.of(
                    "l9-torn-tail-is-refused",
                    "A write that a power cut has torn keeps the log from being opened.",
                    STORAGE.edit("wal/recovery/TailScan", "nonZeroEnd = classifier.nonZeroEnd(end);", """
                            nonZeroEnd = classifier.nonZeroEnd(end);
                            if (nonZeroEnd > end) {
                                throw new CorruptLogException(path, end, nextIndex, problem.what());
                            }
                            """)),
            Mutant.of(
                    "l9-segment-is-named-before-it-is-durable",
                    "A new segment gets its name before its header is synced.",
                    STORAGE.edit("wal/write/SegmentCreator", """
                            file.write(header.duplicate(), 0);
                            file.sync();
                            """, "file.write(header.duplicate(), 0);")),
            Mutant.of(
                    "l9-name-of-a-segment-is-not-durable",
                    "A new segment's name is not synced with its folder, and is gone after a power cut.",
                    STORAGE.edit("wal/write/SegmentCreator", """
                            disk.rename(spare.path(), path);
                            disk.syncDirectory(directory);
                            """, "disk.rename(spare.path(), path);")),
            Mutant.of(
                    "l9-identity-is-not-synced",
                    "Who the member is gets its name before it is synced, and is damaged after a power cut.",
                    STORAGE.edit(
                            "directory/DataDirectory",
                            """
                            file.write(ByteBuffer.wrap(IdentityFile.encode(newIdentity, custom != null)), 0);
                            file.sync();
                            """,
                            "file.write(ByteBuffer.wrap(IdentityFile.encode(newIdentity, custom != null)), 0);")));
}

package dev.pando.mutants;

import static dev.pando.mutants.SourceModule.CORE;
import static dev.pando.mutants.SourceModule.STORAGE;

import java.util.List;

/** Mutants of the log, vote and identity files. */
final class StorageMutants {
    private StorageMutants() {}

    static final List<Mutant> ALL = List.of(
            Mutant.of(
                            "s5-empty-disk-is-taken-for-a-new-members",
                            "An established member starts although its log and vote are missing.",
                            STORAGE.edit(
                                    "directory/DataDirectory",
                                    "SegmentedLog.open(disk, folder, group, options, identity.hasHistory(), format, check);",
                                    "SegmentedLog.open(disk, folder, group, options, false, format, check);"))
                    .ruleTestsAlone("A simulated disk is wiped as a whole, never in part."),
            Mutant.of(
                            "s8-vote-is-forgotten-at-a-restart",
                            "A restart loads a term's first stored state instead of the one with the vote.",
                            STORAGE.edit(
                                    "wal/format/VoteFile",
                                    ".max((a, b) -> Long.compare(a.number(), b.number()))",
                                    ".max((a, b) -> Long.compare(a.state().term(), b.state().term()))"))
                    .alsoOf("S12"),
            Mutant.of(
                    "s9-cut-configuration-comes-back",
                    "A truncated configuration takes effect again after a restart.",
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
                            "Both copies of the term and vote share one fsync, so corruption looks like a torn write.",
                            STORAGE.edit("wal/format/VoteFile", """
                            file.sync();
                            }
                            current = next;
                            """, """
                            }
                            file.sync();
                            current = next;
                            """))
                    .ruleTestsAlone("A member repairs two torn copies as if they were corrupt."),
            Mutant.of(
                    "s12-vote-overwrites-itself",
                    "The term and vote overwrite their only copies.",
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
                    "Truncated segments are deleted before the truncation is durable.",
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
                    "The stored commit index may exceed the stored log.",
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
                    "A failed fsync of the log is retried, and succeeds although the data is lost.",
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
                    "A failed fsync of the vote is retried, and succeeds although the data is lost.",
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
                    "The log's tail counts as durable at start-up, although its fsync may have failed.",
                    STORAGE.edit(
                            "wal/recovery/TornWriteCleaner",
                            "rewrite(file, path, new FrameCursor(file, key, from, tail.end()), tail.end());",
                            "")),
            Mutant.of(
                    "s25-corrupt-record-is-taken-for-a-torn-tail",
                    "Corruption in the durable part of the log is treated as a torn tail.",
                    STORAGE.edit("wal/recovery/TailClassifier", "if (offset < durableUpTo) {", "if (false) {"),
                    STORAGE.edit(
                            "wal/recovery/TailClassifier", "if (later != null) {", "if (later != null && false) {")),
            Mutant.of(
                    "s25-checksum-of-a-record-is-not-compared",
                    "A record's checksum is not verified.",
                    CORE.edit("entry/LogEntry", "if (stored != computed) {", "if (false) {")),
            Mutant.of(
                            "s25-running-member-takes-what-another-log-has",
                            "Live repair replaces corrupt entries without comparing their terms.",
                            STORAGE.edit(
                                    "wal/repair/SealedSegmentRepair",
                                    "entry.term() != terms.termAt(entry.index())",
                                    "false"))
                    .ruleTestsAlone("Entries in sealed segments rarely differ between members."),
            Mutant.of(
                    "s25-damage-in-a-sealed-segment-is-cut-away",
                    "A corrupt sealed segment is truncated at the corruption.",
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
                    "Data after a torn frame is not cleared, and can later become part of the log.",
                    STORAGE.edit(
                            "wal/recovery/TornWriteCleaner",
                            "SegmentFile.writeZeros(file, tail.end(), tail.nonZeroEnd());",
                            ""),
                    STORAGE.edit(
                            "wal/format/SegmentScanner", "if (header.previousCrc() != lastCrc) {", "if (false) {")),
            Mutant.of(
                    "s27-cut-takes-the-vote-with-it",
                    "A batch that truncates the log does not store its term and vote.",
                    STORAGE.edit(
                            "wal/SegmentedLog",
                            "if (state != null && !state.equals(vote.state())) {",
                            "if (state != null && !state.equals(vote.state()) && plan.truncateFrom() == 0) {")),
            Mutant.of(
                    "s27-cut-suffix-of-a-sealed-segment-lives-on",
                    "A truncation that starts in a sealed segment keeps that segment's entries.",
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
                    "The identity file is renamed before it is synced, and is corrupt after a power cut.",
                    STORAGE.edit(
                            "directory/DataDirectory",
                            """
                            file.write(ByteBuffer.wrap(IdentityFile.encode(newIdentity, custom != null)), 0);
                            file.sync();
                            """,
                            "file.write(ByteBuffer.wrap(IdentityFile.encode(newIdentity, custom != null)), 0);")));
}

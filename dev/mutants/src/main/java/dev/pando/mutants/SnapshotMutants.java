package dev.pando.mutants;

import static dev.pando.mutants.SourceModule.CORE;
import static dev.pando.mutants.SourceModule.RAFT;
import static dev.pando.mutants.SourceModule.STORAGE;

import java.util.List;

/** Mutants of snapshots and log compaction. */
final class SnapshotMutants {
    private SnapshotMutants() {}

    static final List<Mutant> ALL = List.of(
            Mutant.of(
                    "s7-snapshot-holds-the-latest-configuration",
                    "A snapshot holds the configuration in effect when it is written, committed or not.",
                    RAFT.edit("runtime/snapshot/LogCompactor", "snapshots.create(state.point())", """
                            snapshots.create(new dev.pando.core.SnapshotPoint(
                                    state.point().index(),
                                    state.point().term(),
                                    state.point().timeMs(),
                                    new dev.pando.core.StoredLog.ConfigurationAt(
                                            state.point().configuration().index(),
                                            node.core().configuration().configuration()),
                                    state.point().removed()))""")),
            Mutant.of(
                    "s7-install-brings-an-old-configuration-back",
                    "A member keeps its old configuration after installing a snapshot.",
                    CORE.edit("ConfigurationHistory", """
                            history.clear();
                            history.add(point.configuration());
                            """, "truncate(point.index() + 1);")),
            Mutant.of(
                    "s7-compaction-forgets-who-was-removed",
                    "A snapshot omits the list of removed members.",
                    RAFT.edit("runtime/snapshot/AppliedState", "List.copyOf(removed));", "List.of());")),
            Mutant.of(
                    "s15-former-leader-cuts-what-a-snapshot-covers",
                    "A member accepts a deposed leader's entries that conflict with its snapshot.",
                    CORE.edit(
                            "HistoryCheck",
                            "if (conflict == null) {",
                            "if (conflict == null || !conflict.isProven()) {")),
            Mutant.of(
                    "compaction-hides-a-second-history",
                    "A member accepts a second history's entries at indexes that it has compacted.",
                    CORE.edit("RaftLog", "? term > termAt(baseIndex()) :", "? false :")),
            Mutant.of(
                    "deposed-leader-proves-a-second-history",
                    "A deposed leader's uncommitted entry stops a correct member.",
                    CORE.edit("HistoryCheck", "differing <= otherCommitIndex", "true")),
            Mutant.of(
                    "s16-snapshot-counts-before-it-is-durable",
                    "A member acknowledges an installed snapshot before the reset of its log is durable.",
                    CORE.edit("RaftLog", """
                            durableIndex = 0;
                            requestedIndex = point.index();
                            """, """
                            durableIndex = point.index();
                            requestedIndex = point.index();
                            """)),
            Mutant.of(
                    "s18-base-has-no-term",
                    "The term of the last compacted entry is 0.",
                    CORE.edit(
                            "TermRuns", "return run < 0 ? baseTerm : terms[run];", "return run < 0 ? 0 : terms[run];")),
            Mutant.of(
                    "s18-dropped-entries-have-the-term-of-the-base",
                    "A compacted entry matches only if it has the term of the log's base.",
                    CORE.edit(
                            "TermRuns",
                            "(index < baseIndex || termAt(index) == term)",
                            "(index < baseIndex ? baseTerm : termAt(index)) == term")),
            Mutant.of(
                    "s18-newest-snapshot-is-deleted-at-a-start",
                    "Start-up deletes the snapshot that covers the compacted log.",
                    STORAGE.edit(
                            "snapshot/SnapshotDirectory",
                            "(snapshot != null && isStale(snapshot, index))",
                            "(snapshot != null && snapshot.index() <= index)")),
            Mutant.of(
                    "s18-log-is-dropped-before-its-snapshot-is-durable",
                    "A snapshot is renamed before its content is synced.",
                    STORAGE.edit("snapshot/format/SnapshotOutput", """
                            }
                            file.sync();
                            """, "}")),
            Mutant.of(
                    "s18-log-is-dropped-before-the-name-is-durable",
                    "The log is compacted before the snapshot's directory is synced.",
                    STORAGE.edit(
                            "snapshot/FileSnapshotWriter",
                            "directory.renameDurably(path,",
                            "directory.disk.rename(path,")),
            Mutant.of(
                    "s26-snapshot-has-the-sessions-of-a-later-index",
                    "A snapshot holds the sessions as they are when it is written.",
                    RAFT.edit(
                            "runtime/snapshot/LogCompactor",
                            "SnapshotCodec.write(writer, state.sessions(), events, resources.loops()::checkNotStopped);",
                            """
                            AppliedState later = AppliedState.at(node.core().durableIndex(), store);
                            SnapshotCodec.write(
                                    writer, (later == null ? state : later).sessions(), events, () -> {});
                            """)),
            Mutant.of(
                    "s26-sessions-are-not-restored",
                    "A member does not restore the sessions of an installed snapshot.",
                    RAFT.edit(
                            "runtime/snapshot/AppliedState",
                            "new SnapshotCodec.Input(reader).sessions());",
                            "SessionTable.of(List.of()));")),
            Mutant.of(
                    "l10-leader-keeps-nothing-for-followers",
                    "A leader compacts entries that a responsive follower still needs.",
                    RAFT.edit(
                            "runtime/snapshot/LogCompactor",
                            "Math.max(previousSnapshotIndex, Math.min(snapshotIndex, minFollowerMatchIndex()));",
                            "snapshotIndex;")),
            Mutant.of(
                    "l10-transfer-starts-over",
                    "A snapshot transfer restarts from the beginning after a crash.",
                    STORAGE.edit(
                            "snapshot/SnapshotTransfers",
                            "IncomingSnapshot.resume(disk, directory.folder, directory.group, snapshot, syncBytes, notices);",
                            "null;")),
            Mutant.of(
                    "l10-who-has-no-snapshot-is-asked-again",
                    "A member keeps retrying a source that has no snapshot, instead of fetching from the leader.",
                    RAFT.edit(
                            "runtime/snapshot/SnapshotSourceFailover",
                            "failedFollower = source.equals(leader) ? null : source;",
                            "failedFollower = null;"),
                    RAFT.edit(
                            "runtime/snapshot/SnapshotFetcher",
                            "if (leader != null && !leader.equals(failed)) {",
                            "if (false) {")),
            Mutant.of(
                    "p13-snapshot-that-waits-is-dropped",
                    "Fetching a newer snapshot overwrites one that is about to be installed.",
                    RAFT.edit("runtime/node/NodeComponents", "if (!installer.isPending()) {", "if (true) {")),
            Mutant.of(
                    "p15-full-disk-ends-a-fetch-permanently",
                    "A snapshot counts as complete although its last chunks did not fit on the disk.",
                    RAFT.edit(
                            "runtime/snapshot/SnapshotReceiver",
                            "transfer().received() < snapshot.fileBytes() ? null : transfer().complete();",
                            "transfer().complete();")));
}

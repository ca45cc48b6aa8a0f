package dev.pando.mutants;

import static dev.pando.mutants.SourceModule.RAFT;

import java.util.List;

/** Mutants that break continuous backup, or a restore from an archive. */
final class ArchiveMutants {
    private static final String REAL_STARTS =
            "The simulator neither starts a member from an archive, nor closes one that has an archiver's threads.";

    private ArchiveMutants() {}

    static final List<Mutant> ALL = List.of(
            Mutant.of(
                    "archive-keeps-no-log",
                    "Compaction deletes entries that are not archived yet, so each compaction leaves a gap.",
                    RAFT.edit(
                            "runtime/snapshot/BackupRetention",
                            "archive == null ? Long.MAX_VALUE : archive.index()",
                            "Long.MAX_VALUE")),
            Mutant.of(
                    "archive-keeps-the-log-forever",
                    "The log is kept for an unreachable archive until the disk is full.",
                    RAFT.edit("runtime/snapshot/BackupRetention", "if (mustEnd) {", "if (false) {")),
            Mutant.of(
                    "archive-deletes-a-needed-base",
                    "Retention deletes the base from which the oldest kept point is restored.",
                    RAFT.edit("archive/Upkeep", "piece.lastIndex() < keptIndex", "piece.lastIndex() <= keptIndex")),
            Mutant.of(
                    "archive-expires-by-the-date",
                    "Retention follows the system clock, so a wrong clock deletes the history.",
                    RAFT.edit(
                            "archive/Archiver",
                            "upkeep.unneeded(history, state.appliedTimeMs())",
                            "upkeep.unneeded(history, history.newest().orElseThrow().last().dateMs())")),
            Mutant.of(
                    "archive-restores-a-whole-run",
                    "A restore includes the entries after the wanted index in the same run.",
                    RAFT.edit("archive/ChainCopy", " && entry.index() <= lastIndex", "")),
            Mutant.of(
                            "archive-continues-another-history",
                            "A member that was put back appends to the entries that it has lost.",
                            RAFT.edit(
                                    "archive/RunUpload", "return previous.matches(found.getFirst());", "return true;"))
                    .ruleTestsAlone(REAL_STARTS),
            Mutant.of(
                            "archive-mixes-two-copies",
                            "A restore joins the uploads of two copies of a cluster.",
                            RAFT.edit("archive/ChainCopy", "!other.last().matches(entry)", "false"))
                    .ruleTestsAlone(REAL_STARTS),
            Mutant.of(
                            "archive-is-ignored-at-a-bootstrap",
                            "Members that have lost their disks start an empty cluster.",
                            RAFT.edit("runtime/bootstrap/MemberLauncher", "archived.requireBootstrap();", ""))
                    .ruleTestsAlone(REAL_STARTS),
            Mutant.of(
                            "archive-point-is-restored-twice",
                            "A leftover restore-to brings back an old point after a second loss.",
                            RAFT.edit(
                                    "archive/ArchiveStart", "refuseRepeat(location, histories, target, point)", "null"))
                    .ruleTestsAlone(REAL_STARTS),
            Mutant.of(
                            "archive-restores-an-abandoned-history",
                            "A point that has expired is taken from the cluster's ancestor, which kept running.",
                            RAFT.edit("archive/PointSearch", "history.hasItsBeginning() && ", ""))
                    .ruleTestsAlone(REAL_STARTS),
            Mutant.of(
                            "archive-misses-the-last-entries",
                            "A member that closes does not upload its last entries.",
                            RAFT.edit("runtime/local/MemberCloser", "archive.finish();", ""))
                    .ruleTestsAlone(REAL_STARTS));
}

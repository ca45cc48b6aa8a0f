package dev.pando.mutants;

import static dev.pando.mutants.SourceModule.JDBC;
import static dev.pando.mutants.SourceModule.RAFT;
import static dev.pando.mutants.SourceModule.SQLITE;

import java.util.List;

/** Mutants of a member's recovery from a full disk, from an edit of its live files, and from the JVM's shutdown. */
final class StoreRecoveryMutants {
    private StoreRecoveryMutants() {}

    static final List<Mutant> ALL = List.of(
            Mutant.of(
                    "full-store-resumes-without-state",
                    "A store that has lost its batch continues as if it had not.",
                    RAFT.edit("runtime/statemachine/remedy/FullDiskRepair", "machines.discard(halt.machine());", "")),
            Mutant.of(
                    "full-store-passes-over-its-command",
                    "The command that did not fit is never applied.",
                    RAFT.edit("runtime/statemachine/remedy/FullDiskRepair", "halt.index());", "halt.index() + 1);")),
            Mutant.of(
                    "full-store-never-backs-off",
                    "A store that does not fit is rebuilt four times a second.",
                    RAFT.edit("runtime/statemachine/remedy/FullDiskRepair", "2 * delayNanos", "delayNanos")),
            Mutant.of(
                    "full-store-is-skipped-unforced",
                    "A command is skipped although the member may apply it at any moment.",
                    RAFT.edit(
                            "runtime/statemachine/remedy/SkipTargets",
                            "!isForced && halt != null",
                            "false && halt != null")),
            Mutant.of(
                    "full-store-keeps-a-partial-copy",
                    "A checkpoint that does not fit keeps the rest of the disk space.",
                    RAFT.edit(
                            "runtime/statemachine/lifecycle/MachineLifecycle",
                            "LocalFiles.delete(context.directory())",
                            "context.directory()")),
            Mutant.of(
                    "edit-condemns-the-checkpoint",
                    "Repeated edits count as a corrupt checkpoint.",
                    RAFT.edit("internal/service/OutsideEditException", "corruption != null &&", "false &&")),
            Mutant.of(
                    "edit-is-kept-over-a-stop",
                    "A file that was edited just before a stop is used again.",
                    SQLITE.edit("internal/connection/EditGuard", "compare(Scope.ALL); // the member", "// the member")),
            Mutant.of(
                    "edit-is-served",
                    "A query or a checkpoint sees an edit.",
                    SQLITE.edit("internal/connection/Link", "links.requireUnedited();", "")),
            Mutant.of(
                    "edit-is-never-noticed",
                    "Every commit counts as one of the store.",
                    SQLITE.edit("internal/connection/EditGuard", "return count == ownCount ||", "return true ||")),
            Mutant.of(
                    "edit-is-permitted",
                    "The live file stays writable.",
                    SQLITE.edit("internal/connection/EditGuard", "setWritable(false);", "")),
            Mutant.of(
                    "edit-of-bytes-is-missed",
                    "A write that bypasses SQLite goes unnoticed.",
                    SQLITE.edit("internal/connection/EditGuard", "stamp.isChanged()", "stamp.isReplaced()")),
            Mutant.of(
                    "edit-of-the-log-is-missed",
                    "An overwritten write-ahead log goes unnoticed.",
                    SQLITE.edit("internal/connection/EditGuard", " || index.hasForeignLog()", "")),
            Mutant.of(
                    "edit-shortens-the-log",
                    "A log that lacks its last commit goes unnoticed.",
                    SQLITE.edit("internal/connection/EditGuard", " || index.hasShortLog()", "")),
            Mutant.of(
                    "edit-replaces-the-log",
                    "A replaced write-ahead log goes unnoticed.",
                    SQLITE.edit("internal/connection/EditGuard", "logStamp.isReplaced() || ", "")),
            Mutant.of(
                    "edit-replaces-the-index",
                    "A replaced WAL index goes unnoticed.",
                    SQLITE.edit("internal/connection/EditGuard", "indexStamp.isReplaced() || ", "")),
            Mutant.of(
                    "edit-is-hidden-by-a-move",
                    "The store's own write to the file hides an earlier edit.",
                    SQLITE.edit("internal/connection/EditGuard", "compare(Scope.CONTENT);", "")),
            Mutant.of(
                    "edit-is-seen-in-own-move",
                    "The store's own write to the file counts as an edit.",
                    SQLITE.edit("internal/connection/EditGuard", "examine(this::renewStamp);", "")),
            Mutant.of(
                    "edit-enters-a-batch",
                    "A batch's results follow from overwritten bytes.",
                    SQLITE.edit("internal/onstore/SqliteStore", "database.writer.link.links.requireOwnContent();", "")),
            Mutant.of(
                    "edit-enters-a-draft",
                    "A JDBC transaction is submitted with overwritten bytes.",
                    SQLITE.edit(
                            "internal/transactional/Recording",
                            "engine.link.links.requireOwnContent();\nsuspend();",
                            "suspend();")),
            Mutant.of(
                    "edit-enters-an-effect",
                    "The leader proposes changes that follow from overwritten bytes.",
                    SQLITE.edit("internal/transactional/RecordedDatabase", "link.links.requireOwnContent();", "")),
            Mutant.of(
                    "full-leader-accepts-writes",
                    "A leader halts on a write that it could have rejected.",
                    SQLITE.edit("internal/transactional/RecordedDatabase", "return spareBytes > 0;", "return true;")),
            Mutant.of(
                    "driver-checkpoint-loses-records",
                    "A checkpoint lacks the unsaved records.",
                    JDBC.edit("internal/store/DriverStore", "empty, records.unsavedChanges()", "empty")),
            Mutant.of(
                    "driver-exit-forgets-own-options",
                    "A shutdown hook cannot restart a member that the application has started.",
                    JDBC.edit("internal/member/EmbeddedMember", "stoppedAtExit = last;", "")));
}

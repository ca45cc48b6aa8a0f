package dev.pando.mutants;

import static dev.pando.mutants.SourceModule.RAFT;
import static dev.pando.mutants.SourceModule.STORAGE;

import java.util.List;

/** Mutants that let an fsync count for a write that it does not cover, or that overlook such a write. */
final class FsyncRaceMutants {
    private FsyncRaceMutants() {}

    static final List<Mutant> ALL = List.of(
            Mutant.of(
                    "journal-dirty-flag-is-cleared-after-the-fsync",
                    "A write during a checkpoint's fsync is never synced.",
                    STORAGE.edit(
                            "journal/LiveFile",
                            "isDirty = false;\ntry {\nfile.sync();",
                            "try {\nfile.sync();\nisDirty = false;")),
            Mutant.of(
                    "fsync-race-dirty-flag-is-set-before-the-write",
                    "A write that a checkpoint's fsync overtakes is never synced.",
                    STORAGE.edit(
                            "journal/LiveFile",
                            "file.write(source.duplicate(), position);\nisDirty = true;",
                            "isDirty = true;\nfile.write(source.duplicate(), position);")),
            Mutant.of(
                    "fsync-race-checkpoint-closes-a-rewritten-file",
                    "A checkpoint forgets a file that was written again after its fsync.",
                    STORAGE.edit(
                            "journal/Checkpointer", "replica.closeBefore(end)", "replica.closeBefore(Long.MAX_VALUE)")),
            Mutant.of(
                    "fsync-race-record-joins-the-batch-in-flight",
                    "A record joins a batch that is already being synced, and is never written.",
                    STORAGE.edit("journal/BatchQueue", "open != null && open.sequence == oldest.sequence", "false"),
                    STORAGE.edit(
                            "journal/BatchQueue",
                            "return batches.removeFirst().waiters;",
                            "if (open == batches.getFirst()) open = null;\nreturn batches.removeFirst().waiters;")),
            Mutant.of(
                    "fsync-race-commit-covers-later-batches",
                    "A commit makes the batches that were opened during its fsync count as durable.",
                    STORAGE.edit(
                            "journal/JournalWriter",
                            "durableSequence = batch.sequence;",
                            "durableSequence = queue.lastSequence();")),
            Mutant.of(
                    "fsync-race-next-batch-is-not-committed",
                    "A record that arrives during a commit waits until another record arrives.",
                    STORAGE.edit("journal/JournalWriter", "scheduleCommit();\nreturn waiters;", "return waiters;")),
            Mutant.of(
                    "fsync-race-message-overtakes-the-write",
                    "A response that needs no write of its own is sent while the vote that it repeats is being synced.",
                    RAFT.edit(
                            "runtime/log/AsyncLogWriter",
                            "Work work = Work.of(persist, messages);",
                            "if (persist == null && waiting.isEmpty()) {\nmessages.forEach(send);\nreturn;\n}\nWork work = Work.of(persist, messages);")),
            Mutant.of(
                    "fsync-race-queued-term-is-reported-durable",
                    "A finished write reports a term that was submitted during its fsync.",
                    RAFT.edit(
                            "runtime/log/AsyncLogWriter",
                            "long lastIndex = 0;",
                            "waiting.forEach(work -> hardState = Work.later(hardState, work.hardState()));\nlong lastIndex = 0;")));
}

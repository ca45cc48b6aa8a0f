package dev.pando.mutants;

import static dev.pando.mutants.SourceModule.SQLITE;

import java.util.List;

/** Faults in the dates of SQL statements, in the checksums of renamed tables, and in buffered results. */
final class SqlFidelityMutants {
    private SqlFidelityMutants() {}

    static final List<Mutant> ALL = List.of(
            Mutant.of(
                    "transaction-sql-date-is-not-recorded",
                    "A replay gives a write the date of its commit.",
                    SQLITE.edit("internal/transactional/Recorder", "inputs.recordDate(dateMs);", "")),
            Mutant.of(
                    "transaction-sql-date-precedes-its-level",
                    "A member of release 0.7 receives a write with a date of its own.",
                    SQLITE.edit(
                            "internal/transactional/Recorder",
                            "changes.isDated() ? attempt.statementDateMs() : attempt.dateMs()",
                            "attempt.statementDateMs()")),
            Mutant.of(
                    "transaction-sql-leader-ignores-the-format",
                    "The leader accepts changes that its followers cannot read.",
                    SQLITE.edit(
                            "internal/transactional/RecordedDatabase",
                            "writes.isDated() && attempt.protocolLevel() < FeatureLevel.DATED_WRITES",
                            "false")),
            Mutant.of(
                    "transaction-sql-trigger-is-matched-by-name",
                    "A renamed table keeps reporting its rows under a name that another table has taken.",
                    SQLITE.edit(
                            "internal/transactional/engine/KeyTriggers",
                            "missing.remove(existing)",
                            "missing.removeIf(wanted -> wanted.name.equals(existing.name))")),
            Mutant.of(
                    "transaction-sql-ambiguous-checksum-is-sent",
                    "A member of release 0.7 halts after a table's name is reused.",
                    SQLITE.edit("internal/transactional/Recorder", "omitsChecksum ? null : ", "")),
            Mutant.of(
                    "transaction-sql-ambiguous-checksum-is-disputed",
                    "A log of release 0.7 with a reused name cannot be replayed.",
                    SQLITE.edit(
                            "internal/transactional/engine/Replayer",
                            "!mayStemFromReusedName(leader, expected)",
                            "true")),
            Mutant.of(
                    "transaction-sql-reuse-excuses-level-7",
                    "A member accepts other rows than the leader saw, because a table was once renamed.",
                    SQLITE.edit("internal/transactional/engine/Replayer", "isDated || ", "")),
            Mutant.of(
                    "transaction-sql-buffer-replaces-bytes",
                    "A buffered result changes a text that is not valid UTF-8.",
                    SQLITE.edit("internal/jdbc/Rows", "Arrays.equals(bytes, text.getBytes(UTF_8))", "true")));
}

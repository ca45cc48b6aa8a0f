package dev.pando.mutants;

import static dev.pando.mutants.SourceModule.JDBC;

import java.util.List;

/** Faults in the rules that keep the JDBC driver's transactions serializable. */
final class DriverMutants {
    private DriverMutants() {}

    static final List<Mutant> ALL = List.of(
            Mutant.of(
                    "driver-commit-ignores-its-base",
                    "The leader does not ask for a new draft of a commit that was drafted on an earlier state.",
                    JDBC.edit("internal/store/Decisions", "commit.base() != head", "false")),
            Mutant.of(
                    "driver-commit-is-not-verified",
                    "The leader accepts changes that no member can apply.",
                    JDBC.edit(
                            "internal/store/Decisions",
                            "writer.reserve().verify(attempt, commit.changes(), commit.dateMs());",
                            "")),
            Mutant.of(
                    "driver-handlers-ignore-the-lock",
                    "A declared command changes what an open transaction has read.",
                    JDBC.edit(
                            "internal/store/DriverStore",
                            "return decisions().admit(session, timeMs);",
                            "return new Admission(0, new byte[0]);")),
            Mutant.of(
                    "driver-handlers-changes-are-no-commit",
                    "A draft does not notice a declared command.",
                    JDBC.edit(
                            "internal/store/DriverStore",
                            "applyCommit(encoded, leaderDateMs);",
                            "applyCommit(encoded, leaderDateMs); head--;")),
            Mutant.of(
                    "driver-releases-a-kept-lock",
                    "Two instances run the same migration.",
                    JDBC.edit("internal/connection/DriverBackend", "Boolean.parseBoolean(value)", "false")),
            Mutant.of(
                    "driver-draft-ignores-other-results",
                    "A transaction commits although its statements now have other results.",
                    JDBC.edit("internal/connection/Draft", " && again.digest().equals(seen.get(i).digest)", "")),
            Mutant.of(
                    "driver-draft-ignores-earlier-reads",
                    "What a transaction has read before its first write does not count.",
                    JDBC.edit("internal/connection/SnapshotReads", "snapshot.head == head", "true")),
            Mutant.of(
                    "driver-draft-ignores-later-commits",
                    "A dropped draft repeats only its writes on a later state.",
                    JDBC.edit("internal/connection/Draft", " && current.head() == base", "")),
            Mutant.of(
                    "driver-draft-draws-new-random-numbers",
                    "A stalled transaction with random values always fails.",
                    JDBC.edit("internal/connection/DraftAttempt", "position = 0;", "")),
            Mutant.of(
                    "driver-read-needs-no-barrier",
                    "A read misses an acknowledged commit.",
                    JDBC.edit("internal/connection/Transaction", "if (!isLocking) {", "if (false) {")));
}

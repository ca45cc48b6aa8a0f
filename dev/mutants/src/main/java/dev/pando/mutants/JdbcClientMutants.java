package dev.pando.mutants;

import static dev.pando.mutants.SourceModule.JDBC;

import java.util.List;

/** Faults in the JDBC driver's clients, and in the sessions that serve them. */
final class JdbcClientMutants {
    private JdbcClientMutants() {}

    static final List<Mutant> ALL = List.of(
            Mutant.of(
                    "client-reader-may-write",
                    "A caller with the role read changes the database.",
                    JDBC.edit(
                            "internal/server/ServedConnection", "access.requireWrite(parsed.text(), shellUser);", "")),
            Mutant.of(
                    "client-reader-keeps-the-lock",
                    "A caller with the role read blocks all writers.",
                    JDBC.edit("internal/server/ServedConnection", "isOn && access.mayWrite()", "isOn")),
            Mutant.of(
                    "client-keeps-a-withdrawn-role",
                    "A caller continues after it has lost its role.",
                    JDBC.edit("internal/server/ClientSessions", "access.register(sessions);", "")),
            Mutant.of(
                    "client-death-keeps-the-lock",
                    "A killed client blocks all writers for a lease.",
                    JDBC.edit(
                            "internal/server/ServedConnection",
                            "try {\n                transaction.discard();\n            } finally",
                            "try {\n            } finally")),
            Mutant.of(
                    "client-thread-is-unknown",
                    "A thread waits for its own uncommitted writes.",
                    JDBC.edit("internal/server/ServedSession", "open.backend.limits.callFrom(caller);", "")),
            Mutant.of(
                    "client-work-does-not-keep-the-lock",
                    "A transaction loses the lock while it makes calls.",
                    JDBC.edit("internal/client/RemoteBackend", "session.touch();", "")),
            Mutant.of(
                    "client-calls-an-unknown-commit-failed",
                    "A caller repeats a commit that has taken effect.",
                    JDBC.edit("internal/client/ClientSession", "taken = risk;", "")),
            Mutant.of(
                    "client-reads-behind-its-own-commit",
                    "A local read on another member misses the client's commit.",
                    JDBC.edit("internal/client/ClientSession", "links.noteSeen(in.getLong());", "in.getLong();")),
            Mutant.of(
                    "client-fails-over-to-another-cluster",
                    "A wrong address leads to another database.",
                    JDBC.edit("internal/client/MemberLinks", "cluster = link.cluster();", "")),
            Mutant.of(
                    "client-exhausts-the-members-heap",
                    "One query stops the application that runs the member.",
                    JDBC.edit(
                            "internal/server/ServedSession",
                            "backend.limits.limitValues(memory.maxValueBytes());",
                            "")));
}

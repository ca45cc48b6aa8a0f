package dev.pando.mutants;

import static dev.pando.mutants.SourceModule.RAFT;

import java.util.List;

/** Mutants of a member's checks of client requests. */
final class MemberAccessMutants {
    private MemberAccessMutants() {}

    static final List<Mutant> ALL = List.of(
            Mutant.of(
                    "access-stated-name-is-authorized",
                    "A member authorizes the name that a client states, not the state machine that the id selects.",
                    RAFT.edit(
                            "runtime/authorization/RequestRoles",
                            "return name;",
                            "return target == null ? name : target.name();")),
            Mutant.of(
                    "access-batch-needs-its-last-role",
                    "Only the last command of a batch is authorized.",
                    RAFT.edit(
                            "runtime/authorization/RequestRoles",
                            "highest = role.includes(highest) ? role : highest;",
                            "highest = role;")),
            Mutant.of(
                    "access-denied-tail-continues",
                    "A tail continues after its caller has been sent the denial.",
                    RAFT.edit("runtime/authorization/OpenClientRequests", "end(connection, request);", "")),
            Mutant.of(
                    "access-status-quotes-other-teams",
                    "A status shows halt messages to a caller that may not read their state machine.",
                    RAFT.edit("runtime/authorization/StatusRedaction", "mayRead.test(Authorizer.ALL)", "true")));
}

package dev.pando.mutants;

import static dev.pando.mutants.SourceModule.CORE;

import java.util.List;

/** Mutants of terms, votes and elections. */
final class ElectionMutants {
    private ElectionMutants() {}

    static final List<Mutant> ALL = List.of(
            Mutant.of(
                    "s12-vote-leaves-before-it-is-durable",
                    "Messages are sent before the term and vote are durable.",
                    CORE.edit(
                            "Outbox",
                            "(ballot.isDurable() ? messages : messagesAfterPersist).add(message);",
                            "messages.add(message);")),
            Mutant.of(
                    "s12-earlier-write-makes-the-vote-durable",
                    "Completing any write of the term and vote marks the latest vote as durable.",
                    CORE.edit("TermAndVote", "durable = state;", "durable = current;")),
            Mutant.of(
                    "s12-pre-vote-clears-the-vote",
                    "A pre-candidate forgets its vote in the current term.",
                    CORE.edit("Elections", "CandidateState candidate = roles.becomePreCandidate();", """
                            CandidateState candidate = roles.becomePreCandidate();
                            state.ballot.forgetVote();
                            """),
                    CORE.edit("TermAndVote", "boolean hasChanged() {", """
                            void forgetVote() {
                                current = new HardState(current.term(), null);
                            }

                            boolean hasChanged() {
                            """)),
            Mutant.of(
                    "s12-second-vote-in-a-term",
                    "A member grants a second vote in one term.",
                    CORE.edit(
                            "Elections",
                            "boolean canVote = votedFor == null || votedFor.equals(request.from());",
                            "boolean canVote = true;"),
                    CORE.edit("Elections", """
                            if (isGranted) {
                                state.ballot.voteFor(request.from());
                            """, """
                            if (isGranted) {
                                if (votedFor == null) {
                                    state.ballot.voteFor(request.from());
                                }
                            """)),
            Mutant.of(
                    "s5-votes-for-a-log-that-is-behind",
                    "Voters ignore the candidate's log, so a wiped member can be elected.",
                    CORE.edit(
                            "Elections",
                            "return state.log.isUpToDate(request.lastIndex(), request.lastTerm()) && !state.log.wasRemoved(request.from());",
                            "return !state.log.wasRemoved(request.from());")),
            Mutant.of(
                    "s5-longer-log-beats-later-term",
                    "A log is up to date if it is as long as the voter's, whatever its last term.",
                    CORE.edit(
                            "RaftLog",
                            "return otherLastTerm > lastTerm() || (otherLastTerm == lastTerm() && otherLastIndex >= lastIndex());",
                            "return otherLastIndex >= lastIndex();")),
            Mutant.of(
                            "s4-campaigns-under-the-committed-configuration",
                            "Elections use the last committed configuration instead of the latest one.",
                            CORE.edit(
                                    "Elections",
                                    "? state.configuration()",
                                    "? state.log.committedConfiguration().configuration()"),
                            CORE.edit("Elections", """
                                    for (Server server : state.configuration().servers()) {
                                        MemberId voter = server.id();
                                        if (!voter.equals(state.self) && state.configuration().isVoter(voter)) {
                                    """, """
                                    for (Server server : state.log.committedConfiguration().configuration().servers()) {
                                        MemberId voter = server.id();
                                        if (!voter.equals(state.self)
                                                && state.log.committedConfiguration().configuration().isVoter(voter)) {
                                    """),
                            CORE.edit("MemberState", """
                                    Configuration configuration = configuration();
                                    return configuration.voters().size() == 1 && isVoter()
                                    """, """
                                    Configuration configuration = log.committedConfiguration().configuration();
                                    return configuration.voters().size() == 1 && configuration.isVoter(self)
                                    """))
                    .alsoOf("S5"),
            Mutant.of(
                    "s8-learner-refuses-to-vote",
                    "A member denies its vote if its own, possibly outdated, configuration has it as a non-voter.",
                    CORE.edit(
                            "Elections",
                            "boolean isGranted = request.term() > state.term() && mayLead(request);",
                            "boolean isGranted = request.term() > state.term() && mayLead(request) && state.isVoter();"),
                    CORE.edit(
                            "Elections",
                            "boolean isGranted = request.term() == state.term() && canVote && mayLead(request);",
                            """
                            boolean isGranted =
                                    request.term() == state.term() && canVote && mayLead(request) && state.isVoter();
                            """)),
            Mutant.of(
                    "s11-term-changes-under-a-leader",
                    "A leader adopts a later term without stepping down.",
                    CORE.edit(
                            "RaftCore",
                            "roles.adoptTerm(response.term()); // §3.3: this leadership is over",
                            "state.ballot.adopt(response.term());"),
                    CORE.edit("Appending", """
                            if (leader.term != state.term()) {
                                throw new InvariantViolation(
                                        "The term changed to " + state.term() + " while leading term " + leader.term + ".");
                            }
                            """, "")),
            Mutant.of(
                    "s11-entries-carry-a-later-term",
                    "A leader adopts a later term and appends entries in it.",
                    CORE.edit(
                            "RaftCore",
                            "roles.adoptTerm(response.term()); // §3.3: this leadership is over",
                            "state.ballot.adopt(response.term());"),
                    CORE.edit("Appending", """
                            if (leader.term != state.term()) {
                                throw new InvariantViolation(
                                        "The term changed to " + state.term() + " while leading term " + leader.term + ".");
                            }
                            """, ""),
                    CORE.edit(
                            "Appending",
                            "LogEntry.encodeAll(state.group, log.lastIndex() + 1, leader.term, timeMs(leader), proposal)",
                            "LogEntry.encodeAll(state.group, log.lastIndex() + 1, state.term(), timeMs(leader), proposal)"),
                    CORE.edit("Replication", "leader.term,\n previous,", "state.term(),\n previous,"),
                    CORE.edit(
                            "RaftCore",
                            "progress == null || response.term() < leader.term",
                            "progress == null || response.term() < state.term()")),
            Mutant.of(
                    "s17-an-election-needs-one-vote-less",
                    "Half of the voters elect a leader, and keep one.",
                    CORE.edit(
                            "configuration/Quorum",
                            "return count > voters.size() / 2;",
                            "return count >= (voters.size() + 1) / 2;")),
            Mutant.of(
                    "l3-no-leader-stickiness",
                    "A follower with a live leader still grants votes, so elections never end.",
                    CORE.edit("Elections", "if (isSticky && !request.transfer()) {", "if (isSticky && false) {")),
            Mutant.of(
                    "l3-leader-needs-no-answers",
                    "A leader without a responding quorum does not step down, which prevents an election.",
                    CORE.edit("RaftCore", "if (!replication.isQuorumActive(leader)) {", "if (false) {")),
            Mutant.of(
                    "l4-later-term-ignores-the-leader",
                    "A member in a later term does not reject the leader's requests, and never rejoins.",
                    CORE.edit("Following", "reject(request, 0); // tells the sender that its term is stale", "")),
            Mutant.of(
                    "l4-refused-pre-vote-tells-no-term",
                    "A pre-candidate ignores the later term in a rejection, and retries forever.",
                    CORE.edit(
                            "Elections",
                            "if (!isPreGrant && response.term() > state.term()) {",
                            "if (!response.pre() && response.term() > state.term()) {")),
            Mutant.of(
                    "l4-pre-vote-takes-the-term-over",
                    "A pre-vote moves the voter's term, so that a member that can't win disturbs all.",
                    CORE.edit(
                            "Elections",
                            "boolean isGranted = request.term() > state.term() && mayLead(request);",
                            """
                            boolean isLater = request.term() > state.term();
                            if (isLater) {
                                roles.adoptTerm(request.term());
                            }
                            boolean isGranted = isLater && mayLead(request);
                            """)),
            Mutant.of(
                    "l5-slow-disk-campaigns-for-ever",
                    "A candidate keeps starting new elections while its vote is not yet durable.",
                    CORE.edit(
                            "Elections",
                            "if (state.role instanceof CandidateState && !state.ballot.isDurable()) {",
                            "if (false) {")));
}

package dev.pando.mutants;

import static dev.pando.mutants.SourceModule.CORE;
import static dev.pando.mutants.SourceModule.RAFT;

import java.util.List;

/** Mutants that take one half of a joint configuration for a quorum. */
final class JointQuorumMutants {
    /** Source text for the outgoing half of the current configuration, or for all of it if it is not joint. */
    private static final String OLD_HALF = """
            (state.configuration().isJoint()
                    ? dev.pando.core.configuration.Configuration.of(
                            state.configuration().outgoing().toArray(new dev.pando.core.membership.Server[0]))
                    : state.configuration())
            """;

    private JointQuorumMutants() {}

    static final List<Mutant> ALL = List.of(
            Mutant.of(
                    "joint-read-confirmed-by-new-half",
                    "The new voters alone confirm a linearizable read.",
                    CORE.edit(
                            "Reads",
                            "Quorum.agreed(state.configuration(),",
                            "Quorum.agreed(state.configuration().settled(),")),
            Mutant.of(
                    "joint-read-confirmed-by-old-half",
                    "The old voters alone confirm a linearizable read.",
                    CORE.edit("Reads", "Quorum.agreed(state.configuration(),", "Quorum.agreed(" + OLD_HALF + ",")),
            Mutant.of(
                    "joint-check-quorum-passed-by-new-half",
                    "A leader that only the new voters respond to does not step down.",
                    CORE.edit(
                            "Replication",
                            "Quorum.isQuorum(state.configuration(),",
                            "Quorum.isQuorum(state.configuration().settled(),")),
            Mutant.of(
                    "joint-pre-vote-won-by-new-half",
                    "The new voters alone decide a pre-vote.",
                    CORE.edit(
                            "Elections",
                            "if (Quorum.isQuorum(configuration,",
                            "if (Quorum.isQuorum(candidate.isPreVote ? configuration.settled() : configuration,")),
            Mutant.of(
                    "joint-vote-won-by-old-half",
                    "The old voters alone elect a leader, although the pre-vote needs both halves.",
                    CORE.edit(
                            "Elections",
                            "if (Quorum.isQuorum(configuration,",
                            "if (Quorum.isQuorum(!candidate.isPreVote && configuration.isJoint() ? " + OLD_HALF
                                    + " : configuration,")),
            Mutant.of(
                    "joint-single-new-voter-campaigns-at-once",
                    "The only voter of the new half campaigns without an election timeout.",
                    CORE.edit("MemberState", " && !configuration.isJoint();", ";")),
            Mutant.of(
                    "joint-term-poll-counts-new-half",
                    "Lost-vote recovery takes a new half of two voters for a two-voter cluster.",
                    RAFT.edit(
                            "runtime/repair/SafeTermFinder",
                            "at.configuration().isVoter(server.id())",
                            "at.configuration().settled().isVoter(server.id())")));
}

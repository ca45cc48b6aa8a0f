package dev.pando.mutants;

import static dev.pando.mutants.SourceModule.RAFT;

import java.util.List;

/** Mutants that mishandle a reordered, repeated or late command to a fleet's metadata. */
final class MetadataMutants {
    private MetadataMutants() {}

    static final List<Mutant> ALL = List.of(
            Mutant.of(
                    "metadata-accepts-an-older-roster",
                    "A late report replaces the members of a group with earlier ones.",
                    RAFT.edit(
                            "host/fleet/metadata/GroupChanges",
                            "seen.rosterIndex() <= recorded",
                            "seen.rosterIndex() == recorded")),
            Mutant.of(
                    "metadata-merge-forgets-imported-clusters",
                    "After a merge, a late report brings back an imported group that was deleted.",
                    RAFT.edit("host/fleet/metadata/MetadataMachine", "state.imported().addAll(other.imported());", "")),
            Mutant.of(
                    "metadata-absorbs-a-fleet-twice",
                    "A repeated merge restarts operations that have ended.",
                    RAFT.edit(
                            "host/fleet/metadata/MetadataMachine",
                            "own.predecessors().contains(dissolved.id())",
                            "false")),
            Mutant.of(
                    "metadata-late-drain-takes-effect",
                    "A drain that was cancelled still marks its hosts as drained.",
                    RAFT.edit(
                            "host/fleet/metadata/MetadataMachine",
                            "state.running()",
                            "state.operations().values().stream()")),
            Mutant.of(
                    "metadata-late-cancellation-changes-an-operation",
                    "An operation that has ended accepts further progress, or a cancellation.",
                    RAFT.edit(
                            "host/fleet/metadata/OperationChanges",
                            "if (!state.isRunning(token)) {\nreturn;",
                            "if (!state.operations().containsKey(token)) {\nreturn;")),
            Mutant.of(
                    "metadata-ended-operation-keeps-its-clusters",
                    "A late activation creates a group for an operation that was cancelled.",
                    RAFT.edit(
                            "host/fleet/metadata/OperationChanges",
                            "groups.abandon(binding -> binding.token() == token);",
                            "")));
}

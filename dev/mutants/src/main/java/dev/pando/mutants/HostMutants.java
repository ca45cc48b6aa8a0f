package dev.pando.mutants;

import static dev.pando.mutants.SourceModule.RAFT;

import java.util.List;

/** Mutants of a host's channels, of the lifecycle of its replicas, and of their placement. */
final class HostMutants {
    private HostMutants() {}

    static final List<Mutant> ALL = List.of(
            Mutant.of(
                    "host-reuses-channel-numbers",
                    "Late packets of a closed channel reach its successor.",
                    RAFT.edit(
                            "host/mux/Link",
                            "if (add(channel, nextNumber)) {",
                            "nextNumber = 2 - nextNumber % 2;\nwhile (channels.get(nextNumber) != null) nextNumber += 2;\nif (add(channel, nextNumber)) {"),
                    RAFT.edit("host/mux/LinkReader", "nextPeerNumber = number + 2;", "")),
            Mutant.of(
                    "host-mixes-clusters",
                    "A channel for an unknown group reaches a replica of another group.",
                    RAFT.edit(
                            "host/mux/GroupAcceptors",
                            "return byName.get(group);",
                            "return byName.getOrDefault(group, new java.util.TreeMap<>(byName).lastEntry().getValue());")),
            Mutant.of(
                    "host-floods-a-returning-host",
                    "All leaders of a host send their catch-up entries at once.",
                    RAFT.edit("runtime/log/CatchUpLimiter", "if (host == null) {", "if (true) {")),
            Mutant.of(
                    "host-recreates-a-lost-replica",
                    "A replica whose files are missing starts as a new cluster.",
                    RAFT.edit(
                            "host/runtime/Replica",
                            "Identity identity = files.checkedIdentity();",
                            "if (host.directory.identityOf(files.current()).isEmpty()) {\nrunner.launch(table.optionsOf(group), Intent.START, List.of(), result, waitsForOthers);\nreturn;\n}\nIdentity identity = files.checkedIdentity();")),
            Mutant.of(
                    "host-discards-a-running-voter",
                    "A replica's files are deleted before its removal is committed.",
                    RAFT.edit("host/runtime/ReplicaRemoval", "runner.checkNotRunning(\"discarded\");", "")),
            Mutant.of(
                    "host-ignores-a-tombstone",
                    "A host that has left a group starts a second cluster with its name.",
                    RAFT.edit("host/runtime/Replica", "files.is(State.REMOVED) && !evenIfLeft", "false")),
            Mutant.of(
                    "host-gets-two-voters-of-a-group",
                    "A rebalance moves a voter to a host that already has one of its group.",
                    RAFT.edit("host/fleet/placement/ReplicaPlanner", "!voters.contains(host) &&", "")));
}

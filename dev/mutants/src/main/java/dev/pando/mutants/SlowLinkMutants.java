package dev.pando.mutants;

import static dev.pando.mutants.SourceModule.CORE;
import static dev.pando.mutants.SourceModule.RAFT;

import java.util.List;

/** Mutants that cause elections, duplicate traffic or endless transfers on slow links. */
final class SlowLinkMutants {
    private SlowLinkMutants() {}

    static final List<Mutant> ALL = List.of(
            Mutant.of(
                    "transit-is-not-leader-contact",
                    "A follower times out while its leader's frame is arriving.",
                    CORE.edit(
                            "Following",
                            "follower && member.equals(follower.leader)) {",
                            "follower && follower.leader == null) {")),
            Mutant.of(
                    "transit-from-any-member-is-leader-contact",
                    "A follower postpones an election for another follower's data.",
                    CORE.edit(
                            "Following",
                            "follower && member.equals(follower.leader)) {",
                            "follower && follower.leader != null) {")),
            Mutant.of(
                    "transit-is-not-a-response",
                    "A leader steps down while its followers are receiving a frame.",
                    CORE.edit("Replication", "progress.silentTicks = 0;", "")),
            Mutant.of(
                    "queued-entries-are-sent-again",
                    "A leader resends entries that are still on the link.",
                    CORE.edit("Progress", "isDraining = transitTicks > 0;", "")),
            Mutant.of(
                    "heartbeats-wait-behind-large-frames",
                    "Reads wait until a large entry has crossed the link.",
                    RAFT.edit(
                            "runtime/peer/PeerConnections",
                            "buffer(reverse.connection(), new Packet.Raft(message));",
                            "")),
            Mutant.of(
                    "former-leaders-data-is-contact",
                    "A follower denies its vote to the former leader that serves it a snapshot.",
                    RAFT.edit("runtime/peer/TransitMonitor", "steppedDownTerm = node.term();", "")),
            Mutant.of(
                    "queued-appends-are-forwarded-again",
                    "A follower forwards each retry of an append that is still on the link.",
                    RAFT.edit("runtime/append/AppendRouter", "inTransit.add(append);", "")),
            Mutant.of(
                    "slow-repair-times-out",
                    "A repair gives up while its data is arriving.",
                    RAFT.edit(
                            "runtime/repair/RepairConnection",
                            "connection.transferProgress() == progress",
                            "progress >= 0")),
            Mutant.of(
                    "log-behind-a-snapshot-is-compacted",
                    "A leader compacts the log that a member needs after its snapshot.",
                    RAFT.edit(
                            "runtime/snapshot/CatchUpRetention",
                            "catchingUp.putIfAbsent(follower.member(), snapshotIndex);",
                            "")),
            Mutant.of(
                    "catch-up-log-is-unbounded",
                    "A leader keeps any amount of log for a member that is catching up.",
                    RAFT.edit("runtime/snapshot/CatchUpRetention", " && !isOverLimit()", "")));
}

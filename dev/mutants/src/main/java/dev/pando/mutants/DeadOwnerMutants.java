package dev.pando.mutants;

import static dev.pando.mutants.SourceModule.JDBC;
import static dev.pando.mutants.SourceModule.RAFT;

import java.util.List;

/** Faults in the rules that take the JDBC driver's write lock from dead members, and leave it to live ones. */
final class DeadOwnerMutants {
    private DeadOwnerMutants() {}

    static final List<Mutant> ALL = List.of(
            Mutant.of(
                    "lock-leaves-an-unresponsive-holder",
                    "A pause costs a live holder its lock before the lease ends.",
                    JDBC.edit("internal/store/DeadOwners", "== Presence.GONE", "!= Presence.RESPONSIVE")),
            Mutant.of(
                    "lock-goes-to-an-unresponsive-waiter",
                    "Each waiter whose host has vanished costs a lease.",
                    JDBC.edit("internal/store/DeadOwners", "isNewGrant(before, next, sender) &&", "false &&")),
            Mutant.of(
                    "lock-takes-its-sender-for-an-earlier-run",
                    "A holder loses the lock by renewing it.",
                    JDBC.edit("internal/store/DeadOwners", "owner -> !owner.equals(sender)", "owner -> true")),
            Mutant.of(
                    "one-rejection-shows-a-member-down",
                    "A holder loses the lock although it reconnects at once.",
                    RAFT.edit("runtime/peer/DownDetector", "MIN_REJECTIONS = 2", "MIN_REJECTIONS = 1")),
            Mutant.of(
                    "timeouts-show-a-member-down",
                    "A paused holder loses the lock before its lease ends.",
                    RAFT.edit("runtime/peer/DownDetector", "durationNanos < MAX_REJECTION_NANOS", "true")),
            Mutant.of(
                    "rejections-of-an-earlier-term-show-a-member-down",
                    "A new leader takes the lock from a holder that it could not reach before.",
                    RAFT.edit("runtime/peer/DownDetector", " && rejectedTerm == term", "")));
}

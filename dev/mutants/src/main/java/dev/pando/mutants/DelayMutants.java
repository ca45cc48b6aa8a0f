package dev.pando.mutants;

import static dev.pando.mutants.SourceModule.CLI;
import static dev.pando.mutants.SourceModule.HTTP;
import static dev.pando.mutants.SourceModule.RAFT;
import static dev.pando.mutants.SourceModule.RECIPES;

import java.util.List;

/** Mutants that remove or shorten a delay that a comment or the manual promises. */
final class DelayMutants {
    private DelayMutants() {}

    static final List<Mutant> ALL = List.of(
            Mutant.of(
                    "delay-outage-gives-hosts-no-new-time",
                    "A host that returns late from an outage is replaced at once.",
                    RAFT.edit("host/fleet/controller/HostMonitor", "now - outageNanos < afterNanos", "isOutage()")),
            Mutant.of(
                    "delay-host-is-replaced-early",
                    "A host is replaced after half of the configured time.",
                    RAFT.edit(
                            "host/fleet/controller/HostMonitor",
                            "now - down.getValue() >= afterNanos",
                            "now - down.getValue() >= afterNanos / 2")),
            Mutant.of(
                    "delay-downtime-outlasts-a-return",
                    "A host's downtime counts from an earlier failure.",
                    RAFT.edit("host/fleet/controller/HostMonitor", "downNanos.keySet().retainAll(suspects);", ""),
                    RAFT.edit("host/fleet/controller/HostMonitor", "downNanos.remove(address);", "")),
            Mutant.of(
                    "delay-replacement-is-retried-early",
                    "A replacement that cannot succeed is retried too often.",
                    RAFT.edit(
                            "host/fleet/controller/HostMonitor",
                            "REPLACE_RETRY_ELECTIONS = 60",
                            "REPLACE_RETRY_ELECTIONS = 30")),
            Mutant.of(
                    "delay-metadata-voter-is-demoted-early",
                    "A voter of the metadata group loses its vote during a restart.",
                    RAFT.edit("host/fleet/controller/MetadataVoters", "GRACE_ELECTIONS = 10", "GRACE_ELECTIONS = 5")),
            Mutant.of(
                    "delay-rebalance-passes-over-a-host-early",
                    "A rebalance goes on without a host that is only restarting.",
                    RAFT.edit(
                            "host/fleet/controller/OperationWaits",
                            "RESTART_ELECTIONS = 20",
                            "RESTART_ELECTIONS = 10")),
            Mutant.of(
                    "delay-drain-gives-up-its-target-early",
                    "A drain fails although its only target may still return.",
                    RAFT.edit(
                            "host/fleet/controller/OperationWaits",
                            "OUTAGE_ELECTIONS = 600",
                            "OUTAGE_ELECTIONS = 300")),
            Mutant.of(
                    "delay-removal-has-no-minimum",
                    "A short setting removes a member that has only missed a few heartbeats.",
                    RAFT.edit(
                            "runtime/context/NodeConfig",
                            "10L * options.electionTimeoutMs()",
                            "5L * options.electionTimeoutMs()")),
            Mutant.of(
                    "delay-learner-is-removed-early",
                    "A learner is removed after half of the time that it has to make progress.",
                    RAFT.edit(
                            "runtime/node/NodeComponents",
                            "LEARNERS_JOIN_TIMEOUTS = 10",
                            "LEARNERS_JOIN_TIMEOUTS = 5")),
            Mutant.of(
                    "delay-abandoned-join-stops-early",
                    "A learner stops while its promotion can still arrive, and leaves a dead voter.",
                    RAFT.edit("runtime/membership/JoinAbandonment", "ELECTION_TIMEOUTS = 2", "ELECTION_TIMEOUTS = 1")),
            Mutant.of(
                    "delay-leader-yields-early",
                    "A preferred member that fails as leader causes an election every few timeouts.",
                    RAFT.edit(
                            "runtime/leadership/LeaderPriorityMonitor",
                            "MIN_LEADER_ELECTION_TIMEOUTS = 5",
                            "MIN_LEADER_ELECTION_TIMEOUTS = 3")),
            Mutant.of(
                    "delay-peer-forgets-its-cluster-early",
                    "An empty peer bootstraps soon after a member of its old cluster dialled it.",
                    RAFT.edit(
                            "runtime/bootstrap/EmptyPeerAcceptor",
                            "CLAIM_ELECTION_TIMEOUTS = 10",
                            "CLAIM_ELECTION_TIMEOUTS = 5")),
            Mutant.of(
                    "delay-bootstrap-precedes-a-redial",
                    "Empty peers bootstrap before a member of their old cluster could dial them.",
                    RAFT.edit("runtime/peer/Redial", "ELECTION_TIMEOUTS = 2.5", "ELECTION_TIMEOUTS = 1")),
            Mutant.of(
                    "delay-read-lease-lasts-a-tick-longer",
                    "A read lease ignores that a follower's first tick may come at once.",
                    RAFT.edit("runtime/read/LeaderLease", "(electionTicks - 1)", "electionTicks")),
            Mutant.of(
                    "delay-catch-up-log-is-released-early",
                    "A short outage costs a member the log that was kept for it.",
                    RAFT.edit(
                            "runtime/snapshot/CatchUpRetention",
                            "UNRESPONSIVE_ELECTION_TIMEOUTS = 10",
                            "UNRESPONSIVE_ELECTION_TIMEOUTS = 4")),
            Mutant.of(
                    "delay-stalled-backup-loses-its-log-early",
                    "A backup loses its entries after half of the promised time.",
                    RAFT.edit("runtime/snapshot/BackupRetention", "STALL_MINUTES = 10", "STALL_MINUTES = 5")),
            Mutant.of(
                    "delay-divergence-is-reported-early",
                    "A mismatch is reported before other checksums can show which member is wrong.",
                    RAFT.edit("runtime/divergence/MachineComparison", "GRACE_ROUNDS = 2", "GRACE_ROUNDS = 0")),
            Mutant.of(
                    "delay-client-gives-up-its-cluster-early",
                    "A client reports its cluster as replaced after half of the promised time.",
                    RAFT.edit(
                            "client/connection/ReplacementTimer",
                            "nowNanos - sinceNanos >= timeoutNanos",
                            "nowNanos - sinceNanos >= timeoutNanos / 2")),
            Mutant.of(
                    "delay-client-gives-up-its-group-early",
                    "A client reports its group as deleted while a host restarts.",
                    RAFT.edit("client/connection/ClientTimeout", "GROUP_REPLACED(15, 5)", "GROUP_REPLACED(8, 5)")),
            Mutant.of(
                    "delay-session-expires-early",
                    "A client's session expires after half of its time to live.",
                    RAFT.edit("runtime/session/Session", "lastTimeMs + ttlMs;", "lastTimeMs + ttlMs / 2;")),
            Mutant.of(
                    "delay-client-retires-a-host-early",
                    "A client forgets a host after a brief outage.",
                    RAFT.edit("client/hosts/KnownHosts", "toNanos(15)", "toNanos(5)")),
            Mutant.of(
                    "delay-group-is-unknown-after-one-round",
                    "A client reports a group as unknown although it has only moved during the lookup.",
                    RAFT.edit("client/hosts/HostsLocator", "onChosen, onFirstRound)", "onChosen, onResult)")),
            Mutant.of(
                    "delay-map-history-expires-early",
                    "A watch loses its history before five minutes have passed.",
                    RECIPES.edit(
                            "RangeLogs",
                            "nowMs - periodStartMs >= EXPIRY_MS",
                            "nowMs - periodStartMs >= EXPIRY_MS / 2")),
            Mutant.of(
                    "delay-lock-has-a-smaller-margin",
                    "A holder relies on nine tenths of its lease, so a faster clock lets the next one overlap.",
                    RECIPES.edit("LeaseRenewer", "leaseNanos / 10 * 8", "leaseNanos / 10 * 9")),
            Mutant.of(
                    "delay-lock-counts-from-the-response",
                    "A holder counts its lease from a renewal's response.",
                    RECIPES.edit(
                            "LeaseRenewer",
                            "untilNanos = renewedUntilNanos;",
                            "untilNanos = timer.nanoTime() + usableNanos(leaseNanos);")),
            Mutant.of(
                    "delay-lock-is-released-before-its-loss-is-reported",
                    "The next holder can begin before the last one has stopped its work.",
                    RECIPES.edit(
                            "LockHandle",
                            "timer.after(0, () -> logAndRelease(isInDoubt));",
                            "logAndRelease(isInDoubt);")),
            Mutant.of(
                    "delay-leader-is-replaced-before-it-is-deposed",
                    "A candidate releases its lock before its listener has stopped leading.",
                    RECIPES.edit(
                            "Candidacy",
                            "CompletableFuture<?> unused = deposed.done().thenRun(claim::release);",
                            "claim.release();")),
            Mutant.of(
                    "delay-close-does-not-wait-for-the-listener",
                    "A closing leader releases its lock after half of the time that its listener has.",
                    RECIPES.edit("CandidacyShutdown", "LISTENER_TIMEOUT_SECONDS = 10", "LISTENER_TIMEOUT_SECONDS = 5")),
            Mutant.of(
                    "delay-queue-item-returns-early",
                    "An item that was given back with a delay can be taken after half of it.",
                    RECIPES.edit(
                            "QueueMachine",
                            "context.timeMs(), back.delayMs())",
                            "context.timeMs(), back.delayMs() / 2)")),
            Mutant.of(
                    "delay-wrong-token-is-rejected-at-once",
                    "A client that guesses tokens is not slowed down.",
                    HTTP.edit("server/Router", "INVALID_TOKEN_DELAY_MS = 1_000", "INVALID_TOKEN_DELAY_MS = 0")),
            Mutant.of(
                    "delay-lock-is-released-while-its-command-runs",
                    "The CLI releases a lost lock without waiting for the end of the command.",
                    CLI.edit("recipes/LockSupervisor", "ended.join();", "")),
            Mutant.of(
                    "delay-command-is-killed-at-once",
                    "A command that loses its lock gets no time between SIGTERM and SIGKILL.",
                    CLI.edit("recipes/LockSupervisor", "STOP_GRACE : lossGrace", "STOP_GRACE : Duration.ZERO")),
            Mutant.of(
                    "delay-descendants-are-killed-early",
                    "The descendants of a stopped command get only the time that a lost lock allows.",
                    CLI.edit("recipes/LockSupervisor", "(lock.isHeld() ? STOP_GRACE : lossGrace)", "lossGrace")));
}

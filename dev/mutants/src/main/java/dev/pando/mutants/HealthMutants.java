package dev.pando.mutants;

import static dev.pando.mutants.SourceModule.CORE;
import static dev.pando.mutants.SourceModule.RAFT;

import java.util.List;

/** Mutants of the handling of unhealthy members, skips and the log limit of a halt. */
final class HealthMutants {
    private HealthMutants() {}

    static final List<Mutant> ALL = List.of(
            Mutant.of(
                    "health-halted-learner-is-promoted",
                    "A learner is promoted by its log alone.",
                    CORE.edit("LeaderState", "health == null || health.promotable().contains(learner)", "true")),
            Mutant.of(
                    "health-successor-ignores-health",
                    "A transfer without a target may choose a halted voter.",
                    CORE.edit("LeaderState", "health == null || !health.unhealthy().contains(member)", "true")),
            Mutant.of(
                    "health-promotion-precedes-comparison",
                    "A member gets a vote before its results are compared.",
                    RAFT.edit("runtime/health/ClusterHealth", "isComparing && !own.isHalted()", "false")),
            Mutant.of(
                    "health-reconfiguration-is-unchecked",
                    "A halted read replica replaces a healthy voter.",
                    RAFT.edit("runtime/membership/ConfigChangeQueue", "if (unhealthy == null) {", "if (true) {")),
            Mutant.of(
                    "health-halted-leader-stays",
                    "A halted leader keeps its leadership.",
                    RAFT.edit(
                            "runtime/leadership/LeaderPriorityMonitor", "++unhealthyTicks < UNHEALTHY_TICKS", "true")),
            Mutant.of(
                    "health-leadership-bounces",
                    "Leadership moves to a voter that has not reached the failing entry.",
                    RAFT.edit(
                            "runtime/health/HealthReport",
                            "problem == null && checkedIndex >= index",
                            "problem == null")),
            Mutant.of(
                    "health-diverged-member-keeps-serving",
                    "A member that the majority contradicts does not halt.",
                    RAFT.edit("runtime/divergence/DivergenceDetector", "if (wrong != null) {", "if (false) {")),
            Mutant.of(
                    "health-diverged-snapshot-is-served",
                    "A wrong state spreads through snapshots and backups.",
                    RAFT.edit("runtime/node/PacketRouter", "components.machines.isSnapshotWrong()", "false")),
            Mutant.of(
                    "health-skip-is-not-undone",
                    "A corrected member keeps the effect of a skipped command.",
                    RAFT.edit("runtime/statemachine/remedy/SkipApplier", "machines.discard(id);", "")),
            Mutant.of(
                    "health-replay-takes-snapshots",
                    "A snapshot keeps a command that a later entry skips.",
                    RAFT.edit(
                            "runtime/statemachine/snapshot/SnapshotScheduler",
                            "!isRequested && isReplaying.getAsBoolean()",
                            "false")),
            Mutant.of(
                    "health-halt-has-no-limit",
                    "A halt on all voters lets the log grow without limit.",
                    RAFT.edit("runtime/health/HaltLimit", "!mayTransferSoon()", "false")),
            Mutant.of(
                    "health-halted-follower-keeps-its-log",
                    "A halted follower never compacts its log.",
                    RAFT.edit("runtime/repair/HaltedCompaction", "compactor.copied(source.id());", "")));
}

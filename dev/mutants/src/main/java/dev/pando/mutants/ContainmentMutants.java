package dev.pando.mutants;

import static dev.pando.mutants.SourceModule.RAFT;

import java.util.List;

/** Mutants that let one caller's or operator's mistake affect others, or that break deadlines. */
final class ContainmentMutants {
    private ContainmentMutants() {}

    static final List<Mutant> ALL = List.of(
            Mutant.of(
                    "commands-are-not-decoded-first",
                    "An undecodable command enters the log.",
                    RAFT.edit(
                            "runtime/catalog/CommandValidator",
                            "return checkCommand(type, payload, level, version);",
                            "return null;")),
            Mutant.of(
                    "kind-is-not-checked",
                    "A client's command for the wrong kind of state machine enters the log.",
                    RAFT.edit(
                            "runtime/catalog/CommandValidator",
                            "MachineRegistry.acceptsCall(target.kind(), entry.kind())",
                            "!entry.name().isEmpty()")),
            Mutant.of(
                    "halt-stops-all-machines",
                    "One state machine's halt applies to all of them.",
                    RAFT.edit(
                            "runtime/statemachine/halt/HaltController",
                            "if (current.get(i).machine() == machine) {",
                            "if (machine != 0) {")),
            Mutant.of(
                    "rebuild-includes-healthy-machines",
                    "Healthy state machines are rebuilt with the one that failed, and see their commands twice.",
                    RAFT.edit(
                            "runtime/statemachine/EntryApplier",
                            "machines.discard(id);",
                            "machines.all().forEach(other -> machines.discard(other.id()));")),
            Mutant.of(
                    "failed-machine-is-not-rebuilt",
                    "The partial effects of a command that threw remain.",
                    RAFT.edit("runtime/statemachine/EntryApplier", "machines.discard(id);", "")),
            Mutant.of(
                    "timer-entries-are-never-appended",
                    "A deadline does not fire on an idle cluster.",
                    RAFT.edit("runtime/statemachine/TimerScheduler", "fire(deadline.getKey());", "")),
            Mutant.of(
                    "deadline-fires-early",
                    "A state machine is told of a deadline that is not due.",
                    RAFT.edit(
                            "runtime/statemachine/instance/HostedMachine",
                            "mayBeDue && dueMs(context.index(), context::activeVersion) <= context.timeMs();",
                            "dueMs(context.index(), context::activeVersion) - 1_000 <= context.timeMs();")),
            Mutant.of(
                    "idle-cluster-writes",
                    "The leader records the time in the log although there is no deadline.",
                    RAFT.edit(
                            "runtime/statemachine/TimerScheduler",
                            "long earliestMs = evaluationMs > nowMs ? evaluationMs : StateMachine.NO_DEADLINE;",
                            "long earliestMs = nowMs + 1;")),
            Mutant.of(
                    "error-in-snapshot-stops-member",
                    "An Error in a state machine's snapshot method stops the member.",
                    RAFT.edit(
                            "runtime/statemachine/snapshot/SnapshotScheduler",
                            "} catch (Exception | Error e) {",
                            "} catch (Exception e) {"),
                    RAFT.edit(
                            "runtime/statemachine/snapshot/SnapshotJob",
                            "| Error e) {\nfailure = e;\n}\nworkNanos",
                            "e) { failure = e; } workNanos")),
            Mutant.of(
                    "start-does-not-check-machines",
                    "A member resumes with state machines that contradict its data.",
                    RAFT.edit(
                            "runtime/bootstrap/MemberBootstrap",
                            "data.checkMachines(found, path, backup != null);",
                            "")),
            Mutant.of(
                    "join-does-not-check-machines",
                    "A server that cannot run the cluster's state machines is admitted.",
                    RAFT.edit("runtime/catalog/CatalogManager", "if (mismatch != null) {", "if (offered == null) {")));
}

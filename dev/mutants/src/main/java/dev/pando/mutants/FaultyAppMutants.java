package dev.pando.mutants;

import static dev.pando.mutants.SourceModule.RAFT;
import static dev.pando.mutants.SourceModule.STORAGE;

import java.util.List;

/** Mutants of the code that keeps a faulty application and its operator from changing committed results. */
final class FaultyAppMutants {
    private FaultyAppMutants() {}

    static final List<Mutant> ALL = List.of(
            mutant(
                    "faulty-used-instance-replays",
                    "The log is replayed into an instance that the factory has returned before.",
                    RAFT.edit(
                            "runtime/statemachine/lifecycle/HostedMachines",
                            "if (machine.needsReset()) {",
                            "if (false) {")),
            mutant(
                    "faulty-divergence-is-forgotten",
                    "A diverged member serves its wrong state after a restart.",
                    STORAGE.edit(
                            "directory/IdentityFile",
                            "text.append(DIVERGED + \" \" + machine + \" \" + index + \"\\n\")",
                            "{}")),
            mutant(
                    "faulty-deadline-blames-a-command",
                    "A failing deadline offers a skip, which drops a sound command.",
                    RAFT.edit("runtime/statemachine/halt/Halt", "if (machine.hasDeadlineFailed()) {", "if (false) {")),
            mutant(
                    "faulty-skip-ignores-followers",
                    "A skip undoes a command that a responsive follower has applied.",
                    RAFT.edit(
                            "runtime/health/SkipCheck",
                            "refusal = checkFollowers(remedy, machine, target, isForced);",
                            "refusal = null;")),
            mutant(
                    "faulty-new-encoding-halts",
                    "Members of two releases halt each other over the encoding of a result.",
                    RAFT.edit("internal/evolution/ResultDigester", "isSameInAllVersions ? 0 : format.version()", "0")),
            mutant(
                    "faulty-random-ids-repeat",
                    "The random sequences of successive commands overlap.",
                    RAFT.edit(
                            "internal/evolution/CommandRandom",
                            "new CommandRandom(seed, index, term, machine)",
                            "new SplittableRandom(index * GOLDEN_RATIO ^ term)")),
            mutant(
                    "faulty-stall-is-ignored",
                    "A member whose store stalls its writes stays ready.",
                    RAFT.edit(
                            "runtime/statemachine/StuckMonitor",
                            "= machine.writeStall();",
                            "= machine.writeStall().filter(any -> false);")),
            mutant(
                            "faulty-quick-restart-is-not-compared",
                            "A member is ready if it catches up before it has connected to another voter.",
                            RAFT.edit(
                                    "runtime/divergence/DivergenceDetector",
                                    "voter -> !voter.isWitness() &&",
                                    "voter -> peers.isOpen(voter.id()) && !voter.isWitness() &&"))
                    .simulatedIn(SimulationMode.WITNESS_ROLLOUTS),
            mutant(
                            "faulty-replacement-keeps-the-alarm",
                            "An alarm stands after the member's state has been replaced.",
                            RAFT.edit("runtime/divergence/DivergenceAlarm", "replacedIndex = index;", ""))
                    .simulatedIn(SimulationMode.WITNESS_ROLLOUTS));

    private static Mutant mutant(String name, String breaks, Edit edit) {
        return Mutant.of(name, breaks, edit).simulatedIn(SimulationMode.FAULTY_APPS);
    }
}

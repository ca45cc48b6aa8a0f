package dev.pando.testkit.world;

import static dev.pando.testkit.world.JournalMachine.A;
import static dev.pando.testkit.world.JournalMachine.B;
import static dev.pando.testkit.world.JournalMachine.submit;
import static dev.pando.testkit.world.SimulatedCluster.member;

import dev.pando.MachineHaltedException;
import dev.pando.RaftOptions;
import dev.pando.core.membership.MemberId;
import dev.pando.runtime.bootstrap.MemberBootstrap;
import dev.pando.storage.directory.Admission;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;

/**
 * The base of tests that deploy defective and corrected builds of an application. It starts three simulated voters, by
 * default with {@link Build#USUAL}, and {@code first} leads. Time is virtual.
 *
 * <p>A state machine halts when it throws: it applies no further command, although its member still replicates the log.
 * A skip is an operator's request, stored in the log, that every member leave out the failing command.
 */
abstract class BuildsScenario {

    private static final int COMMANDS_PER_SNAPSHOT = 4;
    final SimulatedCluster cluster = new SimulatedCluster(/* seed= */ 1);
    final List<SimulatedMachine> all;
    final SimulatedMachine first;
    final SimulatedMachine second;
    final SimulatedMachine third;
    /** Completes with the cause if a join from {@link #startJoining} fails. */
    final CompletableFuture<Throwable> joinFailure = new CompletableFuture<>();

    BuildsScenario() {
        this(Build.USUAL);
    }

    BuildsScenario(UnaryOperator<RaftOptions> options) {
        all = cluster.grow(3, options);
        first = all.get(0);
        second = all.get(1);
        third = all.get(2);
    }

    SimulatedMachine startJoining(Build build, boolean isReplica) {
        SimulatedMachine joiner = cluster.machine(new SimulatedMachine.Owner() {
            @Override
            public void notReady(SimulatedMachine machine, Throwable cause) {
                joinFailure.complete(cause);
            }
        });
        joiner.tune(build);
        joiner.start(MemberBootstrap.Intent.JOIN, new Admission(List.of(first.address()), isReplica, null));
        return joiner;
    }

    SimulatedMachine join(Build build, boolean isReplica) {
        SimulatedMachine joiner = startJoining(build, isReplica);
        cluster.runUntil(joiner::isReady, 10_000, "the join");
        return joiner;
    }

    /** Submits the command that halts state machine A on the usual build, and returns the command's index. */
    long haltWithPoison() {
        MachineHaltedException halt = (MachineHaltedException) cluster.failureOf(submit(first, A, Build.POISON));
        cluster.runFor(1_000);
        return halt.index();
    }

    /** Writes to state machine B until this many snapshots have fallen due, one per second. */
    void writeUntilSnapshotsAreDue(int snapshots) {
        for (int i = 0; i < COMMANDS_PER_SNAPSHOT * snapshots; i++) {
            cluster.await(submit(first, B, "x".repeat(Build.SNAPSHOT_AFTER_BYTES / COMMANDS_PER_SNAPSHOT)));
            cluster.runFor(1_000 / COMMANDS_PER_SNAPSHOT);
        }
    }

    /** Waits for a call, and returns its result as text, or "failed". */
    String outcome(CompletableFuture<?> call) {
        return cluster.await(call.handle((value, failure) -> failure == null ? String.valueOf(value) : "failed"));
    }

    static MemberId id(SimulatedMachine machine) {
        return member(machine).self().id();
    }
}

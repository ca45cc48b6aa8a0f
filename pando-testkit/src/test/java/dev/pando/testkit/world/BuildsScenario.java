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

/** Three voters that run the usual {@link Build}, of which the first leads. */
abstract class BuildsScenario {
    final SimulatedCluster cluster = new SimulatedCluster(1);
    final List<SimulatedMachine> all;
    final SimulatedMachine first;
    final SimulatedMachine second;
    final SimulatedMachine third;
    final CompletableFuture<Throwable> joinFailure = new CompletableFuture<>();

    BuildsScenario() {
        this(Build.USUAL);
    }

    BuildsScenario(UnaryOperator<RaftOptions> options) {
        all = cluster.grow(3, 2, options);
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

    /** Halts state machine A on the usual build, and returns the index. */
    long poison() {
        long index = ((MachineHaltedException) cluster.failureOf(submit(first, A, "!"))).index();
        cluster.runFor(1_000);
        return index;
    }

    /** Writes to state machine B until this many snapshots have fallen due, one per second. */
    void write(int snapshots) {
        for (int i = 0; i < 4 * snapshots; i++) {
            cluster.await(submit(first, B, "x".repeat(Build.SNAPSHOT_AFTER_BYTES / 4)));
            cluster.runFor(250);
        }
    }

    String outcome(CompletableFuture<?> call) {
        return cluster.await(call.handle((value, failure) -> failure == null ? String.valueOf(value) : "failed"));
    }

    static MemberId id(SimulatedMachine machine) {
        return member(machine).self().id();
    }
}

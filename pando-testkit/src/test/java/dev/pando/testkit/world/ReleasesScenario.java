package dev.pando.testkit.world;

import static dev.pando.testkit.world.SimulatedCluster.member;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.CommandContext;
import dev.pando.CompactionPolicy;
import dev.pando.Consistency;
import dev.pando.MachinesStatus.MachineStatus;
import dev.pando.RaftOptions;
import dev.pando.runtime.bootstrap.MemberBootstrap.Intent;
import java.io.IOException;
import java.io.OutputStream;
import java.util.List;
import java.util.function.UnaryOperator;

/**
 * The base of tests in which a release changes an old command by mistake. Each command adds its amount and a fee to a
 * sum. The fee is 10 in the old release, and 25 in the new one. Time is virtual.
 */
abstract class ReleasesScenario {
    static final int SNAPSHOT_AFTER_BYTES = 256 << 10;

    final UnaryOperator<RaftOptions> oldRelease = withFee(10);
    final UnaryOperator<RaftOptions> newRelease = withFee(25);
    final SimulatedCluster cluster = new SimulatedCluster(/* seed= */ 1);

    /** Runs in each call of {@code snapshot}, on any member. */
    Runnable onSnapshot = () -> {};

    /** Whether a command with the amount 0 throws. */
    boolean hasBug;

    private UnaryOperator<RaftOptions> withFee(long fee) {
        return options -> options.segmentBytes(64 << 10)
                .compaction(CompactionPolicy.bySize(SNAPSHOT_AFTER_BYTES))
                .machine(SumMachine.TYPE, () -> new SumMachine() {
                    @Override
                    public Long apply(CommandContext context, Long amount) {
                        if (hasBug && amount == 0) {
                            throw new IllegalStateException("a bug");
                        }
                        return super.apply(context, amount + fee);
                    }

                    @Override
                    public void snapshot(OutputStream out) throws IOException {
                        onSnapshot.run();
                        super.snapshot(out);
                    }
                });
    }

    void failSnapshots() {
        onSnapshot = () -> {
            throw new IllegalStateException("a bug");
        };
    }

    /** Starts members with the old release. The first one leads. */
    List<SimulatedMachine> start(int members) {
        return cluster.grow(members, oldRelease);
    }

    /** Submits the amount 100, which adds 110 in the old release and 125 in the new one. Returns the new sum. */
    long pay(SimulatedMachine via) {
        return cluster.await(SumMachine.on(via).submitAsync(100L));
    }

    long read(SimulatedMachine via) {
        return cluster.await(SumMachine.on(via).readAsync(0L, Consistency.LINEARIZABLE));
    }

    void close(SimulatedMachine machine) {
        member(machine).closeAsync(/* isEphemeral= */ false);
        cluster.await(member(machine).closed());
    }

    /** Kills those of the members that still run, and starts all at once with a release. */
    void resume(List<SimulatedMachine> machines, UnaryOperator<RaftOptions> release) {
        machines.forEach(SimulatedMachine::kill);
        for (SimulatedMachine machine : machines) {
            machine.tune(release);
            assertThat(machine.start(Intent.RESUME, List.of())).isNull();
        }
        cluster.runFor(10_000);
    }

    /** Asserts that each member is ready, has no alarm, and reads this sum. */
    void assertServe(List<SimulatedMachine> machines, long sum) {
        for (SimulatedMachine machine : machines) {
            assertThat(member(machine).readiness().reason()).isEmpty();
            assertThat(read(machine)).isEqualTo(sum);
            assertThat(member(machine).status().alarms()).isEmpty();
        }
    }

    static long appliedIndex(SimulatedMachine machine) {
        return member(machine).status().machines().orElseThrow().appliedIndex();
    }

    static long snapshotCount(SimulatedMachine machine) {
        return machine.disk().files().keySet().stream()
                .filter(file -> file.toString().endsWith(".snapshot"))
                .count();
    }

    static MachineStatus status(SimulatedMachine machine) {
        return member(machine).status().machines().orElseThrow().details().get(0);
    }
}

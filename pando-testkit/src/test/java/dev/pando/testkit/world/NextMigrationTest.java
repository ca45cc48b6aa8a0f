package dev.pando.testkit.world;

import static dev.pando.testkit.world.SimulatedCluster.member;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.Codec;
import dev.pando.CommandContext;
import dev.pando.Consistency;
import dev.pando.MachineType;
import dev.pando.RaftOptions;
import dev.pando.StateMachine;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.List;
import java.util.OptionalInt;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The activation of the version that {@link StateMachine#nextMigration} returns makes a deadline due. */
@Tag("extended")
final class NextMigrationTest {
    private static final MachineType<Long, Long> TYPE = new MachineType<>("index", Codec.longs(), Codec.longs());

    private final SimulatedCluster cluster = new SimulatedCluster(/* seed= */ 1);
    private final List<SimulatedMachine> all = cluster.grow(3, build(0));

    /** Returns the index at which it has migrated to version 1, or 0. */
    private static final class Migrating implements StateMachine<Long, Long> {
        private long index;

        @Override
        public OptionalInt nextMigration() {
            return index == 0 ? OptionalInt.of(1) : OptionalInt.empty();
        }

        @Override
        public void onDeadline(CommandContext context) {
            index = context.index();
        }

        @Override
        public Long apply(CommandContext context, Long unused) {
            return index;
        }

        @Override
        public Long query(Long unused) {
            return index;
        }

        @Override
        public void snapshot(OutputStream out) throws IOException {
            new DataOutputStream(out).writeLong(index);
        }

        @Override
        public void restore(InputStream in) throws IOException {
            index = new DataInputStream(in).readLong();
        }
    }

    private static UnaryOperator<RaftOptions> build(int version) {
        return options ->
                options.machine(TYPE.withVersion(version), Migrating::new).segmentBytes(64 << 10);
    }

    private void restartUpgraded(int position) {
        cluster.restart(all.get(position), build(1));
        cluster.runFor(5_000);
    }

    private long submit() {
        return cluster.await(member(all.get(0)).machine(TYPE.withVersion(1)).submitAsync(0L));
    }

    private long read(SimulatedMachine host) {
        return cluster.await(member(host).machine(TYPE.withVersion(1)).readAsync(0L, Consistency.LINEARIZABLE));
    }

    @Test
    void migrationRunsOnceWithoutACommandAndAtTheSameEntryInAReplay() {
        restartUpgraded(0);
        restartUpgraded(1);
        assertThat(submit()).isZero();
        cluster.await(member(all.get(2)).compactAsync());

        restartUpgraded(2);
        long index = read(all.get(0));

        assertThat(index).isPositive();
        assertThat(submit()).isEqualTo(index);
        restartUpgraded(1);
        assertThat(all).map(this::read).containsOnly(index);
    }
}

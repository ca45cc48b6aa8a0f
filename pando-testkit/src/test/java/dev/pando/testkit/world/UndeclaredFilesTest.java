package dev.pando.testkit.world;

import static dev.pando.testkit.world.JournalMachine.status;
import static dev.pando.testkit.world.SimulatedCluster.member;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.Codec;
import dev.pando.CommandContext;
import dev.pando.Consistency;
import dev.pando.FileStateMachine;
import dev.pando.MachineContext;
import dev.pando.MachineType;
import dev.pando.RaftOptions;
import dev.pando.StateMachine;
import dev.pando.core.configuration.ProtocolLevel;
import dev.pando.runtime.bootstrap.MemberBootstrap;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Most stores write files when they open, such as a schema, a lock file or a log. Unless the store declares initial
 * data, those files halt no member, and do not make its state machine a used one.
 */
@Tag("slow")
final class UndeclaredFilesTest {
    private static final MachineType<Long, Long> OTHER = new MachineType<>("other", Codec.longs(), Codec.longs());
    private static final MachineType<Long, Long> SUM = new MachineType<>("sum", Codec.longs(), Codec.longs());

    private static final UnaryOperator<RaftOptions> WITHOUT_SUM = UndeclaredFilesTest::withoutSum;
    private static final UnaryOperator<RaftOptions> ON_HEAP = UndeclaredFilesTest::onHeap;
    private static final UnaryOperator<RaftOptions> IN_STORE = UndeclaredFilesTest::inStore;

    private final SimulatedCluster cluster = new SimulatedCluster(/* seed= */ 1);

    private static class OnHeap implements StateMachine<Long, Long> {
        long sum;

        @Override
        public Long apply(CommandContext context, Long number) {
            sum += number;
            return sum;
        }

        @Override
        public Long query(Long unused) {
            return sum;
        }

        @Override
        public void snapshot(OutputStream out) throws IOException {
            new DataOutputStream(out).writeLong(sum);
        }

        @Override
        public void restore(InputStream in) throws IOException {
            sum = new DataInputStream(in).readLong();
        }
    }

    private static final class InStore extends OnHeap implements FileStateMachine<Long, Long> {
        InStore(MachineContext context) {
            Path table = context.directory().resolve("table");
            try {
                Files.writeString(context.directory().resolve("LOG"), "Opened " + context.directory());
                if (Files.notExists(table)) {
                    Files.writeString(table, "0");
                }
                sum = Long.parseLong(Files.readString(table));
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        @Override
        public Callable<Set<Path>> checkpoint(Path empty) throws IOException {
            Files.writeString(empty.resolve("table"), Long.toString(sum));
            return Set::of;
        }
    }

    private static RaftOptions withoutSum(RaftOptions options) {
        return options.machine(OTHER, OnHeap::new);
    }

    private static RaftOptions onHeap(RaftOptions options) {
        return withoutSum(options).machine(SUM, OnHeap::new);
    }

    private static RaftOptions inStore(RaftOptions options) {
        return withoutSum(options).machineInDirectory(SUM, InStore::new);
    }

    @AfterEach
    void deleteFiles() {
        cluster.deleteFiles();
    }

    /** Restarts the members one at a time, and expects none of them to halt. */
    private void rollOut(UnaryOperator<RaftOptions> release) {
        for (SimulatedMachine host : cluster.machines()) {
            cluster.restart(host, release);
            cluster.runFor(3_000);
            assertNoneIsHalted();
        }
    }

    private void assertNoneIsHalted() {
        assertThat(cluster.machines())
                .extracting(host -> status(host).trouble())
                .containsOnly("");
    }

    private void join(UnaryOperator<RaftOptions> release) {
        SimulatedMachine leader = cluster.leader();
        SimulatedMachine joiner = cluster.machine();
        joiner.tune(release);
        cluster.up(joiner, MemberBootstrap.Intent.JOIN, leader);
    }

    private long add(MachineType<Long, Long> type, long number) {
        return cluster.await(member(cluster.leader()).machine(type).submitAsync(number));
    }

    private void compactAll() {
        cluster.machines().forEach(host -> cluster.await(member(host).compactAsync()));
    }

    private void assertAllRead(long sum) {
        assertThat(cluster.machines())
                .extracting(host -> cluster.await(member(host).machine(SUM).readAsync(0L, Consistency.LINEARIZABLE)))
                .containsOnly(sum);
        assertNoneIsHalted();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void migrationFromTheHeapKeepsTheState(boolean hasSnapshot) {
        cluster.grow(3, ON_HEAP);
        add(SUM, 100);
        if (hasSnapshot) {
            compactAll();
        }
        add(SUM, 10);

        rollOut(IN_STORE);
        join(IN_STORE);
        assertThat(add(SUM, 1)).isEqualTo(111);
        compactAll();
        rollOut(IN_STORE);

        assertAllRead(111);
    }

    @Test
    void migrationCanBeRolledBackUntilTheFirstCheckpoint() {
        cluster.grow(3, ON_HEAP);
        add(SUM, 100);
        rollOut(IN_STORE);
        add(SUM, 10);

        rollOut(ON_HEAP);

        assertAllRead(110);
    }

    @Test
    void addedStoreServesAJoinerThatReplaysTheLog() {
        cluster.grow(3, WITHOUT_SUM);
        rollOut(IN_STORE);
        add(SUM, 100);

        join(IN_STORE);

        assertThat(cluster.machines()).flatMap(cluster::sources).isEmpty();
        assertAllRead(100);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void storeWithoutCommandsCanBeUnregistered(boolean isThereFromTheStart) {
        cluster.grow(3, isThereFromTheStart ? IN_STORE : WITHOUT_SUM);
        rollOut(IN_STORE);
        add(OTHER, 1);
        compactAll();

        rollOut(WITHOUT_SUM);
        join(WITHOUT_SUM);

        assertThat(cluster.configuration(cluster.leader()).machine("sum")).isEmpty();
        assertThat(add(OTHER, 1)).isEqualTo(2);
        assertNoneIsHalted();
    }

    @Test
    void storeWithoutCommandsCanMoveToTheHeap() {
        cluster.grow(3, IN_STORE);

        rollOut(ON_HEAP);

        assertThat(add(SUM, 1)).isOne();
    }

    @Test
    void checkpointAfterACommandCountsAsUse() {
        SimulatedMachine first = cluster.grow(3, IN_STORE).get(0);
        add(SUM, 100);
        assertAllRead(100);
        compactAll();

        cluster.restart(first, ON_HEAP);
        cluster.runFor(1_000);

        assertThat(status(first).trouble()).contains("checkpoint of files");
    }

    @Test
    void retiredStoreHaltsNoMember() {
        cluster.grow(3, IN_STORE);
        cluster.await(member(cluster.leader()).retireAsync("sum"));

        rollOut(IN_STORE);
        join(WITHOUT_SUM);
        rollOut(WITHOUT_SUM);

        assertThat(add(OTHER, 1)).isOne();
    }

    @Test
    void localReadsAreServedAfterARestartWithoutALeader() {
        List<SimulatedMachine> members = cluster.grow(3, WITHOUT_SUM);
        rollOut(IN_STORE);
        members.forEach(SimulatedMachine::kill);

        members.get(2).start(MemberBootstrap.Intent.RESUME, List.of());
        cluster.runFor(500);

        assertThat(cluster.millisUntil(member(members.get(2)).machine(SUM).readAsync(0L, Consistency.LOCAL)))
                .isLessThan(10);
    }

    @Test
    void streamSnapshotFromBelowLevelThreeIsImportedAfterTheUpgrade() {
        SimulatedMachine only = cluster.growAtLevel(1, /* level= */ 2, IN_STORE).get(0);
        add(SUM, 2);
        cluster.await(member(only).compactAsync());

        only.setBaseLevel(ProtocolLevel.BASELINE);
        rollOut(IN_STORE);
        assertThat(add(SUM, 1)).isEqualTo(3);

        cluster.await(member(only).compactAsync());
        rollOut(IN_STORE);
        assertThat(add(SUM, 1)).isEqualTo(4);
    }
}

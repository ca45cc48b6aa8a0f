package dev.pando.testkit.world;

import static dev.pando.testkit.world.JournalMachine.status;
import static dev.pando.testkit.world.SimulatedCluster.member;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.Codec;
import dev.pando.CommandContext;
import dev.pando.Consistency;
import dev.pando.CorruptStoreException;
import dev.pando.FileStateMachine;
import dev.pando.MachineContext;
import dev.pando.MachineType;
import dev.pando.RaftOptions;
import dev.pando.runtime.bootstrap.MemberBootstrap;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Neither a store's repair nor a factory's files give one member another state than the others. */
final class StoredStateTest {
    private static final MachineType<Long, Long> TYPE = new MachineType<>("sum", Codec.longs(), Codec.longs());
    private static final MachineType<Long, Long> LATER = new MachineType<>("later", Codec.longs(), Codec.longs());

    private final SimulatedCluster cluster = new SimulatedCluster(1);
    private final List<SimulatedMachine> all = cluster.grow(3, 4, build(false));
    private final SimulatedMachine first = all.get(0);
    private final SimulatedMachine third = all.get(2);
    private final SimulatedCluster older = new SimulatedCluster(3);
    private MachineContext lastContext;

    /** Adds numbers. A negative number needs the fix. */
    private static final class Sum implements FileStateMachine<Long, Long> {
        private final boolean isFixed;
        private long sum;
        private boolean isDeclared;

        Sum(MachineContext context, boolean isFixed, int initialBytes) {
            this.isFixed = isFixed;
            Path file = context.directory().resolve("sum");
            try {
                sum = Files.exists(file) ? Long.parseLong(Files.readString(file)) : 0;
                Files.write(context.directory().resolve("initial"), new byte[initialBytes]);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        @Override
        public Long apply(CommandContext context, Long number) {
            if (number < 0 && !isFixed) {
                throw new IllegalStateException("a bug");
            }
            sum += number;
            return sum;
        }

        @Override
        public Optional<Boolean> hasInitialState() {
            return isDeclared ? Optional.of(true) : Optional.empty();
        }

        @Override
        public Long query(Long unused) {
            return sum;
        }

        @Override
        public Callable<Set<Path>> checkpoint(Path empty) throws IOException {
            Files.writeString(empty.resolve("sum"), Long.toString(sum));
            return Set::of;
        }
    }

    @AfterEach
    void deleteFiles() {
        cluster.deleteFiles();
        older.deleteFiles();
    }

    private UnaryOperator<RaftOptions> build(boolean isFixed) {
        return options -> options.machineInDirectory(TYPE, context -> {
            lastContext = isFixed ? context : lastContext;
            return new Sum(context, isFixed, 0);
        });
    }

    private static CompletableFuture<Long> read(SimulatedMachine machine, MachineType<Long, Long> type) {
        return member(machine).machine(type).readAsync(0L, Consistency.LOCAL);
    }

    private void corrupt() {
        lastContext.reportCorruption(new CorruptStoreException("A compaction failed.", new IOException()));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void storeIsNotRebuiltFromACheckpointWithASkippedCommand(boolean isCorruptBeforeTheRequest) {
        cluster.await(member(first).machine(TYPE).submitAsync(10L));
        cluster.failureOf(member(first).machine(TYPE).submitAsync(-1L));
        cluster.restart(third, build(true));
        cluster.runFor(3_000);
        cluster.await(member(third).compactAsync());
        cluster.cutOff(third, cluster.othersThan(third));
        cluster.runFor(5_000);
        cluster.await(member(first).skipAsync(status(first).haltedIndex()));

        cluster.network().healAll();
        if (isCorruptBeforeTheRequest) {
            third.stallSnapshotsFor(10_000_000_000L);
        } else {
            cluster.runUntil(() -> status(third).haltedIndex() != 0, 10_000, "the halt");
        }
        corrupt();
        cluster.runFor(20_000);

        assertThat(all).extracting(each -> cluster.await(read(each, TYPE))).containsOnly(10L);
    }

    @Test
    void joinerWhoseFactoryAloneWritesFilesHalts() {
        SimulatedMachine joiner = cluster.machine();
        joiner.tune(options -> options.machineInDirectory(TYPE, context -> new Sum(context, false, 1)));
        joiner.start(MemberBootstrap.Intent.JOIN, List.of(first.address()));
        cluster.runFor(1_000);

        assertThat(cluster.failureOf(read(joiner, TYPE))).hasMessageContaining("importDatabases");
        assertThat(all).extracting(each -> status(each).trouble()).containsOnly("");
    }

    @ParameterizedTest
    @CsvSource({"0, 1, true", "1, 0, true", "8192, 2000000, false", "8192, 8192, false", "8192, 65536, false"})
    void addedStateMachineHaltsIfOnlyOneFactoryWritesFiles(int usualBytes, int thirdBytes, boolean halts) {
        for (SimulatedMachine each : all) {
            int bytes = each == third ? thirdBytes : usualBytes;
            cluster.restart(each, options -> build(false)
                    .apply(options)
                    .machineInDirectory(LATER, context -> new Sum(context, false, bytes)));
            cluster.runFor(5_000);
        }

        List<SimulatedMachine> unlikeLeader = cluster.leader() == third ? cluster.othersThan(third) : List.of(third);
        assertThat(all)
                .filteredOn(each -> status(each).trouble().contains("importDatabases"))
                .containsExactlyElementsOf(halts ? unlikeLeader : List.of());
    }

    /** Returns a store whose factory imports a sum into an empty directory. */
    private static Sum importing(MachineContext context, long imported) {
        Sum store = new Sum(context, false, 8_192);
        if (Files.notExists(context.directory().resolve("sum"))) {
            store.sum = imported;
        }
        return store;
    }

    private void restartWithImport(SimulatedMachine machine) {
        restartWithImport(machine, () -> {});
    }

    private void restartWithImport(SimulatedMachine machine, Runnable afterRestart) {
        cluster.restart(machine, options -> build(false)
                .apply(options)
                .machineInDirectory(LATER, context -> importing(context, 100 + machine.number())));
        afterRestart.run();
        cluster.runFor(5_000);
    }

    @Test
    void addedStateMachineStartsFromTheLeadersFilesEverywhere() {
        all.forEach(this::restartWithImport);
        long imported = 100L + cluster.leader().number();

        assertThat(all).extracting(each -> cluster.await(read(each, LATER))).containsOnly(imported);

        cluster.await(member(third).machine(LATER).submitAsync(10L));
        all.forEach(this::restartWithImport);

        assertThat(all).extracting(each -> cluster.await(read(each, LATER))).containsOnly(imported + 10);
        assertThat(all).extracting(each -> status(each).trouble()).containsOnly("");
    }

    @Test
    void firstMemberThatCrashesBeforeItsInitialCheckpointTakesItOnResuming() {
        SimulatedCluster other = new SimulatedCluster(2);
        SimulatedMachine importer = other.machine();
        importer.tune(options -> options.machineInDirectory(TYPE, context -> importing(context, 1_000)));
        importer.start(MemberBootstrap.Intent.START, List.of());
        importer.stallSnapshotsFor(5_000_000_000L);
        other.runFor(3_000);
        assertThat(importer.isReady()).isFalse();
        importer.crash();

        other.up(importer, MemberBootstrap.Intent.RESUME);
        SimulatedMachine joiner = other.machine();
        joiner.tune(build(false));
        other.up(joiner, MemberBootstrap.Intent.JOIN, importer);

        assertThat(other.await(member(joiner).machine(TYPE).submitAsync(1L))).isEqualTo(1_001);
        other.deleteFiles();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void resultsAgreeIfTheLeaderCrashesBeforeItsCheckpoint(boolean isRead) {
        restartWithImport(first);
        restartWithImport(third);
        restartWithImport(all.get(1), () -> all.forEach(each -> each.stallSnapshotsFor(7_000_000_000L)));
        SimulatedMachine leader = cluster.leader();
        List<CompletableFuture<Long>> results = cluster.othersThan(leader).stream()
                .map(each ->
                        isRead ? read(each, LATER) : member(each).machine(LATER).submitAsync(0L))
                .toList();
        cluster.runFor(500);

        leader.crash();
        cluster.runFor(2_000);
        cluster.up(leader, MemberBootstrap.Intent.RESUME);
        cluster.runFor(20_000);

        long agreed = cluster.await(read(leader, LATER));
        assertThat(results).extracting(result -> cluster.await(result)).containsOnly(agreed);
    }

    @Test
    void joinerNeverServesItsOwnFilesOfAnAddedStateMachine() {
        all.forEach(this::restartWithImport);
        long agreed = cluster.await(member(first).machine(LATER).submitAsync(1L));
        SimulatedMachine joiner = cluster.machine();
        joiner.tune(options -> build(false).apply(options).machineInDirectory(LATER, context -> importing(context, 7)));
        all.forEach(each -> each.stallSnapshotsFor(3_000_000_000L));

        cluster.up(joiner, MemberBootstrap.Intent.JOIN, first);

        assertThat(cluster.await(member(joiner).machine(LATER).submitAsync(0L))).isEqualTo(agreed);
    }

    private static UnaryOperator<RaftOptions> withImport(long imported) {
        return options -> options.machineInDirectory(LATER, context -> importing(context, imported));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void resultsOfAStateMachineAddedAtLevelThreeAgree(boolean isRead) {
        List<SimulatedMachine> members = older.grow(3, 3, build(false));
        for (SimulatedMachine each : members) {
            older.restart(each, options -> withImport(100 + each.number())
                    .apply(build(false).apply(options)));
        }
        members.forEach(each -> each.stallSnapshotsFor(4_000_000_000L));
        older.runFor(2_000);

        List<CompletableFuture<Long>> results = members.stream()
                .map(each ->
                        isRead ? read(each, LATER) : member(each).machine(LATER).submitAsync(0L))
                .toList();

        assertThat(results)
                .extracting(result -> older.await(result))
                .containsOnly(100L + older.leader().number());
    }

    @ParameterizedTest
    @CsvSource({"3, false, LINEARIZABLE", "3, true, LOCAL", "4, false, LOCAL"})
    void followerWithOtherFilesReadsOnlyFromTheLeadersCheckpoint(
            int level, boolean isDeclared, Consistency consistency) {
        List<SimulatedMachine> members = older.grow(3, 2, withImport(0));
        for (SimulatedMachine each : members) {
            each.setHighestLevel(level);
            older.restart(each, withImport(100 + each.number()));
        }
        members.forEach(each -> each.stallSnapshotsFor(20_000_000_000L));
        older.runUntil(() -> older.configuration(members.get(0)).level() == level, 15_000, "the level");
        older.runFor(1_000);
        List<SimulatedMachine> followers = older.othersThan(older.leader());
        older.restart(
                followers.get(0),
                options -> options.machineInDirectory(LATER, context -> {
                    Sum store = importing(context, 7);
                    store.isDeclared = isDeclared;
                    return store;
                }));

        List<CompletableFuture<Long>> results = followers.stream()
                .map(each -> member(each).machine(LATER).readAsync(0L, consistency))
                .toList();

        assertThat(results)
                .extracting(result -> older.await(result))
                .containsOnly(100L + older.leader().number());
    }

    @Test
    void memberWithoutTheClustersFilesFailsItsFirstRead() {
        List<SimulatedMachine> members = older.grow(3, 2, withImport(100));
        for (SimulatedMachine each : members) {
            each.setHighestLevel(4);
            older.restart(each, withImport(100));
        }
        members.forEach(each -> each.stallSnapshotsFor(20_000_000_000L));
        older.runUntil(() -> older.configuration(members.get(0)).level() == 4, 15_000, "level 4");
        SimulatedMachine follower = older.othersThan(older.leader()).get(0);

        older.restart(follower, options -> options.machineInDirectory(LATER, context -> new Sum(context, false, 0)));

        assertThat(older.failureOf(member(follower).machine(LATER).readAsync(0L, Consistency.LINEARIZABLE)))
                .hasMessageContaining("importDatabases");
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 3, 4})
    void storeWithBookkeepingFilesServesLocalReadsAfterARestartWithoutALeader(int level) {
        List<SimulatedMachine> members = older.grow(3, level, withImport(0));
        older.runFor(2_000);
        members.forEach(SimulatedMachine::kill);

        members.get(2).start(MemberBootstrap.Intent.RESUME, List.of());
        older.runFor(500);

        assertThat(older.millisUntil(read(members.get(2), LATER))).isLessThan(10);
    }

    @Test
    void resultComparisonHaltsAMemberWhoseFactoryHasChangedItsCheckpoint() {
        cluster.await(member(third).machine(TYPE).submitAsync(10L));
        cluster.await(member(third).compactAsync());
        cluster.restart(
                third,
                options -> options.machineInDirectory(TYPE, context -> {
                    Sum store = new Sum(context, false, 1);
                    store.sum = 1_000;
                    return store;
                }));

        assertThat(cluster.await(member(first).machine(TYPE).submitAsync(1L))).isEqualTo(11);

        cluster.runUntil(() -> status(third).haltedIndex() != 0, 30_000, "the halt");
        assertThat(status(first).trouble()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void fullMembersAgreeOnInitialFilesWithoutTheWitness(int fullCount) {
        SimulatedMachine witness = cluster.machine();
        witness.setHighestLevel(4);
        witness.tune(RaftOptions::witness);
        cluster.up(witness, MemberBootstrap.Intent.JOIN, first);
        all.subList(fullCount, all.size())
                .forEach(each -> cluster.await(member(each).leaveAsync()));
        all.subList(0, fullCount).forEach(this::restartWithImport);
        long agreed = cluster.await(member(first).machine(LATER).submitAsync(1L));

        SimulatedMachine joiner = cluster.machine();
        joiner.tune(options -> build(false).apply(options).machineInDirectory(LATER, context -> importing(context, 7)));
        cluster.up(joiner, MemberBootstrap.Intent.JOIN, first);
        cluster.runFor(10_000);

        assertThat(cluster.await(read(joiner, LATER))).isEqualTo(agreed);
        assertThat(cluster.await(read(all.get(fullCount - 1), LATER))).isEqualTo(agreed);
    }
}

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
import dev.pando.core.configuration.ProtocolLevel;
import dev.pando.runtime.bootstrap.MemberBootstrap;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A {@link FileStateMachine} keeps its state in files, its store. Those files can change outside the log in two ways: a
 * corrupt store is rebuilt from a checkpoint, and the application's factory may import initial data. Neither may give
 * one member another state than the others.
 *
 * <p>A member whose factory imports other data must use the leader's checkpoint instead, or halt with a message that
 * mentions importDatabases. In the tests, each host imports a different sum, so a result shows whose files were used.
 */
@Tag("extended")
final class StoredStateTest {
    private static final MachineType<Long, Long> TYPE = new MachineType<>("sum", Codec.longs(), Codec.longs());
    /** A second state machine, which most tests add to a running cluster. */
    private static final MachineType<Long, Long> LATER = new MachineType<>("later", Codec.longs(), Codec.longs());

    private final SimulatedCluster cluster = new SimulatedCluster(/* seed= */ 1);
    private final List<SimulatedMachine> all = cluster.grow(3, build(/* isFixed= */ false));
    private final SimulatedMachine first = all.get(0);
    private final SimulatedMachine third = all.get(2);
    /** An empty cluster, for tests that choose the protocol level at which it starts. */
    private final SimulatedCluster older = new SimulatedCluster(/* seed= */ 3);
    /** The context of the latest store that was opened with the fix. */
    private MachineContext fixedStoreContext;

    /** Adds numbers. A negative number needs the fix. The store declares any initial bytes as data. */
    private static final class Sum implements FileStateMachine<Long, Long> {
        private final boolean isFixed;
        private long sum;
        private Optional<Boolean> declaration;

        Sum(MachineContext context, boolean isFixed, int initialBytes) {
            this.isFixed = isFixed;
            this.declaration = Optional.of(initialBytes > 0);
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
            return declaration;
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
            if (isFixed) {
                fixedStoreContext = context;
            }
            return new Sum(context, isFixed, /* initialBytes= */ 0);
        });
    }

    private static CompletableFuture<Long> read(SimulatedMachine machine, MachineType<Long, Long> type) {
        return member(machine).machine(type).readAsync(0L, Consistency.LOCAL);
    }

    private void reportCorruptionOfFixedStore() {
        fixedStoreContext.reportCorruption(new CorruptStoreException("A compaction failed.", new IOException()));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void storeIsNotRebuiltFromACheckpointWithASkippedCommand(boolean isCorruptBeforeTheRequest) {
        cluster.await(member(first).machine(TYPE).submitAsync(10L));
        cluster.failureOf(member(first).machine(TYPE).submitAsync(-1L));

        // Only the third member gets the fix, so its checkpoint includes the failing command.
        cluster.restart(third, build(/* isFixed= */ true));
        cluster.runFor(3_000);
        cluster.await(member(third).compactAsync());

        // The others skip that command without the third member.
        cluster.cutOff(third, cluster.othersThan(third));
        cluster.runFor(5_000);
        cluster.await(member(first).forceSkipAsync(status(first).haltedIndex()));

        cluster.network().healAll();
        if (isCorruptBeforeTheRequest) {
            third.stallSnapshotsFor(Duration.ofSeconds(10).toNanos());
        } else {
            cluster.runUntil(() -> status(third).haltedIndex() != 0, 10_000, "the halt");
        }
        reportCorruptionOfFixedStore();
        cluster.runFor(20_000);

        assertThat(all).extracting(host -> cluster.await(read(host, TYPE))).containsOnly(10L);
    }

    @Test
    void joinerWhoseStoreAloneDeclaresDataHalts() {
        SimulatedMachine joiner = cluster.machine();
        joiner.tune(options -> options.machineInDirectory(
                TYPE, context -> new Sum(context, /* isFixed= */ false, /* initialBytes= */ 1)));
        joiner.start(MemberBootstrap.Intent.JOIN, List.of(first.address()));
        cluster.runFor(1_000);

        assertThat(cluster.failureOf(read(joiner, TYPE))).hasMessageContaining("importDatabases");
        assertThat(all).extracting(host -> status(host).trouble()).containsOnly("");
    }

    /** A member halts if its factory writes data and the leader's writes none, or the reverse. Sizes may differ. */
    @ParameterizedTest
    @CsvSource({"0, 1, true", "1, 0, true", "8192, 2000000, false", "8192, 8192, false", "8192, 65536, false"})
    void addedStateMachineHaltsIfOnlyOneStoreDeclaresData(int usualBytes, int thirdBytes, boolean halts) {
        for (SimulatedMachine host : all) {
            int bytes = host == third ? thirdBytes : usualBytes;
            cluster.restart(
                    host,
                    options -> build(/* isFixed= */ false)
                            .apply(options)
                            .machineInDirectory(LATER, context -> new Sum(context, /* isFixed= */ false, bytes)));
            cluster.runFor(5_000);
        }

        List<SimulatedMachine> unlikeLeader = cluster.leader() == third ? cluster.othersThan(third) : List.of(third);
        assertThat(all)
                .filteredOn(host -> status(host).trouble().contains("importDatabases"))
                .containsExactlyElementsOf(halts ? unlikeLeader : List.of());
    }

    /** Returns a store whose factory imports a sum into an empty directory. */
    private static Sum importing(MachineContext context, long imported) {
        Sum store = new Sum(context, /* isFixed= */ false, /* initialBytes= */ 8_192);
        if (Files.notExists(context.directory().resolve("sum"))) {
            store.sum = imported;
        }
        return store;
    }

    private void restartWithImport(SimulatedMachine machine) {
        restartWithImport(machine, () -> {});
    }

    private void restartWithImport(SimulatedMachine machine, Runnable afterRestart) {
        cluster.restart(
                machine,
                options -> build(/* isFixed= */ false)
                        .apply(options)
                        .machineInDirectory(LATER, context -> importing(context, sumImportedBy(machine))));
        afterRestart.run();
        cluster.runFor(5_000);
    }

    @Test
    void addedStateMachineStartsFromTheLeadersFilesEverywhere() {
        all.forEach(this::restartWithImport);
        long imported = sumImportedBy(cluster.leader());

        assertThat(all).extracting(host -> cluster.await(read(host, LATER))).containsOnly(imported);

        cluster.await(member(third).machine(LATER).submitAsync(10L));
        all.forEach(this::restartWithImport);

        assertThat(all).extracting(host -> cluster.await(read(host, LATER))).containsOnly(imported + 10);
        assertThat(all).extracting(host -> status(host).trouble()).containsOnly("");
    }

    @Test
    void firstMemberThatCrashesBeforeItsInitialCheckpointTakesItOnResuming() {
        SimulatedCluster other = new SimulatedCluster(/* seed= */ 2);
        SimulatedMachine importer = other.machine();
        importer.tune(
                options -> options.machineInDirectory(TYPE, context -> importing(context, /* imported= */ 1_000)));
        importer.start(MemberBootstrap.Intent.START, List.of());
        importer.stallSnapshotsFor(Duration.ofSeconds(5).toNanos());
        other.runFor(3_000);
        assertThat(importer.isReady()).isFalse();
        importer.crash();

        other.up(importer, MemberBootstrap.Intent.RESUME);
        SimulatedMachine joiner = other.machine();
        joiner.tune(build(/* isFixed= */ false));
        other.up(joiner, MemberBootstrap.Intent.JOIN, importer);

        assertThat(other.await(member(joiner).machine(TYPE).submitAsync(1L))).isEqualTo(1_001);
        other.deleteFiles();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void resultsAgreeIfTheLeaderCrashesBeforeItsCheckpoint(boolean isRead) {
        restartWithImport(first);
        restartWithImport(third);
        restartWithImport(
                all.get(1),
                () -> all.forEach(
                        host -> host.stallSnapshotsFor(Duration.ofSeconds(7).toNanos())));
        SimulatedMachine leader = cluster.leader();
        List<CompletableFuture<Long>> results = cluster.othersThan(leader).stream()
                .map(host -> requestSum(host, isRead))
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
        joiner.tune(options -> build(/* isFixed= */ false)
                .apply(options)
                .machineInDirectory(LATER, context -> importing(context, /* imported= */ 7)));
        all.forEach(host -> host.stallSnapshotsFor(Duration.ofSeconds(3).toNanos()));

        cluster.up(joiner, MemberBootstrap.Intent.JOIN, first);

        assertThat(cluster.await(member(joiner).machine(LATER).submitAsync(0L))).isEqualTo(agreed);
    }

    /** Registers stores that declare no data, and one that imports a sum unless it is 0. */
    private UnaryOperator<RaftOptions> withStores(List<MachineType<Long, Long>> types, long importedByLast) {
        return options -> {
            RaftOptions result = build(/* isFixed= */ false).apply(options);
            for (MachineType<Long, Long> type : types) {
                boolean imports = importedByLast != 0 && type.equals(types.get(types.size() - 1));
                result = result.machineInDirectory(
                        type,
                        context -> imports
                                ? importing(context, importedByLast)
                                : new Sum(context, /* isFixed= */ false, /* initialBytes= */ 0));
            }
            return result;
        };
    }

    /** A status has capacity for 64 origins, and the store with data has the highest id. */
    @Tag("slow")
    @Test
    void joinerComparesMoreStoresThanOneStatusHolds() {
        List<MachineType<Long, Long>> types = IntStream.range(0, 70)
                .mapToObj(i -> new MachineType<>("store-" + i, Codec.longs(), Codec.longs()))
                .sorted(Comparator.comparingInt(MachineType::id))
                .toList();
        for (SimulatedMachine host : all) {
            cluster.restart(host, withStores(types, /* importedByLast= */ 100));
            cluster.runFor(5_000);
        }
        MachineType<Long, Long> last = types.get(69);
        assertThat(cluster.await(read(first, last))).isEqualTo(100);
        SimulatedMachine joiner = cluster.machine();
        joiner.tune(withStores(types, /* importedByLast= */ 0));

        joiner.start(MemberBootstrap.Intent.JOIN, List.of(first.address()));
        cluster.runFor(1_000);

        assertThat(cluster.failureOf(read(joiner, last))).hasMessageContaining("importDatabases");
        assertThat(types.subList(0, 69))
                .extracting(type -> cluster.await(read(joiner, type)))
                .containsOnly(0L);
    }

    private static RaftOptions withoutImport(RaftOptions options) {
        return options.machineInDirectory(
                LATER, context -> new Sum(context, /* isFixed= */ false, /* initialBytes= */ 0));
    }

    private static UnaryOperator<RaftOptions> withImport(long imported) {
        return options -> options.machineInDirectory(LATER, context -> importing(context, imported));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void resultsOfAStateMachineThatIsAddedLaterAgree(boolean isRead) {
        List<SimulatedMachine> members = older.grow(3, build(/* isFixed= */ false));
        for (SimulatedMachine host : members) {
            older.restart(
                    host,
                    options -> withImport(sumImportedBy(host))
                            .apply(build(/* isFixed= */ false).apply(options)));
        }
        members.forEach(host -> host.stallSnapshotsFor(Duration.ofSeconds(4).toNanos()));
        older.runFor(2_000);

        List<CompletableFuture<Long>> results =
                members.stream().map(host -> requestSum(host, isRead)).toList();

        assertThat(results).extracting(result -> older.await(result)).containsOnly(sumImportedBy(older.leader()));
    }

    @ParameterizedTest
    @CsvSource({"LINEARIZABLE", "LOCAL"})
    void followerWithOtherFilesReadsOnlyFromTheLeadersCheckpoint(Consistency consistency) {
        List<SimulatedMachine> members = older.growAtLevel(3, /* level= */ 2, StoredStateTest::withoutImport);
        for (SimulatedMachine host : members) {
            host.setBaseLevel(ProtocolLevel.BASELINE);
            older.restart(host, withImport(sumImportedBy(host)));
        }
        members.forEach(host -> host.stallSnapshotsFor(Duration.ofSeconds(20).toNanos()));
        older.runUntil(
                () -> older.configuration(members.get(0)).level() == ProtocolLevel.BASELINE, 15_000, "the level");
        older.runFor(1_000);
        List<SimulatedMachine> followers = older.othersThan(older.leader());
        older.restart(followers.get(0), withImport(7));

        List<CompletableFuture<Long>> results = followers.stream()
                .map(host -> member(host).machine(LATER).readAsync(0L, consistency))
                .toList();

        assertThat(results).extracting(result -> older.await(result)).containsOnly(sumImportedBy(older.leader()));
    }

    @Test
    void memberWithoutTheClustersFilesFailsItsFirstRead() {
        List<SimulatedMachine> members = older.growAtLevel(3, /* level= */ 2, StoredStateTest::withoutImport);
        for (SimulatedMachine host : members) {
            host.setBaseLevel(ProtocolLevel.BASELINE);
            older.restart(host, withImport(100));
        }
        members.forEach(host -> host.stallSnapshotsFor(Duration.ofSeconds(20).toNanos()));
        older.runUntil(
                () -> older.configuration(members.get(0)).level() == ProtocolLevel.BASELINE, 15_000, "the level");
        SimulatedMachine follower = older.othersThan(older.leader()).get(0);

        older.restart(
                follower,
                options -> options.machineInDirectory(
                        LATER, context -> new Sum(context, /* isFixed= */ false, /* initialBytes= */ 0)));

        assertThat(older.failureOf(member(follower).machine(LATER).readAsync(0L, Consistency.LINEARIZABLE)))
                .hasMessageContaining("importDatabases");
    }

    /** Registers a store that declares an import on some hosts, and declares nothing on the others. */
    private void addStoreThatImportsOnlyOn(Predicate<SimulatedMachine> imports) {
        for (SimulatedMachine host : all) {
            if (host == third) { // so that the third host follows when the store is added
                cluster.await(member(first)
                        .transferLeadershipAsync(member(first).self().id()));
            }
            cluster.restart(
                    host,
                    options -> build(/* isFixed= */ false).apply(options).machineInDirectory(LATER, context -> {
                        Sum store = importing(context, imports.test(host) ? 100 : 0);
                        store.declaration = imports.test(host) ? Optional.of(true) : Optional.empty();
                        return store;
                    }));
            cluster.runFor(5_000);
        }
    }

    @Test
    void followerThatDeclaresNothingCopiesTheLeadersData() {
        addStoreThatImportsOnlyOn(host -> host != third);

        assertThat(all).extracting(host -> cluster.await(read(host, LATER))).containsOnly(100L);
    }

    @Test
    void followerWithDataHaltsIfTheLeaderDeclaresNothing() {
        addStoreThatImportsOnlyOn(host -> host == third);

        assertThat(all)
                .filteredOn(host -> status(host).trouble().contains("importDatabases"))
                .containsExactly(third);
    }

    @Test
    void resultComparisonHaltsAMemberWhoseFactoryHasChangedItsCheckpoint() {
        cluster.await(member(third).machine(TYPE).submitAsync(10L));
        cluster.await(member(third).compactAsync());
        cluster.restart(
                third,
                options -> options.machineInDirectory(TYPE, context -> {
                    Sum store = new Sum(context, /* isFixed= */ false, /* initialBytes= */ 1);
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
        witness.tune(RaftOptions::witness);
        cluster.up(witness, MemberBootstrap.Intent.JOIN, first);
        all.subList(fullCount, all.size())
                .forEach(host -> cluster.await(member(host).leaveAsync()));
        all.subList(0, fullCount).forEach(this::restartWithImport);
        long agreed = cluster.await(member(first).machine(LATER).submitAsync(1L));

        SimulatedMachine joiner = cluster.machine();
        joiner.tune(options -> build(/* isFixed= */ false)
                .apply(options)
                .machineInDirectory(LATER, context -> importing(context, /* imported= */ 7)));
        cluster.up(joiner, MemberBootstrap.Intent.JOIN, first);
        cluster.runFor(10_000);

        assertThat(cluster.await(read(joiner, LATER))).isEqualTo(agreed);
        assertThat(cluster.await(read(all.get(fullCount - 1), LATER))).isEqualTo(agreed);
    }

    private static long sumImportedBy(SimulatedMachine host) {
        return 100L + host.number();
    }

    /** Gets the sum of {@link #LATER}, through a read or through a command that adds 0. */
    private static CompletableFuture<Long> requestSum(SimulatedMachine host, boolean isRead) {
        if (isRead) {
            return read(host, LATER);
        }
        return member(host).machine(LATER).submitAsync(0L);
    }
}

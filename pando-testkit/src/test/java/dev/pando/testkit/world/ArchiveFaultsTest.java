package dev.pando.testkit.world;

import static dev.pando.testkit.world.SimulatedCluster.member;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pando.Archive;
import dev.pando.CommandContext;
import dev.pando.Consistency;
import dev.pando.Raft;
import dev.pando.RaftOptions;
import dev.pando.StateMachine;
import dev.pando.Status;
import dev.pando.archive.RestoreTarget;
import dev.pando.archive.Upkeep;
import dev.pando.runtime.bootstrap.MemberBootstrap;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What an archive holds after restarts in an outage, repairs of a state machine, and partitions. */
@Tag("extended")
final class ArchiveFaultsTest {
    private static final long MINUTE_MS = 60_000;
    private static final Upkeep USUAL = new Upkeep(7 * 24 * 60 * MINUTE_MS, 16 << 20);
    private static final Upkeep FREQUENT_BASES = new Upkeep(USUAL.retentionMs(), 1_000);
    private static final RaftOptions RAW = Raft.options()
            .archive("unused")
            .electionTimeout(Duration.ofSeconds(2))
            .segmentBytes(8 << 10);

    private final MemoryArchive store = new MemoryArchive();
    private final Random random = new Random(1);
    private SimulatedCluster cluster;
    private SimulatedArchivers archivers;
    private int snapshots;

    /** A {@link LineMachine} whose release may change or reject a command. */
    private final class Release implements StateMachine<String, String> {
        private final LineMachine lines = new LineMachine();
        private final UnaryOperator<String> change;

        Release(UnaryOperator<String> change) {
            this.change = change;
        }

        @Override
        public String apply(CommandContext context, String command) {
            return lines.apply(context, change.apply(command));
        }

        @Override
        public String query(String query) {
            return lines.query(query);
        }

        @Override
        public void snapshot(OutputStream out) throws IOException {
            snapshots++;
            lines.snapshot(out);
        }

        @Override
        public void restore(InputStream in) throws IOException {
            lines.restore(in);
        }
    }

    private RaftOptions release(UnaryOperator<String> change) {
        return RAW.machine(LineMachine.TYPE, () -> new Release(change));
    }

    private void start(int members, UnaryOperator<String> change, Upkeep upkeep) {
        cluster = SimulatedCluster.of(members, 1, release(change));
        archivers = new SimulatedArchivers(cluster, machine -> store, upkeep);
        archivers.round();
    }

    private long write(String command) {
        String result =
                cluster.await(member(cluster.leader()).machine(LineMachine.TYPE).submitAsync(command));
        return Long.parseLong(result.split(" ", 2)[0]);
    }

    private String noise() {
        byte[] noise = new byte[5_000];
        random.nextBytes(noise);
        return HexFormat.of().formatHex(noise);
    }

    private Archive.Point find(Object point) throws IOException {
        return store.reader().find(RestoreTarget.parse(point.toString(), null));
    }

    private List<String> restore(Object point) throws IOException {
        return LineMachine.restore(store.reader(), find(point));
    }

    private static List<Status.Failure> failures(SimulatedMachine machine) {
        return member(machine).status().ownFailures().stream()
                .filter(failure -> failure.kind() == Status.Failure.Kind.ARCHIVE)
                .toList();
    }

    private void restartAll() {
        for (SimulatedMachine machine : cluster.machines()) {
            cluster.restart(machine, options -> options);
            cluster.runFor(10_000);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void timeAmongWritesThatLostTheirDatesNeedsAnIndex(int members) throws IOException {
        start(members, command -> command, USUAL);
        store.goDown();
        restartAll(); // deploys wrong credentials
        long index = write("acknowledged");
        cluster.runFor(10 * MINUTE_MS);
        Instant wanted = cluster.leader().date();
        cluster.runFor(20 * MINUTE_MS);
        restartAll(); // deploys the right ones
        store.comeBack();
        write("later");
        archivers.round();

        assertThatThrownBy(() -> find(wanted)).hasMessageContainingAll("cannot tell which", "Choose an index");
        List<Long> listed = new ArrayList<>();
        store.reader()
                .read(
                        RestoreTarget.parse(wanted.toString(), null),
                        Duration.ofMinutes(1),
                        (point, entry) -> listed.add(point.index()));
        assertThat(listed).contains(index);
        assertThat(restore(index)).containsExactly("acknowledged");
    }

    @Test
    void latestHasTheRepairedStateAfterTheUploadersStateWasReplaced() throws IOException {
        start(3, command -> command, FREQUENT_BASES);
        SimulatedMachine faulty = cluster.othersThan(cluster.leader()).getFirst();
        cluster.restart(faulty, options -> withRelease(options, command -> command.replace("right", "wrong")));
        cluster.runFor(10_000);
        lead(faulty);
        write("right");
        write(noise());
        archivers.round();
        archivers.round();

        lead(cluster.othersThan(faulty).getFirst());
        cluster.restart(faulty, options -> withRelease(options, command -> command));
        cluster.runFor(10_000);
        cluster.await(
                member(cluster.leader()).replaceStateAsync(member(faulty).self().id()));
        cluster.runFor(MINUTE_MS);
        write("later");
        archivers.round();
        archivers.round();

        for (SimulatedMachine machine : cluster.machines()) {
            assertThat(cluster.await(member(machine).machine(LineMachine.TYPE).readAsync("", Consistency.LOCAL)))
                    .startsWith("right");
        }
        assertThat(store.reader().verify(Archive.Progress.NONE)).isEmpty();
        assertThat(restore("latest").getFirst()).isEqualTo("right");
    }

    private RaftOptions withRelease(RaftOptions options, UnaryOperator<String> change) {
        return release(change).dataDir(options.dataDir());
    }

    private void lead(SimulatedMachine machine) {
        cluster.await(member(cluster.leader())
                .transferLeadershipAsync(member(machine).self().id()));
        cluster.runFor(3_000);
    }

    private static String rejectPoison(String command) {
        if (command.equals("poison")) {
            throw new IllegalStateException("This release cannot apply the command.");
        }
        return command;
    }

    @Test
    void latestCanBeRestoredAfterACommandInTheBaseWasSkipped() throws IOException {
        start(3, ArchiveFaultsTest::rejectPoison, FREQUENT_BASES);
        SimulatedMachine tolerant = cluster.othersThan(cluster.leader()).getFirst();
        cluster.restart(tolerant, options -> withRelease(options, command -> command));
        cluster.runFor(10_000);
        lead(tolerant);
        write(noise());
        long poison = write("poison");
        archivers.step(tolerant);
        archivers.finishBases();
        assertThat(store.bases()).hasSize(2);

        tolerant.crash();
        cluster.runFor(20_000);
        cluster.await(member(cluster.leader()).forceSkipAsync(poison));
        cluster.runFor(MINUTE_MS);
        write("later");
        archivers.round();
        archivers.round();

        assertThat(failures(cluster.leader())).isEmpty();
        assertThat(member(cluster.leader()).status().vitals().archive().lagMs()).isZero();
        assertThat(store.reader().verify(Archive.Progress.NONE)).isEmpty();
        assertThat(restore("latest")).hasSize(2).endsWith("later");
    }

    @Test
    void partitionedFollowerDoesNotListAtEveryInterval() {
        start(3, command -> command, USUAL);
        SimulatedMachine follower = cluster.othersThan(cluster.leader()).getFirst();
        cluster.cutOff(follower, cluster.othersThan(follower));
        write("a");
        cluster.runFor(30_000);
        archivers.round();
        store.requests.clear();

        for (int i = 0; i < 20; i++) {
            archivers.round();
        }

        assertThat(store.requests.size()).as("%s", store.requests).isLessThan(5);
    }

    @Test
    void deniedBaseDoesNotTakeASnapshotAtEveryInterval() {
        store.fault = () -> {
            if (store.requests.getLast().equals("put")) {
                throw new IOException("Access denied.");
            }
        };
        start(1, command -> command, USUAL);
        snapshots = 0;
        store.requests.clear();

        for (int i = 0; i < 20; i++) {
            write("a");
            archivers.round();
        }

        assertThat(snapshots)
                .as("snapshots, with %d requests", store.requests.size())
                .isLessThan(10);
    }

    @Test
    void restartedSurvivorUploadsOrShowsALag() throws IOException {
        start(3, command -> command, USUAL);
        write("last");
        cluster.runFor(1_000);
        SimulatedMachine survivor = cluster.leader();
        cluster.await(member(survivor).compactAsync());
        cluster.othersThan(survivor).forEach(SimulatedMachine::crash);
        survivor.kill();
        cluster.up(survivor, MemberBootstrap.Intent.RESUME);
        cluster.runFor(5 * MINUTE_MS);
        archivers.round();

        assertThat(restore("latest"))
                .as("%s, failures %s", member(survivor).status().vitals().archive(), failures(survivor))
                .containsExactly("last");
    }

    @Test
    void haltedClusterArchivesAndRestoresAfterTheSkip() throws IOException {
        start(3, ArchiveFaultsTest::rejectPoison, FREQUENT_BASES);
        long last = write(noise());
        CompletableFuture<?> _ =
                member(cluster.leader()).machine(LineMachine.TYPE).submitAsync("poison");
        archivers.round();
        archivers.round();
        assertThat(find("latest").index()).isGreaterThan(last);

        cluster.await(member(cluster.leader()).skipAsync(last + 1));
        write("later");
        archivers.round();

        assertThat(restore("latest")).hasSize(2).endsWith("later");
    }

    @Test
    void deniedDeletionIsReportedAsSuchAndRetriedRarely() throws IOException {
        store.fault = () -> {
            if (store.requests.getLast().equals("delete")) {
                throw new IOException("Access denied.");
            }
        };
        start(1, command -> command, new Upkeep(1_000, 16 << 20));

        for (int i = 0; i < 20; i++) {
            write("a");
            archivers.round();
        }

        assertThat(store.requests).containsOnlyOnce("delete");
        assertThat(failures(cluster.leader()))
                .map(Status.Failure::message)
                .singleElement()
                .asString()
                .contains("The entries are archived");
        assertThat(restore("latest")).hasSize(20);
    }

    @Test
    void baseThatHangsIsReported() {
        start(1, command -> command, new Upkeep(MINUTE_MS, 1_000));
        for (int minute = 0; minute < 60; minute++) {
            write(noise());
            archivers.step(cluster.leader()); // the base in the background never ends
            cluster.runFor(MINUTE_MS);
        }

        assertThat(failures(cluster.leader()))
                .as(
                        "%d objects, %s",
                        store.objects.size(),
                        member(cluster.leader()).status().vitals().archive())
                .isNotEmpty();
    }
}

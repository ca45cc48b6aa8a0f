package dev.pando.testkit.world;

import static dev.pando.testkit.world.SimulatedCluster.member;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pando.Archive;
import dev.pando.Codec;
import dev.pando.CommandContext;
import dev.pando.InvalidDataException;
import dev.pando.MachineType;
import dev.pando.Raft;
import dev.pando.RaftOptions;
import dev.pando.StateMachine;
import dev.pando.Status;
import dev.pando.Vitals;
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
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What members upload, keep and report when the archive's store, the leader or the clock misbehaves. */
@Tag("extended")
final class ArchiveUploadsTest {
    private static final long MINUTE_MS = 60_000;
    private static final long DAY_MS = 24 * 60 * MINUTE_MS;
    private static final Upkeep USUAL = new Upkeep(7 * DAY_MS, 16 << 20);

    private static final RaftOptions RAW = Raft.options()
            .archive("unused")
            .electionTimeout(Duration.ofSeconds(2))
            .segmentBytes(8 << 10)
            .catchUpLogBytes(64 << 10);
    private static final RaftOptions LINES = RAW.machine(LineMachine.TYPE, LineMachine::new);

    private final MemoryArchive store = new MemoryArchive();
    private final Random random = new Random(1);
    private SimulatedCluster cluster;
    private SimulatedArchivers archivers;

    private void start(int members, RaftOptions options, Upkeep upkeep) {
        cluster = SimulatedCluster.of(members, 1, options);
        archivers = new SimulatedArchivers(cluster, machine -> store, upkeep);
        archivers.round();
    }

    /** Returns the command's index. */
    private long write(String command) {
        String result =
                cluster.await(member(cluster.leader()).machine(LineMachine.TYPE).submitAsync(command));
        return Long.parseLong(result.split(" ", 2)[0]);
    }

    private String noise(int bytes) {
        byte[] noise = new byte[bytes / 2];
        random.nextBytes(noise);
        return HexFormat.of().formatHex(noise);
    }

    /** Writes about 100 kB, and has every member compact its log. Returns the first index. */
    private long writeAndCompact() {
        long first = write(noise(10_000));
        for (int i = 0; i < 9; i++) {
            write(noise(10_000));
        }
        cluster.runFor(1_000);
        cluster.machines().forEach(machine -> cluster.await(member(machine).compactAsync()));
        cluster.runFor(1_000);
        return first;
    }

    private static Vitals vitals(SimulatedMachine machine) {
        return member(machine).status().vitals();
    }

    private static List<String> failures(SimulatedMachine machine) {
        return member(machine).status().ownFailures().stream()
                .filter(failure -> failure.kind() == Status.Failure.Kind.ARCHIVE)
                .map(Status.Failure::message)
                .toList();
    }

    private Archive.Point find(Object point) throws IOException {
        return store.reader().find(RestoreTarget.parse(point.toString(), null));
    }

    private List<String> restore(Object point) throws IOException {
        return LineMachine.restore(store.reader(), find(point));
    }

    @Test
    void idleClusterMakesNoRequestAndABusyOneMakesOneForEachInterval() {
        start(3, LINES, USUAL);
        archivers.round(); // the followers check their access
        store.requests.clear();

        archivers.round();
        assertThat(store.requests).isEmpty();

        write("a");
        write("b");
        archivers.round();
        assertThat(store.requests).containsExactly("put");
        assertThat(cluster.machines())
                .map(machine -> vitals(machine).archive().lagMs())
                .containsOnly(0L);
    }

    @Test
    void outageDelaysNoWriteShowsAsLagAndLeavesNoGap() throws IOException {
        start(3, LINES, USUAL);
        store.goDown();
        long first = writeAndCompact();
        cluster.runFor(MINUTE_MS);
        archivers.round();

        assertThat(failures(cluster.leader())).singleElement().asString().contains("The bucket is down.");
        for (SimulatedMachine machine : cluster.machines()) {
            assertThat(vitals(machine).archive().lagMs()).isBetween(MINUTE_MS, MINUTE_MS + 10_000);
            assertThat(vitals(machine).storage().firstIndex()).isLessThanOrEqualTo(first);
        }

        store.comeBack();
        archivers.round();
        archivers.round();

        assertThat(store.spans()).hasSize(1);
        assertThat(restore(first)).hasSize(1);
        for (SimulatedMachine machine : cluster.machines()) {
            assertThat(failures(machine)).isEmpty();
            assertThat(vitals(machine).archive().lagMs()).isZero();
            assertThat(vitals(machine).storage().firstIndex()).isGreaterThan(first);
        }
    }

    @Test
    void longOutageEndsWithANewBaseAndAListedGap() throws IOException {
        start(3, LINES, USUAL);
        long kept = write("kept");
        archivers.round();
        store.goDown();
        long lost = writeAndCompact();
        cluster.runFor(11 * MINUTE_MS);
        assertThat(cluster.machines())
                .allMatch(machine -> vitals(machine).storage().firstIndex() > lost);

        store.comeBack();
        write("after");
        archivers.round();

        assertThat(store.spans()).hasSize(2);
        assertThat(restore(kept)).containsExactly("kept");
        assertThat(restore("latest")).hasSize(12).endsWith("after");
        assertThatThrownBy(() -> find(lost + 1))
                .isInstanceOf(InvalidDataException.class)
                .hasMessageContainingAll("are missing", "last good point before it is " + find(kept));
        assertThat(store.reader().verify(Archive.Progress.NONE)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void outageDoesNotFillTheDisk(boolean isRaw) {
        RaftOptions options = isRaw ? RAW.retainBytes(1 << 20) : RAW.machine(Sink.TYPE, Sink::new);
        start(1, options.catchUpLogBytes(1 << 30).segmentBytes(256 << 10), USUAL);
        SimulatedMachine machine = cluster.leader();
        long capacity = 40 << 20;
        machine.disk().setCapacity(capacity);
        store.goDown();

        long mostUsed = 0;
        for (int i = 0; i < 600; i++) {
            byte[] payload = noise(100_000).getBytes(UTF_8);
            CompletableFuture<?> write = isRaw
                    ? member(machine).log().appendAsync(payload)
                    : member(machine).machine(Sink.TYPE).submitAsync(payload);
            cluster.await(write);
            cluster.runFor(50);
            if (i % 100 == 0) {
                archivers.step(machine);
            }
            mostUsed = Math.max(mostUsed, machine.disk().used());
        }

        assertThat(mostUsed).isBetween(capacity / 8, capacity * 3 / 4);
    }

    /** Has no state, so that only its log takes disk space. */
    private static final class Sink implements StateMachine<byte[], byte[]> {
        static final MachineType<byte[], byte[]> TYPE = new MachineType<>("sink", Codec.bytes(), Codec.bytes());

        @Override
        public byte[] apply(CommandContext context, byte[] command) {
            return new byte[0];
        }

        @Override
        public void snapshot(OutputStream out) {}

        @Override
        public void restore(InputStream in) {}
    }

    @Test
    void newLeaderContinuesWithoutAGapAlthoughItHasCompacted() throws IOException {
        start(3, LINES, USUAL);
        long first = writeAndCompact();
        cluster.leader().crash();
        cluster.runFor(10_000);
        cluster.machines().forEach(archivers::step);

        assertThat(store.bases()).hasSize(1);
        assertThat(restore(first)).hasSize(1);
        assertThat(restore("latest")).hasSize(10);
    }

    @Test
    void lastSurvivorUploadsWhatItHasApplied() throws IOException {
        start(3, LINES, USUAL);
        write("last");
        cluster.runFor(1_000);
        SimulatedMachine survivor = cluster.othersThan(cluster.leader()).getFirst();
        cluster.othersThan(survivor).forEach(SimulatedMachine::crash);
        cluster.runFor(30_000);
        archivers.step(survivor);

        assertThat(restore("latest")).containsExactly("last");
    }

    @Test
    void followerUploadsIfTheLeaderHasNoArchive() throws IOException {
        start(3, Raft.options().machine(LineMachine.TYPE, LineMachine::new), USUAL);
        cluster.restart(cluster.othersThan(cluster.leader()).getFirst(), options -> options.archive("unused"));
        write("a");
        cluster.runFor(10_000);
        archivers.round();

        assertThat(vitals(cluster.leader()).archive()).isEqualTo(new Vitals.Archive(-1, -1));
        assertThat(member(cluster.leader()).status().failures())
                .singleElement()
                .asString()
                .contains("Give every member the option");
        assertThat(restore("latest")).containsExactly("a");
    }

    @Test
    void followersReportADirectoryThatIsNotShared() {
        cluster = SimulatedCluster.of(3, 1, LINES);
        archivers = new SimulatedArchivers(cluster, machine -> new MemoryArchive(), USUAL);
        archivers.round();
        archivers.round();

        assertThat(failures(cluster.leader())).isEmpty();
        for (SimulatedMachine follower : cluster.othersThan(cluster.leader())) {
            assertThat(failures(follower)).singleElement().asString().contains("does not find what the leader");
        }
    }

    @Test
    void newBaseFollowsOnceTheRunsOutweighTheLastOne() {
        start(1, LINES, new Upkeep(7 * DAY_MS, 20_000));
        write(noise(30_000)); // about half of that is stored
        archivers.round();
        assertThat(store.bases()).hasSize(1);

        write(noise(30_000));
        archivers.round();
        assertThat(store.bases()).hasSize(2);

        write(noise(50_000));
        archivers.round();
        archivers.round();
        assertThat(store.bases()).as("the runs are lighter than the new base").hasSize(2);
    }

    @Test
    void leaderChangeJustAfterANewBaseLeavesNoGap() throws IOException {
        start(3, LINES, new Upkeep(7 * DAY_MS, 1_000));
        write(noise(30_000));
        archivers.step(cluster.leader());
        long between = write("between the run and the base");
        write("in the base");
        archivers.finishBases();
        assertThat(store.spans()).hasSize(2);

        cluster.await(member(cluster.leader()).transferLeadershipAsync());
        archivers.round();

        assertThat(store.spans()).hasSize(1);
        assertThat(restore(between)).hasSize(2);
    }

    @Test
    void retentionKeepsEveryPointOfItsPeriodAndAllOfOtherClusters() throws IOException {
        String foreign = "f".repeat(32) + "/0000000000000000001-0000000000000000001-1-1-1-00000000.backup.gz";
        start(1, LINES, new Upkeep(5 * MINUTE_MS, 16 << 20));
        store.objects.put(foreign, new byte[1]);
        List<Long> indexes = new ArrayList<>();
        for (int minute = 0; minute < 20; minute++) {
            indexes.add(write("minute " + minute));
            archivers.round();
            cluster.runFor(MINUTE_MS - 3_000);
        }
        cluster.runFor(60 * MINUTE_MS);
        archivers.round();

        assertThat(store.objects.remove(foreign)).isNotNull();
        assertThat(store.bases()).hasSizeBetween(1, 3);
        assertThat(restore(indexes.get(14))).hasSize(15);
        assertThat(restore("latest")).hasSize(20);
        assertThatThrownBy(() -> find(indexes.get(5))).hasMessageContaining("does not have the point");
    }

    @ParameterizedTest
    @ValueSource(strings = {"2099-01-01T00:00:00Z", "1970-01-02T00:00:00Z"})
    void wrongClockDeletesNothing(Instant wrong) throws IOException {
        start(1, LINES, new Upkeep(7 * DAY_MS, 1_000));
        long first = write("first");
        archivers.round();
        Instant right = cluster.leader().date();

        cluster.leader().setDate(wrong);
        for (int i = 0; i < 4; i++) {
            write(noise(20_000));
            archivers.round();
        }
        cluster.leader().setDate(right.plusSeconds(60));
        write("last");
        archivers.round();

        assertThat(store.bases()).hasSizeGreaterThan(1);
        assertThat(store.requests).doesNotContain("delete");
        assertThat(restore(first)).containsExactly("first");
        assertThat(restore("latest")).endsWith("last");
    }

    @Test
    void timeSelectsTheLastEntryBeforeIt() throws IOException {
        start(3, LINES, USUAL);
        List<Instant> times = new ArrayList<>();
        for (int i = 0; i < 6; i++) {
            write("write " + i);
            cluster.runFor(100);
            times.add(cluster.leader().date());
            cluster.runFor(100);
            if (i == 2) {
                archivers.round();
            }
        }
        write("later");
        archivers.round();

        for (int i = 0; i < times.size(); i++) {
            assertThat(restore(times.get(i))).hasSize(i + 1);
        }
        assertThatThrownBy(() -> find(cluster.leader().date()))
                .as("the archive cannot know that no write has followed")
                .hasMessageContainingAll("does not have the point", "use latest");
    }

    @Test
    void entriesThatACrashKeptFromTheArchiveKeepTheirDates() throws IOException {
        start(1, LINES, USUAL);
        SimulatedMachine machine = cluster.leader();
        Instant written = machine.date();
        long index = write("before the crash");
        machine.crash();
        cluster.runFor(60 * MINUTE_MS);
        cluster.up(machine, MemberBootstrap.Intent.RESUME);
        cluster.runFor(10_000);
        archivers.round();

        assertThat(find(index).date()).isBetween(written.minusSeconds(1), written.plusSeconds(1));
    }

    @Test
    void timeThatAClockHasShownTwiceNeedsAChoice() throws IOException {
        start(1, LINES, USUAL);
        SimulatedMachine machine = cluster.leader();
        Instant start = machine.date();
        List<Long> candidates = new ArrayList<>();
        for (int pass = 0; pass < 2; pass++) {
            machine.setDate(start);
            candidates.add(write("before"));
            cluster.runFor(MINUTE_MS);
            write("after");
        }
        archivers.round();

        assertThatThrownBy(() -> find(start.plusSeconds(30)))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContainingAll("several points", "@" + candidates.get(0), "@" + candidates.get(1));
    }

    @Test
    void emptiedArchiveIsFilledAgainWithinAnHour() throws IOException {
        start(1, LINES, USUAL);
        write("a");
        archivers.round();
        store.objects.clear();
        write("b");
        archivers.round();
        cluster.runFor(60 * MINUTE_MS);
        archivers.round();

        assertThat(restore("latest")).containsExactly("a", "b");
    }
}

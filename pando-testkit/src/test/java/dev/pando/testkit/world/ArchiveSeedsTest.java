package dev.pando.testkit.world;

import static dev.pando.testkit.world.SimulatedCluster.member;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pando.Archive;
import dev.pando.CompactionPolicy;
import dev.pando.Consistency;
import dev.pando.Raft;
import dev.pando.RaftOptions;
import dev.pando.archive.ArchiveReader;
import dev.pando.archive.RestoreTarget;
import dev.pando.archive.Upkeep;
import dev.pando.runtime.bootstrap.MemberBootstrap;
import java.io.IOException;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Runs writes, leader changes, crashes, partitions, compactions, failing uploads and retention at random. A restore to
 * each acknowledged index must then equal the cluster's state at that index. Runs a few seeds, or
 * {@code -Dpando.seeds=COUNT} of them from {@code -Dpando.seed=FIRST}.
 */
@Tag("extended")
final class ArchiveSeedsTest {
    private static final long FIRST_SEED = Long.getLong("pando.seed", 0);
    private static final int SEEDS = Integer.getInteger("pando.seeds", 6);
    private static final int SEEDS_FOR_GOALS = 100;
    private static final int STEPS = 150;
    private static final long OUTAGE_MS = 11 * 60_000;
    private static final Set<Goal> REACHED = EnumSet.noneOf(Goal.class);

    private enum Goal {
        GAP,
        EXPIRED_WRITE,
        SEVERAL_BASES,
        OVERLAPPING_RUNS
    }

    /** @param sentMs the virtual time at which the write was submitted */
    private record Acknowledged(long index, int lines, String command, long sentMs) {}

    private final MemoryArchive store = new MemoryArchive();
    private final List<Acknowledged> acknowledged = new ArrayList<>();
    private SplittableRandom random;
    private SimulatedCluster cluster;
    private SimulatedArchivers archivers;
    private long retentionMs;
    private int commands;

    /** Whether a member had to give up its log, or has received a snapshot in its place. */
    private boolean mayHaveGap;

    static LongStream seeds() {
        return LongStream.range(FIRST_SEED, FIRST_SEED + SEEDS);
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void restoreToEachAcknowledgedIndexEqualsTheModel(long seed) throws IOException {
        start(seed);
        store.fault = this::disturbRequest;
        for (int step = 0; step < STEPS; step++) {
            act();
            cluster.runFor(random.nextInt(300));
            if (step == STEPS / 2 && seed % 4 == 0) {
                outlastTheLog();
            }
        }
        settle();

        checkRestores();
    }

    private void start(long seed) {
        random = new SplittableRandom(seed);
        retentionMs = seed % 3 == 0 ? 20_000 : Long.MAX_VALUE;
        RaftOptions options = Raft.options()
                .archive("unused")
                .segmentBytes(8 << 10)
                .catchUpLogBytes(64 << 10)
                .compaction(CompactionPolicy.bySize(8 << 10))
                .machine(LineMachine.TYPE, LineMachine::new);
        cluster = SimulatedCluster.of(3, seed, options);
        archivers = new SimulatedArchivers(cluster, machine -> store, new Upkeep(retentionMs, /* minRunBytes= */ 500));
        archivers.round();
    }

    private SimulatedMachine anyMachine() {
        return cluster.machines().get(random.nextInt(cluster.machines().size()));
    }

    private void act() {
        SimulatedMachine machine = anyMachine();
        switch (random.nextInt(20)) {
            case 0 -> restart(machine);
            case 1 -> member(machine).transferLeadershipAsync();
            case 2 -> isolate(machine);
            case 3, 4 -> member(machine).compactAsync();
            case 5 -> archivers.finishBases();
            case 6, 7, 8, 9, 10, 11 -> archivers.step(machine);
            default -> write(machine, random.nextInt(600));
        }
    }

    private void write(SimulatedMachine machine, int padding) {
        commands++;
        String command = commands + "x".repeat(padding);
        long sentMs = cluster.nowMillis();
        member(machine).machine(LineMachine.TYPE).submitAsync(command).thenAccept(result -> {
            String[] parts = result.split(" ", 2);
            acknowledged.add(new Acknowledged(Long.parseLong(parts[0]), Integer.parseInt(parts[1]), command, sentMs));
        });
    }

    private void restart(SimulatedMachine machine) {
        noteSnapshots();
        machine.crash();
        cluster.runFor(random.nextInt(3_000));
        cluster.up(machine, MemberBootstrap.Intent.RESUME);
    }

    private void noteSnapshots() {
        mayHaveGap |= cluster.machines().stream()
                .anyMatch(each -> member(each).status().vitals().storage().snapshotsReceived() > 0);
    }

    /** A member without a leader uploads too. */
    private void isolate(SimulatedMachine machine) {
        cluster.cutOff(machine, cluster.othersThan(machine));
        for (int second = random.nextInt(10); second > 0; second--) {
            write(anyMachine(), 10);
            cluster.runFor(1_000);
        }
        archivers.step(machine);
        cluster.network().healAll();
    }

    /** A request may fail, or take so long that the leader changes and another member uploads meanwhile. */
    private void disturbRequest() throws IOException {
        switch (random.nextInt(12)) {
            case 0 -> throw new IOException("The request failed.");
            case 1 -> {
                write(anyMachine(), 10);
                member(anyMachine()).transferLeadershipAsync();
                cluster.runFor(1_500);
                cluster.machines().forEach(archivers::step);
            }
            default -> cluster.runFor(random.nextInt(50));
        }
    }

    private void outlastTheLog() {
        store.goDown();
        for (int i = 0; i < 12; i++) {
            write(anyMachine(), 10_000);
            cluster.runFor(300);
        }
        cluster.machines().forEach(machine -> member(machine).compactAsync());
        cluster.runFor(OUTAGE_MS);
        mayHaveGap = true;
        store.fault = this::disturbRequest;
    }

    private void settle() {
        store.comeBack();
        cluster.runFor(40_000); // longer than any call's timeout
        for (int round = 0; round < 6; round++) { // a base that has failed is not repeated at once
            archivers.round();
        }
        noteSnapshots();
    }

    private void checkRestores() throws IOException {
        SimulatedMachine leader = cluster.leader();
        List<String> model = cluster.await(
                        member(leader).machine(LineMachine.TYPE).readAsync("", Consistency.LINEARIZABLE))
                .lines()
                .toList();
        ArchiveReader archive = store.reader();
        List<Archive.Span> spans = archive.spans();
        assertThat(archive.verify(Archive.Progress.NONE)).isEmpty();
        assertThat(LineMachine.restore(archive, archive.find(RestoreTarget.parse("latest", null))))
                .isEqualTo(model);
        assertThat(member(leader).status().vitals().archive().lagMs()).isZero();
        assertThat(acknowledged).hasSizeGreaterThan(10);
        for (Acknowledged write : acknowledged) {
            checkRestore(archive, spans, write, model);
        }
        noteGoals(spans);
    }

    private void checkRestore(ArchiveReader archive, List<Archive.Span> spans, Acknowledged write, List<String> model)
            throws IOException {
        RestoreTarget target = RestoreTarget.parse(Long.toString(write.index()), null);
        boolean isListed = spans.stream()
                .anyMatch(span -> span.first().index() <= write.index()
                        && write.index() <= span.last().index());
        if (isListed) {
            assertThat(LineMachine.restore(archive, archive.find(target)))
                    .as("the state at index %d", write.index())
                    .isEqualTo(model.subList(0, write.lines()))
                    .endsWith(write.command());
            return;
        }
        assertThatThrownBy(() -> archive.find(target)).hasMessageContaining(target.text());
        if (write.index() > spans.getFirst().first().index()) {
            assertThat(mayHaveGap)
                    .as("a cause for the gap at %d in %s", write.index(), spans)
                    .isTrue();
            REACHED.add(Goal.GAP);
        } else {
            assertThat(cluster.nowMillis() - write.sentMs())
                    .as("the age of a deleted write")
                    .isGreaterThan(retentionMs);
            REACHED.add(Goal.EXPIRED_WRITE);
        }
    }

    private void noteGoals(List<Archive.Span> spans) {
        if (store.bases().size() > spans.size()) {
            REACHED.add(Goal.SEVERAL_BASES);
        }
        List<String> firstIndexes = store.objects.keySet().stream()
                .filter(name -> name.endsWith(".run"))
                .map(name -> name.split("-", 2)[0])
                .toList();
        if (Set.copyOf(firstIndexes).size() < firstIndexes.size()) {
            REACHED.add(Goal.OVERLAPPING_RUNS);
        }
    }

    @AfterAll
    static void longRunReachesEveryGoal() {
        if (SEEDS >= SEEDS_FOR_GOALS) {
            assertThat(REACHED).containsExactly(Goal.values());
        }
    }
}

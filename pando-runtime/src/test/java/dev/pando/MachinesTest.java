package dev.pando;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import dev.pando.testsupport.RealClock;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** State machines on real members. */
@Tag("real-clock")
final class MachinesTest {
    private static final Codec<Long> LONGS = Codec.longs();

    @TempDir
    Path dir;

    private RaftOptions options(String name, Supplier<WordCount> machine) {
        return TestOptions.realClock()
                .dataDir(dir.resolve(name))
                .segmentBytes(8 << 10)
                .compaction(CompactionPolicy.bySize(16 << 10))
                .machine(WordCount.TYPE, machine);
    }

    private RaftOptions options(String name) {
        return options(name, WordCount::new);
    }

    /** Submits the commands without waiting between them, and returns their results in order. */
    private static List<Long> submitAll(Machine<String, Long> machine, String word, int count) {
        List<CompletableFuture<Long>> all = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            all.add(machine.submitAsync(word));
        }
        return all.stream().map(CompletableFuture::join).toList();
    }

    @Test
    void commandsTakeEffectOnceInOrderOnAllMembers() {
        try (Member first = options("a").start(":0");
                Member second = options("b").join(":0", List.of(first.self().address()))) {
            Machine<String, Long> onLeader = first.machine(WordCount.TYPE);
            Machine<String, Long> onFollower = second.machine(WordCount.TYPE);
            assertThat(onLeader.submit("tree")).isEqualTo(1);
            assertThat(onFollower.submit("tree")).isEqualTo(2);
            assertThat(submitAll(onFollower, "tree", 3)).containsExactly(3L, 4L, 5L);
            assertThat(onLeader.read("tree")).isEqualTo(5);
            assertThat(onFollower.read("tree")).isEqualTo(5);
            assertThat(onFollower.read("root")).isZero();
            assertThat(onFollower.read("tree", Consistency.LOCAL)).isEqualTo(5);
        }
    }

    @Test
    void rejectedCommandDoesNotHaltTheStateMachine() {
        try (Member member = options("a").start(":0")) {
            Machine<String, Long> machine = member.machine(WordCount.TYPE);
            assertThatExceptionOfType(CommandRejectedException.class)
                    .isThrownBy(() -> machine.submit("!"))
                    .withMessage("'!' is no word.")
                    .satisfies(e -> assertThat(e.mayHaveTakenEffect()).isFalse());
            assertThat(machine.submit("tree")).isEqualTo(1);
            assertThat(member.status().machines().orElseThrow().haltedIndex()).isZero();
        }
    }

    /** The state machine halts at the failing entry and skips nothing. A corrected implementation resumes there. */
    @Test
    void exceptionHaltsTheStateMachineAtTheFailingEntry() {
        long index;
        try (Member member = options("a").start(":0")) {
            Machine<String, Long> machine = member.machine(WordCount.TYPE);
            machine.submit("tree");
            CompletableFuture<Long> failing = machine.submitAsync("?");
            CompletableFuture<Long> next = machine.submitAsync("tree");
            MachineHaltedException halted =
                    (MachineHaltedException) failing.handle((r, e) -> e).join();
            assertThat(halted)
                    .hasMessageContaining("machine words failed to apply entry " + halted.index())
                    .hasRootCauseMessage("What is '?'?");
            assertThat(halted.mayHaveTakenEffect()).isTrue();
            assertThat(next).failsWithin(RealClock.TIMEOUT);
            index = halted.index();
            assertThat(member.status().machines())
                    .contains(new MachinesStatus(
                            index - 1,
                            index,
                            halted.getMessage(),
                            List.of(new MachinesStatus.MachineStatus(
                                    "words", "", "halted", index, halted.getMessage()))));
            assertThat(machine.read("tree", Consistency.LOCAL)).isEqualTo(1);
            assertThatExceptionOfType(MachineHaltedException.class)
                    .isThrownBy(() -> machine.read("tree"))
                    .satisfies(e -> assertThat(e.index()).isEqualTo(halted.index()));
        }
        try (Member member = options("a", () -> new WordCount() {
                    @Override
                    public Long apply(CommandContext context, String word) {
                        return word.startsWith("?") ? -1L : super.apply(context, word);
                    }
                })
                .resume(":0")) {
            assertThat(member.machine(WordCount.TYPE).read("tree")).isEqualTo(2);
            assertThat(member.status().machines().orElseThrow().haltedIndex()).isZero();
        }
    }

    /** Commands that are submitted together form runs in the log. The halt occurs in the middle of a run. */
    @Test
    void batchIsAppliedUpToTheCommandThatHalts() {
        try (Member member = options("a").compaction(CompactionPolicy.never()).start(":0")) {
            Machine<String, Long> machine = member.machine(WordCount.TYPE);
            List<CompletableFuture<String>> outcomes = IntStream.range(0, 200)
                    .mapToObj(i -> machine.submitAsync(i == 100 ? "?" : "tree")
                            .handle((count, e) ->
                                    e == null ? count.toString() : e.getClass().getSimpleName()))
                    .toList();

            assertThat(outcomes.stream().map(CompletableFuture::join))
                    .isEqualTo(IntStream.range(0, 200)
                            .mapToObj(i -> i < 100 ? String.valueOf(i + 1) : "MachineHaltedException")
                            .toList());
            assertThat(machine.read("tree", Consistency.LOCAL)).isEqualTo(100);

            member.skip(member.status().machines().orElseThrow().haltedIndex());
            assertThat(machine.read("tree")).isEqualTo(199);
        }
    }

    @Test
    @SuppressWarnings("try") // closing is what is tested
    @Tag("extended")
    void closingInMidBatchReturnsTheResultsOfAppliedCommands() {
        CompletableFuture<Void> applying = new CompletableFuture<>();
        CompletableFuture<Void> proceed = new CompletableFuture<>();
        Supplier<WordCount> slow = () -> new WordCount() {
            @Override
            public Long apply(CommandContext context, String word) {
                Long count = super.apply(context, word);
                if (count == 100) {
                    applying.complete(null);
                    proceed.join();
                }
                return count;
            }
        };
        // The close waits for at least two election timeouts. A lone member cannot lose an election.
        RaftOptions options = options("a", slow).electionTimeout(Duration.ofMillis(2500));
        try (Member member = options.compaction(CompactionPolicy.never()).start(":0")) {
            Machine<String, Long> machine = member.machine(WordCount.TYPE);
            List<CompletableFuture<Long>> counts = IntStream.range(0, 200)
                    .mapToObj(i -> machine.submitAsync("tree").exceptionally(MachinesTest::zeroIfStopped))
                    .toList();
            applying.join();

            // A read that waits fails as soon as the member stops.
            CompletableFuture<Long> read =
                    machine.readAsync("tree", Consistency.LOCAL).whenComplete((count, e) -> proceed.complete(null));
            member.close();

            assertThat(read.handle((count, e) -> e.getCause()).join()).isInstanceOf(ClosedException.class);
            // The stopping member may interrupt the blocked call before it proceeds, and then discards its result.
            int lastWithResult = counts.get(99).join() == 0 ? 99 : 100;
            assertThat(counts.stream().map(CompletableFuture::join))
                    .isEqualTo(IntStream.rangeClosed(1, 200)
                            .mapToObj(i -> i <= lastWithResult ? i : 0L)
                            .toList());
        }
    }

    /** The type of the exception depends on how far the command had progressed. */
    private static long zeroIfStopped(Throwable failure) {
        assertThat(failure).isInstanceOfAny(OutcomeUnknownException.class, ClosedException.class);
        return 0;
    }

    @Test
    @Tag("extended")
    void skippingAHaltingCommandResumesAllMembers() {
        try (Member first = options("a").start(":0");
                Member second = options("b").join(":0", List.of(first.self().address()))) {
            Machine<String, Long> onLeader = first.machine(WordCount.TYPE);
            Machine<String, Long> onFollower = second.machine(WordCount.TYPE);
            onLeader.submit("tree");
            assertThatExceptionOfType(MachineHaltedException.class).isThrownBy(() -> onLeader.submit("?"));
            assertThatExceptionOfType(MachineHaltedException.class).isThrownBy(() -> onFollower.read("tree"));
            long index = second.status().machines().orElseThrow().haltedIndex();
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> second.skip(index + 1))
                    .withMessageContaining("are halted at " + index);
            second.skip(index);
            assertThat(onFollower.submit("tree")).isEqualTo(2);
            assertThat(onLeader.read("tree")).isEqualTo(2);
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> first.skip(index))
                    .withMessageContaining("are not halted");
        }
    }

    @Test
    void snapshotRestoresTheStateOnJoinAndResume() {
        assertSnapshotRestoresState(WordCount::new);
    }

    @Test
    @Tag("extended")
    void snapshotOfAViewRestoresTheStateOnJoinAndResume() {
        assertSnapshotRestoresState(WordCount.WithView::new);
    }

    private static boolean isCompacted(Member member) {
        Optional<Snapshot> snapshot = member.log().snapshot();
        snapshot.ifPresent(Snapshot::close);
        return snapshot.isPresent();
    }

    private void assertSnapshotRestoresState(Supplier<WordCount> machine) {
        try (Member member = options("a", machine).start(":0")) {
            long expected = 0;
            Machine<String, Long> words = member.machine(WordCount.TYPE);
            while (!isCompacted(member)) { // each round exceeds the compaction threshold
                submitAll(words, "tree", 500);
                expected += 500;
            }
            assertThat(words.read("tree")).isEqualTo(expected);
            try (Member joined =
                    options("b", machine).join(":0", List.of(member.self().address()))) {
                assertThat(joined.machine(WordCount.TYPE).read("tree")).isEqualTo(expected);
                assertThat(joined.machine(WordCount.TYPE).submit("tree")).isEqualTo(expected + 1);
                joined.leave();
            }
        }
        try (Member member = options("a", machine).resume(":0")) {
            assertThat(member.machine(WordCount.TYPE).read("tree") % 500).isEqualTo(1);
        }
    }

    @Test
    @Tag("extended")
    void rawAppendCompactionAndUnknownStateMachineAreRejected() {
        try (Member member = options("a").start(":0")) {
            assertThatIllegalStateException()
                    .isThrownBy(() -> member.log().append(new byte[1]))
                    .withMessageContaining("Submit commands");
            assertThatIllegalStateException()
                    .isThrownBy(() -> member.log().compact(1, List.of()))
                    .withMessageContaining("can't be appended to or compacted");
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> member.machine(new MachineType<>("other", Codec.strings(), LONGS)))
                    .withMessageContaining("no state machine 'other'")
                    .withMessageContaining("Registered state machines: words");
        }
    }

    @Test
    @Tag("extended")
    void resumingWithoutTheClustersStateMachineIsRejected() {
        try (Member member = options("a").start(":0")) {
            member.machine(WordCount.TYPE).submit("tree");
        }
        assertThatExceptionOfType(InvalidDataException.class)
                .isThrownBy(
                        () -> TestOptions.realClock().dataDir(dir.resolve("a")).resume(":0"))
                .withMessageEndingWith(
                        "The cluster has state machine 'words', which this member lacks. Register it with RaftOptions.machine.");
    }

    @Test
    @Tag("extended")
    void duplicateOrBlankStateMachineNameIsRejected() {
        RaftOptions options = TestOptions.realClock().machine(WordCount.TYPE, WordCount::new);
        assertThatIllegalArgumentException()
                .isThrownBy(() -> options.machine(WordCount.TYPE, WordCount::new))
                .withMessageContaining("'words' is already registered");
        assertThatIllegalArgumentException().isThrownBy(() -> new MachineType<>(" ", LONGS, LONGS));
    }
}

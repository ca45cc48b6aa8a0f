package dev.pando.ondisk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pando.Codec;
import dev.pando.CommandContext;
import dev.pando.CompactionPolicy;
import dev.pando.MachineContext;
import dev.pando.MachineHaltedException;
import dev.pando.MachineType;
import dev.pando.Member;
import dev.pando.PandoClient;
import dev.pando.Queries;
import dev.pando.QueryFailedException;
import dev.pando.RaftOptions;
import dev.pando.StateMachine;
import dev.pando.testsupport.RealClock;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * When a member opens and closes state machine instances, releases their views, ends batches and runs concurrent reads.
 * The state machines record these events in {@link #calls}. After a command has thrown, the member replaces the
 * instance, so a halt also shows up as an "open" and a "close".
 */
final class LifecycleTest extends OnDiskFixture {

    private static final MachineType<String, Long> OTHER = new MachineType<>("other", Codec.strings(), Codec.longs());

    private class OnHeap implements StateMachine<String, Long>, AutoCloseable {
        OnHeap() {
            calls.add("open");
        }

        @Override
        public Long apply(CommandContext context, String command) {
            if (command.equals("fail")) {
                throw new IllegalStateException();
            }
            return 0L;
        }

        @Override
        public void snapshot(OutputStream out) throws IOException {
            calls.add("blocking snapshot");
        }

        @Override
        public void restore(InputStream in) {}

        @Override
        public void close() {
            calls.add("close");
        }
    }

    private class WithView extends OnHeap {
        @Override
        public Optional<View> view() {
            return Optional.of(new View() {
                @Override
                public void writeTo(OutputStream out) {
                    calls.add("view");
                }

                @Override
                public void release() {
                    calls.add("release");
                }
            });
        }
    }

    private class Traced extends FileCounter {
        Traced(MachineContext context) {
            super(context);
            calls.add("open");
        }

        @Override
        public void close() throws IOException {
            super.close();
            calls.add("close");
        }
    }

    @Test
    @Tag("extended")
    void instanceIsClosedBeforeItsSuccessorOpensAReceivedSnapshot() {
        Member leader = startWithCheckpoint("a", 3);
        Member replica = join(options("b", Traced::new), leader);
        assertThat(count(replica)).isEqualTo(3);

        replica.close();

        assertThat(calls).containsExactly("open", "close", "open", "close");
        assertThat(root.resolve("b/state-machines")).doesNotExist();
    }

    @Test
    void haltInterruptsACheckpointAndWaitsForItsTask() {
        CompletableFuture<Boolean> running = new CompletableFuture<>();
        Member member = start(options("a", context -> new Traced(context) {
            @Override
            public Callable<Set<Path>> checkpoint(Path empty) {
                return () -> {
                    running.complete(true);
                    try {
                        return new CompletableFuture<Set<Path>>().get();
                    } finally {
                        calls.add("task ended");
                    }
                };
            }
        }));
        add(member, 1);
        CompletableFuture<?> compaction = member.compactAsync();
        running.join();

        halt(member);

        assertThatThrownBy(compaction::get).hasMessageContaining("is being closed");
        assertThat(calls).containsExactly("open", "task ended", "close", "open");
    }

    @Test
    void retirementDeletesTheDirectoryAndTheNextSnapshotItsFiles() throws IOException {
        Member member = start(options("a").machine(OTHER, OnHeap::new));
        add(member, 2);
        compact(member);

        member.retire("counter");
        member.machine(OTHER).submit("add");
        compact(member);

        assertThat(root.resolve("a/state-machines")).isEmptyDirectory();
        assertThat(snapshotFiles("a", ".file")).isEmpty();
    }

    @Test
    void heapInstancesAreClosedOnce() {
        Member member = start(withoutStateMachine("a").machine(FileCounter.TYPE, OnHeap::new));
        halt(member);
        member.close();

        assertThat(calls).containsExactly("open", "open", "close", "close");
    }

    @Test
    void instanceThatTheFactoryReturnsAgainStaysOpen() {
        Member member = start(withoutStateMachine("a").machine(FileCounter.TYPE, Optional.of(new OnHeap())::get));
        halt(member);
        member.close();

        assertThat(calls).containsExactly("open", "blocking snapshot"); // the snapshot checks for state
    }

    @Test
    void instanceThatTheFactoryHoldsStaysOpenForTheNextStart() {
        OnHeap only = new OnHeap();
        Member member = start(withoutStateMachine("a").machine(FileCounter.TYPE, () -> only));
        add(member, 1);
        compact(member);
        Member restarted = restart(member);
        add(restarted, 1);
        restarted.close();

        assertThat(calls).containsExactly("open", "blocking snapshot", "blocking snapshot");
    }

    @Test
    void factoryThatNeedsItsPredecessorsLockIsCalledAgainAfterTheClose() {
        Member member = start(withoutStateMachine("a").machine(FileCounter.TYPE, () -> {
            if (calls.equals(List.of("open"))) {
                throw new IllegalStateException("locked");
            }
            return new OnHeap();
        }));
        halt(member);

        assertThat(calls).containsExactly("open", "close", "open");
    }

    @Test
    void stateMachineWithoutAViewDoesNotMakeTheOthersBlock() {
        Member member = start(withoutStateMachine("a")
                .machine(FileCounter.TYPE, WithView::new)
                .machine(OTHER, OnHeap::new));
        add(member, 1);
        member.machine(OTHER).submit("add");
        compact(member);

        assertThat(calls).containsExactly("open", "open", "blocking snapshot", "view", "release");
    }

    @Test
    void viewThatIsNeverWrittenIsReleased() {
        RaftOptions failingCheckpoint = options("a", context -> new FileCounter(context) {
            @Override
            public Callable<Set<Path>> checkpoint(Path empty) throws IOException {
                throw new IOException("broken");
            }
        });
        Member member = start(failingCheckpoint.machine(OTHER, WithView::new));
        add(member, 1);
        member.machine(OTHER).submit("add");

        assertThatThrownBy(() -> compact(member)).hasMessageContaining("broken");
        assertThat(calls).containsExactly("open", "release");
    }

    @Test
    void heapRegistrationOfACheckpointedStateMachineHaltsInsteadOfStartingEmpty() {
        startWithCheckpoint("a", 1).close();
        Member member = closedLater(
                withoutStateMachine("a").machine(FileCounter.TYPE, OnHeap::new).resume(LISTEN));

        assertThatThrownBy(() -> add(member, 1))
                .isInstanceOf(MachineHaltedException.class)
                .hasMessageContaining("machineInDirectory()");
    }

    @Test
    void failedBatchHaltsTheStateMachineAndARestartAppliesItOnce() {
        Member member = start(options("a", context -> new Traced(context) {
            @Override
            public void endBatch() {
                super.endBatch();
                throw new IllegalStateException("disk full");
            }
        }));
        add(member, 1);

        assertThatThrownBy(() -> count(member))
                .cause()
                .isInstanceOf(MachineHaltedException.class)
                .hasMessageContainingAll("endBatch()", "disk full");
        assertThat(calls).containsExactly("open", "close");
        member.close();
        Member resumed = closedLater(options("a").resume(LISTEN));
        assertThat(count(resumed)).isEqualTo(1);
    }

    @Test
    void slowReadsKeepTheirVersionsDelayNoCommandAndAreBounded() throws InterruptedException {
        CompletableFuture<Boolean> mayEnd = new CompletableFuture<>();
        int maxOpenReads = 256;
        CountDownLatch begun = new CountDownLatch(maxOpenReads);
        Member member = start(options("a", context -> new FileCounter(context) {
            @Override
            public Read<Long> beginRead(String query) {
                Read<Long> read = super.beginRead(query);
                begun.countDown();
                return () -> {
                    mayEnd.get();
                    return read.run();
                };
            }
        }));
        add(member, 1);
        List<CompletableFuture<Long>> reads =
                IntStream.range(0, 1_000).mapToObj(i -> read(member, "")).toList();
        begun.await();

        add(member, 1);
        mayEnd.complete(true);

        // The reads that began before the second command return 1. The others had to wait, and return 2.
        Map<Long, Long> readsByResult =
                reads.stream().collect(Collectors.groupingBy(CompletableFuture::join, Collectors.counting()));
        assertThat(readsByResult).isEqualTo(Map.of(1L, (long) maxOpenReads, 2L, 1_000L - maxOpenReads));
    }

    @Test
    void clientGetsTheResultOrExceptionOfAConcurrentRead() {
        Member member = start(options("a", context -> new FileCounter(context) {
            @Override
            public Read<Long> beginRead(String query) {
                if (query.isEmpty()) {
                    return super.beginRead(query);
                }
                return () -> {
                    throw new IOException(query);
                };
            }
        }));
        add(member, 2);
        try (PandoClient client = PandoClient.connect(List.of(member.self().address()))) {
            Queries<String, Long> queries = client.machine(FileCounter.TYPE).queries(FileCounter.QUERIES);

            assertThatThrownBy(() -> queries.read("unreadable"))
                    .isInstanceOf(QueryFailedException.class)
                    .hasMessageContaining("unreadable");
            assertThat(queries.read("")).isEqualTo(2);
            assertThat(queries.await("", RealClock.TIMEOUT)).contains(2L);
        }
    }

    @Test
    void commandKeepsItsTermWhenItIsReplayed() {
        RaftOptions options = options("a", context -> new FileCounter(context) {
            @Override
            public Long apply(CommandContext command, String text) {
                calls.add("term " + command.term());
                return 0L;
            }
        });
        Member member = start(options.compaction(CompactionPolicy.never()));
        add(member, 1);
        String first = "term " + member.term().number();
        Member restarted = restart(member);
        add(restarted, 1);
        String second = "term " + restarted.term().number();

        assertThat(calls).containsExactly(first, first, second);
        assertThat(second).isNotEqualTo(first);
    }
}

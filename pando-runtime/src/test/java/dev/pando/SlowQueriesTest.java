package dev.pando;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pando.testsupport.RealClock;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A slow query is cancelled without harm to its store, is not started again, and is named in a timeout. */
@Tag("real-clock")
@Tag("slow")
final class SlowQueriesTest {
    private static final String LISTEN = "127.0.0.1:0";
    private static final MachineType<Long, Long> TYPE = new MachineType<>("store", Codec.longs(), Codec.longs());
    private static final QueryType<Long, Long> REPORT = new QueryType<>(Codec.longs(), Codec.longs());
    private static final long FAST = 0;
    private static final long SLOW = 1;
    private static final long SLOW_COMMAND = -1;

    /** Actions repeat every 100 ms, so this many outlast the second after which Pando may interrupt a query. */
    private static final int ACTIONS_BEYOND_INTERRUPT = 20;

    @TempDir
    Path dir;

    private final CompletableFuture<Void> started = new CompletableFuture<>();
    private final CompletableFuture<Void> release = new CompletableFuture<>();
    private final CompletableFuture<Void> interrupted = new CompletableFuture<>();
    private final AtomicInteger slowRuns = new AtomicInteger();
    private volatile Optional<Boolean> mayInterrupt = Optional.empty();

    /** What a slow query does before it reads the store's file. */
    private volatile Runnable work = release::join;

    @AfterEach
    void unblock() {
        release.complete(null);
    }

    /** Shares one channel between commands and queries, as H2 does. An interrupted thread that uses it closes it. */
    private final class Store implements FileStateMachine<Long, Long>, ConcurrentQueryable<Long, Long>, AutoCloseable {
        private final FileChannel channel;

        Store(MachineContext context) {
            try {
                channel =
                        new RandomAccessFile(context.directory().resolve("rows").toFile(), "rw").getChannel();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        @Override
        public Long apply(CommandContext context, Long command) {
            if (command == SLOW_COMMAND) {
                started.complete(null);
                work.run();
            }
            try {
                return (long) channel.write(ByteBuffer.allocate(1));
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        @Override
        public Long query(Long speed) {
            if (speed == SLOW) {
                slowRuns.incrementAndGet();
                started.complete(null);
                work.run();
            }
            try {
                return channel.size();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        @Override
        public Optional<Boolean> mayInterruptQueries() {
            return mayInterrupt;
        }

        @Override
        public QueryType<Long, Long> queryType() {
            return REPORT;
        }

        @Override
        public Read<Long> beginRead(Long speed) {
            return () -> query(speed);
        }

        @Override
        public Optional<Boolean> hasInitialState() {
            return Optional.of(false);
        }

        @Override
        public Callable<Set<Path>> checkpoint(Path empty) {
            return Set::of;
        }

        @Override
        public void close() throws IOException {
            channel.close();
        }
    }

    private Member start() {
        return Raft.options()
                .dataDir(dir)
                .segmentBytes(64 << 10)
                .machineInDirectory(TYPE, Store::new)
                .start(LISTEN);
    }

    private static Queries<Long, Long> queries(Member member, PandoClient client, String caller, String kind) {
        Machine<Long, Long> machine = caller.equals("member") ? member.machine(TYPE) : client.machine(TYPE);
        return kind.equals("concurrent") ? machine.queries(REPORT) : machine;
    }

    private void blockUntilInterrupted() {
        try {
            new CountDownLatch(1).await();
        } catch (InterruptedException e) {
            interrupted.complete(null);
        }
    }

    /** Keeps the thread's interrupt status, so that the query's next use of the channel would close it. */
    private static void awaitActions(int count) {
        Semaphore actions = new Semaphore(0);
        Cancellation.current().onCancel(actions::release);
        actions.acquireUninterruptibly(count);
    }

    @ParameterizedTest
    @CsvSource({"member, plain", "member, concurrent", "client, plain", "client, concurrent"})
    void abandonedQueryOfAStoreIsCancelledButNotInterrupted(String caller, String kind) {
        CompletableFuture<Boolean> wasInterrupted = new CompletableFuture<>();
        work = () -> {
            awaitActions(ACTIONS_BEYOND_INTERRUPT);
            wasInterrupted.complete(Thread.currentThread().isInterrupted());
        };
        try (Member member = start();
                PandoClient client = PandoClient.connect(member.self().address())) {
            CompletableFuture<Long> read =
                    queries(member, client, caller, kind).readAsync(SLOW, Consistency.LINEARIZABLE);
            started.join();

            read.cancel(false);

            assertThat(wasInterrupted).succeedsWithin(RealClock.TIMEOUT).isEqualTo(false);
            assertThat(member.machine(TYPE).submit(1L)).isOne();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"plain", "concurrent"})
    void storeCanAskForInterrupts(String kind) {
        mayInterrupt = Optional.of(true);
        work = this::blockUntilInterrupted;
        try (Member member = start()) {
            CompletableFuture<Long> read = queries(member, null, "member", kind).readAsync(SLOW, Consistency.LOCAL);
            started.join();

            read.cancel(false);

            assertThat(interrupted).succeedsWithin(RealClock.TIMEOUT);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"plain", "concurrent"})
    void closeCancelsAQueryAndDiscardsItsResult(String kind) {
        AtomicBoolean wasCancelled = new AtomicBoolean();
        work = () -> {
            awaitActions(1);
            wasCancelled.set(Cancellation.current().isCancelled());
        };
        CompletableFuture<Long> read;
        try (Member member = start()) {
            read = queries(member, null, "member", kind).readAsync(SLOW, Consistency.LOCAL);
            started.join();
        }

        assertThat(wasCancelled).isTrue();
        assertThatThrownBy(read::join).hasCauseInstanceOf(ClosedException.class);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void closeCancelsTheQueriesThatHoldUpAnAcceptedCommand(boolean isAlreadyStuck) {
        work = () -> awaitActions(1);
        CompletableFuture<Long> running;
        CompletableFuture<Long> queued;
        CompletableFuture<Long> command;
        try (Member member = start()) {
            Machine<Long, Long> store = member.machine(TYPE);
            running = store.readAsync(SLOW, Consistency.LOCAL);
            started.join();
            queued = store.readAsync(SLOW, Consistency.LOCAL);
            command = store.submitAsync(1L);
            while (isAlreadyStuck && member.readiness().state() != Readiness.State.STUCK) {
                assertThatThrownBy(() -> store.read(FAST, Consistency.LOCAL, Duration.ofMillis(100)))
                        .isInstanceOf(NotDoneException.class);
            }
        }

        assertThat(command).succeedsWithin(RealClock.TIMEOUT).isEqualTo(1L);
        assertThatThrownBy(running::join).hasCauseInstanceOf(ClosedException.class);
        assertThatThrownBy(queued::join).hasCauseInstanceOf(ClosedException.class);
    }

    @ParameterizedTest
    @ValueSource(strings = {"plain", "concurrent"})
    void closeInterruptsAQueryThatIgnoresItsCancellation(String kind) {
        work = this::blockUntilInterrupted;
        try (Member member = start()) {
            CompletableFuture<Long> unused =
                    queries(member, null, "member", kind).readAsync(SLOW, Consistency.LOCAL);
            started.join();
        }

        assertThat(interrupted).isDone();
    }

    @ParameterizedTest
    @CsvSource({"member, plain", "member, concurrent", "client, plain", "client, concurrent"})
    void timeoutSaysThatTheQueryWasSlow(String caller, String kind) {
        try (Member member = start();
                PandoClient client = PandoClient.connect(member.self().address())) {
            Queries<Long, Long> queries = queries(member, client, caller, kind);
            queries.read(FAST);

            // The timeout is longer than the 3 s after which a client leaves a member that serves no query.
            assertThatThrownBy(() -> queries.read(SLOW, Duration.ofSeconds(7)))
                    .isExactlyInstanceOf(NotDoneException.class)
                    .hasMessageContaining("the caller's query was slow");

            assertThat(slowRuns).hasValue(1);
            unblock();
        }
    }

    /** Applications retry a read after a {@link NoLeaderException}, so only a slow query may change the type. */
    @Test
    void timeoutBehindACommandIsANoLeaderException() {
        try (Member member = start()) {
            CompletableFuture<Long> slow = member.machine(TYPE).submitAsync(SLOW_COMMAND);
            started.join();

            assertThatThrownBy(() -> member.machine(TYPE).read(FAST, Consistency.LOCAL, Duration.ofMillis(100)))
                    .isInstanceOf(NoLeaderException.class)
                    .hasMessageContaining("busy with other calls");

            unblock();
            assertThat(slow.join()).isOne();
        }
    }

    @Test
    void timeoutNamesTheSlowQueryThatIsAhead() {
        try (Member member = start()) {
            CompletableFuture<Long> slow = member.machine(TYPE).readAsync(SLOW, Consistency.LOCAL);
            started.join();

            assertThatThrownBy(() -> member.machine(TYPE).read(FAST, Consistency.LOCAL, Duration.ofMillis(100)))
                    .isExactlyInstanceOf(NotDoneException.class)
                    .hasMessageContaining("another query was slow");

            unblock();
            assertThat(slow.join()).isZero();
        }
    }
}

package dev.pando.service;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pando.HandlerFailedException;
import dev.pando.Host;
import dev.pando.HostOptions;
import dev.pando.Member;
import dev.pando.NotDoneException;
import dev.pando.QueryFailedException;
import dev.pando.Raft;
import dev.pando.RaftOptions;
import dev.pando.Status.Failure;
import dev.pando.testsupport.RealClock;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Checks that a member abandons a handler that ignores its interrupt, and keeps serving other calls. The tests block
 * real threads in command, query and deadline handlers.
 */
@Tag("extended")
@Tag("real-clock")
final class AbandonedRunsTest {
    private static final Table<String, String> NOTES = Table.of("notes", String.class, String.class);
    private static final Table<Due, Boolean> DUE = Table.of("due", Due.class, Boolean.class);
    private static final Duration TIMEOUT = Duration.ofSeconds(2);
    private static final Service SERVICE = Service.named("notes")
            .command("put", Put.class)
            .command("block", Block.class)
            .command("spin", Spin.class)
            .command("plan", Plan.class)
            .query("keys", Keys.class)
            .query("stall", Stall.class);

    @TempDir
    private Path dir;

    private final CompletableFuture<Boolean> released = new CompletableFuture<>();
    private final BlockingQueue<Thread> blocked = new LinkedBlockingQueue<>();
    private final BlockingQueue<Throwable> lateUses = new LinkedBlockingQueue<>();

    record Due(Instant time, String name) {}

    record Put(String name) implements Command<Void> {}

    record Block() implements Command<Void> {}

    record Spin() implements Command<Void> {}

    record Plan(List<String> names) implements Command<Void> {}

    record Keys() implements Query<List<String>> {}

    record Stall() implements Query<Boolean> {}

    @AfterEach
    void release() {
        released.complete(true);
    }

    /** Holds an open scan until the test releases it, and then tries to use the store again. */
    private boolean block(ReadTransaction tx) {
        boolean unused = tx.scan(NOTES).iterator().hasNext();
        blocked.add(Thread.currentThread());
        released.join();
        try {
            Thread.interrupted();
            tx.get(NOTES, "a");
        } catch (RuntimeException e) {
            lateUses.add(e);
        }
        return true;
    }

    private RaftOptions options(boolean isRocksDb, Duration timeout) {
        return SERVICE.transactional(isRocksDb ? Tables.inRocksDb(NOTES, DUE) : Tables.onHeap(NOTES, DUE))
                .handlerTimeout(timeout)
                .onVoidCommand(Put.class, (tx, put) -> tx.put(NOTES, put.name(), ""))
                .onVoidCommand(Block.class, (tx, block) -> {
                    tx.put(NOTES, "undone", "");
                    block(tx);
                })
                .onVoidCommand(Spin.class, (tx, spin) -> {
                    while (!released.isDone()) {
                        Thread.onSpinWait();
                    }
                })
                .onVoidCommand(
                        Plan.class,
                        (tx, plan) -> plan.names().forEach(name -> tx.put(DUE, new Due(Instant.EPOCH, name), true)))
                .onQuery(Keys.class, (tx, keys) -> tx.scan(NOTES).keys())
                .onQuery(Stall.class, (tx, stall) -> block(tx))
                .onDue(DUE, (tx, row) -> {
                    tx.put(NOTES, row.getKey().name(), "");
                    if (row.getKey().name().equals("blocks")) {
                        block(tx);
                    }
                })
                .register(Raft.options().segmentBytes(1 << 20));
    }

    private Member start(boolean isRocksDb, Duration timeout) {
        return options(isRocksDb, timeout).dataDir(dir).start("127.0.0.1:0");
    }

    private Thread awaitBlocked() throws InterruptedException {
        return blocked.poll(RealClock.TIMEOUT_MS, TimeUnit.MILLISECONDS);
    }

    private void assertLateUseFails(Thread thread) throws InterruptedException {
        release();
        thread.join(RealClock.TIMEOUT_MS);
        assertThat(thread.isAlive()).isFalse();
        assertThat(lateUses).isNotEmpty();
    }

    private void assertCommandIsAbandoned(Member member) throws InterruptedException {
        ServiceClient notes = SERVICE.of(member);
        CompletableFuture<Void> before = notes.submitAsync(new Put("a"));
        CompletableFuture<Void> endless = notes.submitAsync(new Block());
        notes.submit(new Put("b"));

        assertThat(before).succeedsWithin(RealClock.TIMEOUT);
        assertThatThrownBy(endless::join)
                .hasCauseInstanceOf(HandlerFailedException.class)
                .hasMessageContaining("timeout of 2000 ms");
        assertThat(member.status().failures()).singleElement().satisfies(failure -> {
            assertThat(failure.kind()).isEqualTo(Failure.Kind.HANDLER);
            assertThat(failure.message()).contains("command 'block'", "is blocked", "AbandonedRunsTest.block");
        });
        assertLateUseFails(awaitBlocked());
        notes.submit(new Put("c"));
        assertThat(notes.read(new Keys())).containsExactly("a", "b", "c");
        assertThat(blocked).as("further runs").isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void blockedCommandFailsAloneAndLosesTheStore(boolean isRocksDb) throws InterruptedException {
        try (Member member = start(isRocksDb, TIMEOUT)) {
            assertCommandIsAbandoned(member);
        }
    }

    @Test
    void blockedCommandOnAHostGivesItsPoolAnotherThread() throws InterruptedException {
        HostOptions oneThread = HostOptions.defaults().blockingGroups(name -> true, 1);
        try (Host host = Raft.options()
                .dataDir(dir)
                .host("127.0.0.1:0", name -> options(/* isRocksDb= */ false, TIMEOUT), oneThread)) {
            assertCommandIsAbandoned(host.start("notes"));
        }
    }

    @Test
    void blockingGroupsDoNotShareThreadsWithOtherTransactionalGroups() {
        HostOptions oneThread = HostOptions.defaults().blockingGroups(name -> name.equals("slow"), 1);
        RaftOptions options = options(/* isRocksDb= */ false, RealClock.TIMEOUT);
        try (Host host = Raft.options().dataDir(dir).host("127.0.0.1:0", name -> options, oneThread)) {
            release();
            for (String group : List.of("slow", "quick")) {
                ServiceClient notes = SERVICE.of(host.start(group));
                notes.submit(new Block());
                notes.read(new Stall());
            }

            assertThat(blocked)
                    .map(thread -> thread.getName().replaceAll("pando-host-\\d+-|-\\d+$", ""))
                    .containsExactly("blocking", "blocking-queries", "stores", "queries");
        }
    }

    @Test
    void spinningCommandIsRejectedWhileOthersRun() {
        try (Member member = start(/* isRocksDb= */ false, TIMEOUT)) {
            ServiceClient notes = SERVICE.of(member);

            assertThatThrownBy(() -> notes.submit(new Spin())).isInstanceOf(HandlerFailedException.class);
            assertThatThrownBy(() -> notes.submit(new Spin()))
                    .isInstanceOf(NotDoneException.class)
                    .hasMessageContainingAll("command 'spin'", "still uses a CPU");
            notes.submit(new Put("a"));
            assertThat(notes.read(new Keys())).containsExactly("a");
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void blockedDeadlineDelaysNeitherLaterRowsNorCommands(boolean isRocksDb) throws InterruptedException {
        try (Member member = start(isRocksDb, TIMEOUT)) {
            ServiceClient notes = SERVICE.of(member);
            notes.submit(new Plan(List.of("blocks", "later")));
            Thread thread = awaitBlocked();
            notes.submit(new Put("a"));

            assertThat(notes.await(new Keys(), keys -> keys.contains("later"), RealClock.TIMEOUT))
                    .contains(List.of("a", "later"));
            assertThat(member.status().failures())
                    .map(Failure::kind)
                    .containsExactly(Failure.Kind.DEADLINE, Failure.Kind.HANDLER);
            assertLateUseFails(thread);
            assertThat(notes.await(new Keys(), keys -> keys.contains("blocks"), RealClock.TIMEOUT))
                    .isPresent();
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void blockedQueriesFreeTheirWorkersOnceTheirCallersHaveLeft(boolean isRocksDb) throws InterruptedException {
        try (Member member = start(isRocksDb, RealClock.TIMEOUT)) {
            ServiceClient notes = SERVICE.of(member);
            notes.submit(new Put("a"));
            List<CompletableFuture<Boolean>> stalled = IntStream.range(0, 8)
                    .mapToObj(worker -> notes.readAsync(new Stall()))
                    .toList();
            for (int worker = 0; worker < stalled.size(); worker++) {
                awaitBlocked();
            }
            stalled.forEach(query -> query.cancel(false));

            assertThat(notes.read(new Keys())).containsExactly("a");
            assertThat(member.status().failures())
                    .as("within the handlers' timeout")
                    .isEmpty();
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void blockedWaitingQueryFailsAloneAtTheTimeout(boolean isRocksDb) throws InterruptedException {
        try (Member member = start(isRocksDb, TIMEOUT)) {
            ServiceClient notes = SERVICE.of(member);
            CompletableFuture<List<String>> other = notes.awaitAsync(new Keys(), keys -> !keys.isEmpty());

            assertThatThrownBy(() -> notes.await(new Stall(), any -> true, RealClock.TIMEOUT))
                    .isInstanceOf(QueryFailedException.class)
                    .hasMessageContaining("timeout of 2000 ms");
            notes.submit(new Put("a"));
            assertThat(other).succeedsWithin(RealClock.TIMEOUT).isEqualTo(List.of("a"));
            assertLateUseFails(awaitBlocked());
        }
    }

    @Test
    @Tag("slow")
    void closeReturnsWhileACommandAndAQueryAreWithinTheirTimeouts() throws InterruptedException {
        Member member = start(/* isRocksDb= */ true, Duration.ofHours(1));
        ServiceClient notes = SERVICE.of(member);
        notes.submit(new Put("a"));
        CompletableFuture<?> query = notes.readAsync(new Stall());
        awaitBlocked();
        CompletableFuture<?> command = notes.submitAsync(new Block());
        Thread thread = awaitBlocked();

        member.close();

        assertThat(List.of(query, command)).allMatch(CompletableFuture::isCompletedExceptionally);
        try (Member restarted = start(/* isRocksDb= */ true, TIMEOUT)) {
            assertLateUseFails(thread);
            assertThat(SERVICE.of(restarted).read(new Keys())).containsExactly("a");
        }
    }
}

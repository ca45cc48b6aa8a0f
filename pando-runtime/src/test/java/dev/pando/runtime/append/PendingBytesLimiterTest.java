package dev.pando.runtime.append;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import dev.pando.Appended;
import dev.pando.ClosedException;
import dev.pando.NotDoneException;
import dev.pando.OutcomeUnknownException;
import dev.pando.core.entry.EntryKind;
import dev.pando.core.entry.LogEntry;
import dev.pando.core.entry.Proposal;
import dev.pando.runtime.ManualLoop;
import dev.pando.testsupport.RealClock;
import dev.pando.transport.Packet;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A pending append holds its bytes until it completes, fails or is cancelled, and releases them exactly once. */
@Tag("real-clock")
final class PendingBytesLimiterTest {
    private static final int LIMIT_BYTES = 100;
    private static final long SESSION = 7;
    private static final Appended APPENDED = new Appended(1, 1);

    private final PendingBytesLimiter limiter = new PendingBytesLimiter(LIMIT_BYTES);

    /** There is no leader: nothing that is sent gets a response. */
    private final MemberSession session = new MemberSession(
            new ManualLoop(),
            Runnable::run,
            Runnable::run,
            /* retryTicks= */ 100,
            (machine, payload) -> null,
            new DiscardingRoute());

    /** Sends nothing, so that each test decides when an append is applied. */
    private static final class DiscardingRoute implements MemberSession.Route {
        @Override
        public long newSessionId() {
            return SESSION;
        }

        @Override
        public void openSession(long session) {}

        @Override
        public void send(Packet.Append append) {}

        @Override
        public void awaitResults(List<CommittedCommands> committed) {
            throw new UnsupportedOperationException();
        }
    }

    private PendingPayload pending(int bytes) {
        assertThat(limiter.tryAcquire(bytes)).isTrue();
        PendingPayload append = new PendingPayload(limiter, new byte[1]);
        append.setReservedBytes(bytes);
        return append;
    }

    @Test
    void appendReleasesItsBytesOnceWhateverItsOutcome() {
        Map<String, Consumer<PendingPayload>> ends = Map.of(
                "committed", append -> append.complete(APPENDED),
                "failed", append -> append.fail(new ClosedException("closed")),
                "cancelled by its caller", append -> append.cancel(true));
        pending(10); // stays pending
        ends.forEach((first, end) -> ends.forEach((second, endAgain) -> {
            PendingPayload append = pending(50);
            assertThat(limiter.pendingBytes()).isEqualTo(60);
            end.accept(append);
            assertThat(limiter.pendingBytes()).as(first).isEqualTo(10);
            endAgain.accept(append);
            assertThat(limiter.pendingBytes()).as(first + ", then " + second).isEqualTo(10);
        }));
    }

    @Test
    void bytesAreReleasedBeforeContinuationsRun() {
        PendingPayload append = pending(LIMIT_BYTES);
        CompletableFuture<Boolean> next = append.thenApply(where -> limiter.tryAcquire(LIMIT_BYTES));
        append.complete(APPENDED);
        assertThat(next).isCompletedWithValue(true);
    }

    @Test
    void cancellingADependentFutureReleasesNothing() {
        PendingPayload append = pending(50);
        assertThat(append.thenApply(Appended::index).cancel(true)).isTrue();
        assertThat(limiter.pendingBytes()).isEqualTo(50);
    }

    @Test
    void unsentAppendReleasesItsBytesIfItsCallerCancelsOrCompletesIt() {
        PendingPayload cancelled = pending(20);
        PendingPayload completed = pending(30);
        session.add(List.of(cancelled, completed));
        cancelled.cancel(true);
        assertThat(completed.completeAsync(() -> APPENDED, Runnable::run)).isCompleted();
        session.tick();
        assertThat(session.isIdle()).isTrue();
        assertThat(limiter.pendingBytes()).isZero();
    }

    @Test
    void closeReleasesTheBytesOfSentAndUnsentAppends() {
        PendingPayload sent = pending(20);
        PendingPayload unsent = pending(30);
        session.add(List.of(sent));
        Proposal opening = new Proposal(EntryKind.SESSION, SESSION, 0, 0, new byte[0]);
        session.applied(List.of(LogEntry.encode(0, 1, 1, 0, opening)));
        session.rejected(new Packet.Refusal(Packet.Refusal.Code.BUSY, null, "Not now.")); // nothing is sent for a while
        session.add(List.of(unsent));
        assertThat(limiter.pendingBytes()).isEqualTo(50);

        session.close(new ClosedException("The member is closed."));
        assertThatExceptionOfType(CompletionException.class)
                .isThrownBy(sent::join)
                .withCauseInstanceOf(OutcomeUnknownException.class);
        assertThatExceptionOfType(CompletionException.class)
                .isThrownBy(unsent::join)
                .withCauseInstanceOf(NotDoneException.class);
        assertThat(limiter.pendingBytes()).isZero();
    }

    /** Callers may retain millions of futures. */
    @Test
    void finishedAppendRetainsNoPayload() {
        PendingPayload committed = pending(1);
        PendingPayload cancelled = pending(1);
        PendingPayload lost = pending(1);
        cancelled.cancel(true);
        session.add(List.of(committed, cancelled, lost));
        session.applied(
                List.of(LogEntry.encode(0, 1, 1, 0, new Proposal(EntryKind.SESSION, SESSION, 0, 0, new byte[0]))));
        session.applied(List.of(LogEntry.encode(0, 2, 1, 0, new Proposal(EntryKind.DATA, SESSION, 1, 0, new byte[1]))));
        assertThat(lost.payload()).as("the payload that a retry needs").hasSize(1);

        session.close(new ClosedException("The member is closed."));

        assertThat(committed).isCompletedWithValue(new Appended(2, 1));
        assertThat(List.of(committed, cancelled, lost)).allMatch(append -> append.payload().length == 0);
    }

    @Test
    void appendAboveTheLimitIsAdmittedAlone() throws Exception {
        PendingPayload large = pending(3 * LIMIT_BYTES);
        assertThat(limiter.tryAcquire(1)).isFalse();
        assertThat(limiter.await(1, System.nanoTime())).isFalse();
        large.complete(APPENDED);
        assertThat(limiter.tryAcquire(LIMIT_BYTES)).isTrue();
    }

    @Test
    void waiterWakesWhenAnAppendEnds() throws Exception {
        PendingPayload append = pending(LIMIT_BYTES);
        FutureTask<Boolean> waiting = startWaiter();
        append.cancel(true);
        assertThat(waiting.get(RealClock.TIMEOUT_MS, TimeUnit.MILLISECONDS)).isTrue();
    }

    @Test
    void waiterWakesWhenTheLimiterCloses() throws Exception {
        pending(LIMIT_BYTES);
        FutureTask<Boolean> waiting = startWaiter();
        limiter.close();
        assertThat(waiting.get(RealClock.TIMEOUT_MS, TimeUnit.MILLISECONDS)).isTrue();
        assertThat(limiter.tryAcquire(LIMIT_BYTES))
                .as("admitted, so that the closed log rejects the append")
                .isTrue();
    }

    /** Starts a thread that waits for capacity, and returns once that thread is blocked. */
    private FutureTask<Boolean> startWaiter() {
        FutureTask<Boolean> task =
                new FutureTask<>(() -> limiter.await(1, System.nanoTime() + TimeUnit.MINUTES.toNanos(10)));
        Thread thread = new Thread(task, "waits for capacity");
        thread.setDaemon(true);
        thread.start();
        while (thread.getState() != Thread.State.TIMED_WAITING) {
            assertThat(task.isDone()).isFalse();
            Thread.onSpinWait();
        }
        return task;
    }
}

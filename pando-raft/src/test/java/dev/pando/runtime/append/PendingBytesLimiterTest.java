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
import dev.pando.transport.Packet;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** What is pending holds its bytes until it ends, however it does, and gives them back once. */
@Timeout(30)
final class PendingBytesLimiterTest {
    private static final int ROOM_BYTES = 100;
    private static final long SESSION = 7;
    private static final Appended WHERE = new Appended(1, 1);

    private final PendingBytesLimiter room = new PendingBytesLimiter(ROOM_BYTES);

    /** There is no leader: nothing that is sent gets a response. */
    private final MemberSession session = new MemberSession(
            new ManualLoop(),
            Runnable::run,
            Runnable::run,
            () -> SESSION,
            100,
            (machine, payload) -> null,
            id -> {},
            append -> {},
            commands -> {
                throw new UnsupportedOperationException();
            });

    private PendingPayload pending(int bytes) {
        assertThat(room.tryAcquire(bytes)).isTrue();
        PendingPayload append = new PendingPayload(room, new byte[1]);
        append.setReservedBytes(bytes);
        return append;
    }

    @Test
    void howeverAnAppendEndsAndHoweverOftenItGivesBackWhatItHeldOnce() {
        Map<String, Consumer<PendingPayload>> ends = Map.of(
                "committed", append -> append.complete(WHERE),
                "failed", append -> append.fail(new ClosedException("closed")),
                "cancelled by its caller", append -> append.cancel(true));
        pending(10); // goes on
        ends.forEach((first, end) -> ends.forEach((second, endAgain) -> {
            PendingPayload append = pending(50);
            assertThat(room.pendingBytes()).isEqualTo(60);
            end.accept(append);
            assertThat(room.pendingBytes()).as(first).isEqualTo(10);
            endAgain.accept(append);
            assertThat(room.pendingBytes()).as(first + ", then " + second).isEqualTo(10);
        }));
    }

    @Test
    void whoAppendsAgainAsSoonAsOneHasEndedFindsItsRoom() {
        PendingPayload append = pending(ROOM_BYTES);
        CompletableFuture<Boolean> next = append.thenApply(where -> room.tryAcquire(ROOM_BYTES));
        append.complete(WHERE);
        assertThat(next).isCompletedWithValue(true);
    }

    @Test
    void whatFollowsOnAnAppendHoldsNothing() {
        PendingPayload append = pending(50);
        assertThat(append.thenApply(Appended::index).cancel(true)).isTrue();
        assertThat(room.pendingBytes()).isEqualTo(50);
    }

    @Test
    void whatIsTakenBackBeforeItIsSentGivesBackWhoeverHasEndedIt() {
        PendingPayload cancelled = pending(20);
        PendingPayload completed = pending(30);
        session.add(List.of(cancelled, completed));
        cancelled.cancel(true);
        assertThat(completed.completeAsync(() -> WHERE, Runnable::run)).isCompleted();
        session.tick();
        assertThat(session.isIdle()).isTrue();
        assertThat(room.pendingBytes()).isZero();
    }

    @Test
    void aMemberThatStopsGivesBackWhatWasSentAndWhatWasNot() {
        PendingPayload sent = pending(20);
        PendingPayload unsent = pending(30);
        session.add(List.of(sent));
        Proposal opening = new Proposal(EntryKind.SESSION, SESSION, 0, 0, new byte[0]);
        session.applied(List.of(LogEntry.encode(0, 1, 1, 0, opening)));
        session.rejected(new Packet.Refusal(Packet.Refusal.Code.BUSY, null, "Not now.")); // nothing is sent for a while
        session.add(List.of(unsent));
        assertThat(room.pendingBytes()).isEqualTo(50);

        session.close(new ClosedException("The member is closed."));
        assertThatExceptionOfType(CompletionException.class)
                .isThrownBy(sent::join)
                .withCauseInstanceOf(OutcomeUnknownException.class);
        assertThatExceptionOfType(CompletionException.class)
                .isThrownBy(unsent::join)
                .withCauseInstanceOf(NotDoneException.class);
        assertThat(room.pendingBytes()).isZero();
    }

    /** Callers keep futures by the million. */
    @Test
    void howeverAnAppendEndsItsFutureKeepsNoPayload() {
        PendingPayload committed = pending(1);
        PendingPayload cancelled = pending(1);
        PendingPayload lost = pending(1);
        cancelled.cancel(true);
        session.add(List.of(committed, cancelled, lost));
        session.applied(
                List.of(LogEntry.encode(0, 1, 1, 0, new Proposal(EntryKind.SESSION, SESSION, 0, 0, new byte[0]))));
        session.applied(List.of(LogEntry.encode(0, 2, 1, 0, new Proposal(EntryKind.DATA, SESSION, 1, 0, new byte[1]))));
        assertThat(lost.payload()).as("may have to be sent again").hasSize(1);

        session.close(new ClosedException("The member is closed."));

        assertThat(committed).isCompletedWithValue(new Appended(2, 1));
        assertThat(List.of(committed, cancelled, lost)).allMatch(append -> append.payload().length == 0);
    }

    @Test
    void whatIsLargerThanTheRoomGetsInAlone() throws Exception {
        PendingPayload large = pending(3 * ROOM_BYTES);
        assertThat(room.tryAcquire(1)).isFalse();
        assertThat(room.await(1, System.nanoTime())).isFalse();
        large.complete(WHERE);
        assertThat(room.tryAcquire(ROOM_BYTES)).isTrue();
    }

    @Test
    void whoWaitsForRoomIsWokenWhenAnAppendEnds() throws Exception {
        PendingPayload append = pending(ROOM_BYTES);
        FutureTask<Boolean> waiting = waitingForRoom();
        append.cancel(true);
        assertThat(waiting.get(10, TimeUnit.SECONDS)).isTrue();
    }

    @Test
    void whoWaitsForRoomIsWokenWhenTheMemberStops() throws Exception {
        pending(ROOM_BYTES);
        FutureTask<Boolean> waiting = waitingForRoom();
        room.close();
        assertThat(waiting.get(10, TimeUnit.SECONDS)).isTrue();
        assertThat(room.tryAcquire(ROOM_BYTES))
                .as("to be told that the log is closed")
                .isTrue();
    }

    /** By a thread that waits already. */
    private FutureTask<Boolean> waitingForRoom() {
        FutureTask<Boolean> task =
                new FutureTask<>(() -> room.await(1, System.nanoTime() + TimeUnit.MINUTES.toNanos(10)));
        Thread thread = new Thread(task, "waits for room");
        thread.setDaemon(true);
        thread.start();
        while (thread.getState() != Thread.State.TIMED_WAITING) {
            assertThat(task.isDone()).isFalse();
            Thread.onSpinWait();
        }
        return task;
    }
}

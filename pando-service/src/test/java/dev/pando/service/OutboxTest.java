package dev.pando.service;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.StateMachine;
import dev.pando.Status.Failure;
import dev.pando.service.agenda.AgendaListing;
import dev.pando.service.calls.CommandCodec;
import dev.pando.service.tools.AgendaRequests;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Delivers failing, hanging and ordered messages in virtual time. */
final class OutboxTest {
    record Send(int number) implements Command<Void> {}

    private static final Tables TABLES = Tables.onHeap();
    private static final Outbox<Integer> NOTES = Outbox.of("notes", Integer.class);
    private static final Service SERVICE = Service.named("office").command("send", Send.class);

    private final TestLeader leader = new TestLeader();
    private final Set<Integer> failing = new HashSet<>();

    /** Each delivery attempt: "7#2" is the second attempt for message 7. */
    private final List<String> attempts = new ArrayList<>();

    private long nanosPerFailure;
    private OpenTables tables;
    private DrivenService office;

    @BeforeEach
    void open(@TempDir Path dir) throws Exception {
        leader.maxEffectBytes = 1 << 20;
        tables = new OpenTables(dir, TABLES);
        lead(NOTES);
    }

    private void lead(Outbox<Integer> outbox) {
        lead(outbox, (id, number, attempt) -> {
            attempts.add(number + "#" + attempt);
            if (failing.contains(number)) {
                leader.nanos += nanosPerFailure;
                throw new IOException("It is down.");
            }
        });
    }

    /** Starts another member's instance in a new term. */
    private void lead(Outbox<Integer> outbox, Outbox.NumberedDelivery<Integer> delivery) {
        leader.term++;
        leader.failures.clear();
        office = new DrivenService(
                SERVICE.transactional(TABLES)
                        .onVoidCommand(Send.class, (tx, send) -> tx.send(outbox, send.number))
                        .onOutbox(outbox, delivery),
                tables,
                leader);
    }

    /** Sends the messages with these numbers, both inclusive, in one batch. */
    private void send(int from, int to) {
        office.batch(IntStream.rangeClosed(from, to).mapToObj(Send::new).toArray(Command<?>[]::new));
    }

    /** Sends the messages 1 to {@code count}, lets each fail once, and forgets those attempts. */
    private void failAll(int count) {
        IntStream.rangeClosed(1, count).forEach(failing::add);
        send(1, count);
        office.pass(Duration.ofMillis(500));
        assertThat(attempts).hasSize(count);
        attempts.clear();
    }

    private void drop(String key) {
        office.batch(new CommandCodec.OfTool(AgendaRequests.drop(key)));
    }

    private List<AgendaListing.Item> items() throws Exception {
        return tables.read(
                tx -> new AgendaListing(tables.store.agendaOf(tx)).page("", 10).items());
    }

    @Test
    void newLeaderContinuesTheAttemptNumbersAndLetsANewMessageOvertakeTheFailedOnes() {
        failAll(150);
        nanosPerFailure = Duration.ofMillis(50).toNanos();

        lead(NOTES);
        office.batch();
        office.pass(Duration.ofMillis(1_005));
        send(1_000, 1_000);
        office.pass(Duration.ofMillis(5));

        assertThat(attempts).startsWith("1#2", "2#2", "3#2", "4#2", "5#2");
        assertThat(attempts).containsSubsequence("10#2", "1000#1", "11#2");
        assertThat(leader.failures).containsExactly(Failure.Kind.OUTBOX);
    }

    @Test
    void newLeaderWaitsUntilTheFormerOneHasStoppedDelivering() {
        send(1, 1);

        lead(NOTES);
        office.batch();
        office.pass(Duration.ofMillis(999));
        assertThat(attempts).isEmpty();

        office.pass(Duration.ofMillis(10));
        assertThat(attempts).containsExactly("1#1");
    }

    @Test
    void leaderWhoseLastCommitIsOldStartsNoFurtherDelivery() {
        List<Runnable> rounds = new ArrayList<>();
        leader.aside = rounds::add;
        failing.addAll(List.of(1, 2, 3));
        nanosPerFailure = Duration.ofMillis(300).toNanos();
        send(1, 3);
        office.batch();

        leader.nanos += Duration.ofMillis(800).toNanos();
        office.batch(); // has no effect, so it does not show that this member still leads
        rounds.getFirst().run();

        assertThat(attempts).containsExactly("1#1");
    }

    @Test
    void idleLeaderCommitsAnEffectBeforeItRetries() {
        failAll(1);
        leader.nanos += Duration.ofSeconds(2).toNanos();
        leader.timeMs = office.dueMs;

        office.batch();
        assertThat(attempts).isEmpty();
        assertThat(leader.effects).hasSize(1);

        leader.nanos += Duration.ofSeconds(2).toNanos(); // a commit may be slow
        office.batch();
        assertThat(attempts).containsExactly("1#2");
    }

    @Test
    void newFailuresDoNotPostponeTheRetryOfAnOldOne() {
        lead(NOTES, (id, number, attempt) -> {
            attempts.add(number + "#" + attempt);
            if (number == 0 || attempt == 1) {
                throw new IOException("It is down.");
            }
        });

        for (int number = 0; number < 500; number++) {
            send(number, number);
            leader.timeMs += 10;
        }

        assertThat(attempts).contains("0#3");
    }

    @Test
    void droppingAMessageRetriesNoOther() {
        failAll(3);

        drop("message/notes/1");
        office.pass(Duration.ofMillis(100));

        assertThat(attempts).isEmpty();
    }

    @Test
    void reelectedLeaderAddsToTheStoredFailureCount() throws Exception {
        failing.add(1);
        send(1, 1);
        office.batch(); // the attempt fails, and the leadership ends before that is recorded
        DrivenService former = office;
        lead(NOTES);
        office.batch();
        office.pass(Duration.ofSeconds(5));
        int failures = items().getFirst().failures();

        leader.term++;
        former.batch();

        assertThat(failures).isGreaterThan(1);
        assertThat(items().getFirst().failures()).isEqualTo(failures + 1);
    }

    @Test
    void anythingThatADeliveryThrowsIsAnOrdinaryFailure() throws Exception {
        @SuppressWarnings("serial")
        class Unprintable extends Throwable {
            @Override
            public String getMessage() {
                throw new IllegalStateException("a bug");
            }
        }
        lead(NOTES, (id, number, attempt) -> {
            if (number == 1) {
                OutboxTest.<RuntimeException>throwUnchecked(new Unprintable());
            }
        });

        send(1, 2);
        office.pass(Duration.ofMillis(100));

        assertThat(items()).map(item -> item.key() + " " + item.failures()).containsExactly("message/notes/1 1");
        assertThat(leader.logged)
                .singleElement()
                .extracting(Throwable::getMessage)
                .asString()
                .contains("Unprintable");
    }

    @SuppressWarnings("unchecked") // as Kotlin does
    private static <T extends Throwable> void throwUnchecked(Throwable thrown) throws T {
        throw (T) thrown;
    }

    @Test
    void attemptThatAnOperatorGivesUpCountsAsFailed() {
        Semaphore begun = new Semaphore(0);
        lead(NOTES, (id, number, attempt) -> {
            attempts.add(number + "#" + attempt);
            begun.release();
            new CountDownLatch(attempt == 1 ? 1 : 0).await();
        });
        leader.aside = Thread::startVirtualThread;
        send(1, 1);
        office.batch();
        begun.acquireUninterruptibly();
        leader.aside = Runnable::run;
        leader.nanos += Duration.ofSeconds(30).toNanos();
        office.batch();

        office.batch(new CommandCodec.OfTool(AgendaRequests.retry()));
        office.pass(Duration.ofSeconds(2));

        assertThat(attempts).containsExactly("1#1", "1#2");
    }

    @Test
    void backlogDrainsInFewBatches() throws Exception {
        failAll(3_000);
        failing.clear();
        int batchesBefore = office.batches;

        office.pass(Duration.ofSeconds(2));

        assertThat(attempts).hasSize(3_000);
        assertThat(office.batches - batchesBefore).isLessThan(10);
        assertThat(items()).isEmpty();
        assertThat(leader.failures).isEmpty();
        assertThat(office.dueMs).isEqualTo(StateMachine.NO_DEADLINE);
    }

    @Test
    void strictlyOrderedOutboxWaitsForItsFailedMessageUnderEachLeader() {
        Outbox<Integer> ordered = NOTES.strictlyOrdered();
        lead(ordered);
        failing.add(2);
        send(1, 3);
        office.pass(Duration.ofMillis(1_500));
        send(4, 4);
        office.pass(Duration.ofMillis(500));
        lead(ordered);
        office.batch();
        office.pass(Duration.ofMillis(1_500));
        assertThat(attempts).containsExactly("1#1", "2#1", "2#2", "2#3");

        failing.clear();
        office.pass(Duration.ofSeconds(1));

        assertThat(attempts).endsWith("2#3", "2#4", "3#1", "4#1");
        assertThat(leader.failures).isEmpty();
    }

    @Test
    void operatorSeesRetriesAndDropsAFailedMessage() throws Exception {
        lead(NOTES.strictlyOrdered());
        failing.add(1);
        send(1, 2);
        office.pass(Duration.ofMillis(100));

        office.batch(new CommandCodec.OfTool(AgendaRequests.retry()));
        office.pass(Duration.ofMillis(100));
        assertThat(items())
                .map(item -> item.key() + " " + item.failures() + " " + item.json())
                .containsExactly("message/notes/1 2 1", "message/notes/2 0 2");
        drop("message/notes/1");
        office.pass(Duration.ofMillis(100));

        assertThat(attempts).containsExactly("1#1", "1#2", "2#1");
        assertThat(items()).isEmpty();
        assertThat(leader.failures).isEmpty();
    }

    @Test
    void hangingDeliveryShowsInTheStatusUntilItIsDropped() {
        Semaphore begun = new Semaphore(0);
        Semaphore interrupted = new Semaphore(0);
        lead(NOTES, (id, number, attempt) -> {
            if (number > 1) {
                attempts.add(number + "#" + attempt);
                return;
            }
            begun.release();
            try {
                new CountDownLatch(1).await();
            } finally {
                interrupted.release();
            }
        });
        leader.aside = Thread::startVirtualThread;
        send(1, 2);
        office.batch();
        begun.acquireUninterruptibly();
        leader.aside = Runnable::run;
        office.batch();
        assertThat(leader.failures).isEmpty();

        leader.nanos += Duration.ofSeconds(30).toNanos();
        office.batch();
        assertThat(leader.failures).containsExactly(Failure.Kind.OUTBOX);
        assertThat(leader.logged).singleElement().asString().contains("has not returned");
        drop("message/notes/1");
        interrupted.acquireUninterruptibly();
        office.pass(Duration.ofSeconds(1));

        assertThat(attempts).containsExactly("2#1");
        assertThat(leader.failures).isEmpty();
    }

    @Test
    void statusNamesEachOutboxThatFails() {
        Outbox<Integer> letters = Outbox.of("letters", Integer.class);
        Outbox.Delivery<Integer> down = (id, number) -> {
            throw new IOException("It is down.");
        };
        office = new DrivenService(
                SERVICE.transactional(TABLES)
                        .onVoidCommand(Send.class, (tx, send) -> tx.send(send.number == 1 ? NOTES : letters, 0))
                        .onOutbox(NOTES, down)
                        .onOutbox(letters, down),
                tables,
                leader);

        send(1, 2);
        office.pass(Duration.ofMillis(100));

        assertThat(leader.summaries).last().asString().contains("'notes'", "'letters'");
    }

    @Test
    void renamedOutboxIsReportedUntilItsMessagesAreDropped() {
        failAll(1);

        lead(Outbox.of("letters", Integer.class));
        office.batch();
        assertThat(office.strandedWork())
                .contains("'notes'", "1 undelivered", "pando agenda office drop --outbox notes");
        assertThat(leader.failures).containsExactly(Failure.Kind.OUTBOX);
        drop("message/notes/1");
        office.pass(Duration.ofMillis(100));

        assertThat(office.strandedWork()).isNull();
        assertThat(leader.failures).isEmpty();
    }
}

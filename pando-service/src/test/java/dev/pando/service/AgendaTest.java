package dev.pando.service;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.annotation.JsonProperty;
import dev.pando.StateMachine;
import dev.pando.Status.Failure;
import dev.pando.service.agenda.AgendaListing;
import dev.pando.service.calls.CommandCodec;
import dev.pando.service.tools.AgendaRequests;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Checks the {@link Agenda}, which holds scheduled commands and outbox messages, in virtual time. A note is stored as
 * its text and the time at which it ran: "b@200" ran at 200 ms. A note or a delivery throws while its text is in {@code
 * failing}.
 */
final class AgendaTest {
    record Note(String text) implements Command<Void> {}

    record Later(String id, long atMs, String text) implements Command<Void> {}

    record Cancel(String id) implements Command<Void> {}

    record Send(String text, boolean fails) implements Command<Void> {}

    private static final Table<Long, String> NOTES = Table.of("notes", Long.class, String.class);
    private static final Tables TABLES = Tables.onHeap(NOTES);
    private static final Outbox<String> MAILS = Outbox.of("mails", String.class).maxMessages(5);
    private static final Service SERVICE = Service.named("office")
            .command("note", Note.class)
            .command("later", Later.class)
            .command("cancel", Cancel.class)
            .command("send", Send.class);

    private final TestLeader leader = new TestLeader();
    private final Set<String> failing = new HashSet<>();
    private final List<String> attempts = new ArrayList<>();
    private final Map<String, Set<UUID>> ids = new HashMap<>();
    private OpenTables tables;
    private DrivenService office;

    @BeforeEach
    void open(@TempDir Path dir) throws Exception {
        leader.dateMs = 0;
        tables = new OpenTables(dir, TABLES);
        start(handlers());
    }

    /** Starts a leader with these handlers in a new term, on the same tables. */
    private void start(Handlers<Transaction, ReadTransaction> handlers) {
        leader.term++;
        office = new DrivenService(handlers, tables, leader);
        office.batch();
    }

    private Handlers<Transaction, ReadTransaction> handlers() {
        return SERVICE.transactional(TABLES)
                .onVoidCommand(Note.class, (tx, note) -> {
                    tx.put(NOTES, tx.scan(NOTES).count(), note.text + "@" + leader.dateMs);
                    throwIfFailing(note.text);
                })
                .onVoidCommand(
                        Later.class,
                        (tx, later) -> tx.schedule(later.id, Instant.ofEpochMilli(later.atMs), new Note(later.text)))
                .onVoidCommand(Cancel.class, (tx, cancel) -> tx.cancel(cancel.id))
                .onVoidCommand(Send.class, (tx, send) -> {
                    tx.send(MAILS, send.text);
                    if (send.fails) {
                        throw new IllegalStateException("a bug");
                    }
                })
                .onOutbox(MAILS, (id, text) -> {
                    attempts.add(text);
                    ids.computeIfAbsent(text, first -> new HashSet<>()).add(id);
                    throwIfFailing(text);
                });
    }

    private void throwIfFailing(String text) throws IOException {
        if (failing.contains(text)) {
            throw new IOException("It is down.");
        }
    }

    private List<String> notes() throws Exception {
        return tables.read(tx -> tx.scan(NOTES).values());
    }

    @Test
    void commandsRunOnceAtTheirTimesUnlessTheyAreReplacedOrCancelled() throws Exception {
        office.batch(
                new Later("b", 900, "old"),
                new Later("a,\"", 500, "a"),
                new Later("c", 100, "c"),
                new Later("b", 200, "b"));
        office.batch(new Cancel("c"), new Cancel("unknown"));
        assertThat(tables.<List<Agenda.Scheduled>>read(tx -> tx.scheduled("", 10)))
                .containsExactly(
                        new Agenda.Scheduled("a,\"", Instant.ofEpochMilli(500), "note"),
                        new Agenda.Scheduled("b", Instant.ofEpochMilli(200), "note"));
        assertThat(tables.<List<Agenda.Scheduled>>read(tx -> tx.scheduled("a", 10)))
                .hasSize(1);

        office.pass(Duration.ofMillis(300));
        start(handlers());
        office.pass(Duration.ofHours(1));

        assertThat(notes()).containsExactly("b@200", "a@500");
        assertThat(office.dueMs).isEqualTo(StateMachine.NO_DEADLINE);
    }

    @Test
    void cancellationThatIsNeverAppendedLosesNoCommand() throws Exception {
        office.batch(new Later("a", 500, "a"));
        start(handlers());

        office.evaluate(new Cancel("a"));
        office.batch();
        office.pass(Duration.ofSeconds(1));

        assertThat(notes()).containsExactly("a@500");
    }

    @Test
    void failingCommandIsRetriedAndDelaysNoOther() throws Exception {
        failing.add("bad");
        office.batch(new Later("bad", 100, "bad"), new Later("good", 100, "good"));
        office.pass(Duration.ofSeconds(20));
        office.batch(new Later("past", 0, "past"));
        office.pass(Duration.ofMillis(50));
        assertThat(notes()).map(note -> note.replaceAll("\\d\\d$", "")).containsExactly("good@1", "past@200");
        assertThat(leader.failures).containsExactly(Failure.Kind.DEADLINE);
        assertThat(leader.logged).hasSizeBetween(3, 6).first().asString().contains("'bad'");

        failing.clear();
        office.pass(Duration.ofMinutes(1));

        assertThat(notes()).hasSize(3);
        assertThat(leader.failures).isEmpty();
    }

    @Test
    void jobExistsOnceAndRunsOnceAfterAnOutage() throws Exception {
        Handlers<Transaction, ReadTransaction> withJob =
                handlers().every("tick", Duration.ofSeconds(10), new Note("tick"));
        for (int restart = 0; restart < 3; restart++) {
            start(withJob);
            office.pass(Duration.ofSeconds(8));
        }
        leader.dateMs += 100_000;
        start(withJob);
        office.pass(Duration.ofSeconds(7));
        start(handlers());
        office.pass(Duration.ofMinutes(1));

        assertThat(notes()).containsExactly("tick@10000", "tick@20000", "tick@124000", "tick@130000");
    }

    @Test
    void pastTimesRunInTheirOrder() throws Exception {
        office.pass(Duration.ofHours(2));

        office.batch(new Later("warn", 1_000, "warn"), new Later("close", 2_000, "close"));
        office.pass(Duration.ofMillis(100));

        assertThat(notes()).map(note -> note.replaceAll("@.*", "")).containsExactly("warn", "close");
    }

    @Test
    void failingCommandBeforeAnotherFailedOneCausesNoEarlyRetry() {
        start(SERVICE.transactional(TABLES)
                .onVoidCommand(
                        Later.class,
                        (tx, later) -> tx.schedule(later.id, Instant.ofEpochMilli(later.atMs), new Note(later.text)))
                .onVoidCommand(Note.class, (tx, note) -> {
                    attempts.add(note.text);
                    throwIfFailing(note.text);
                }));
        failing.addAll(List.of("second", "first"));
        office.batch(new Later("second", 100, "second"));
        office.pass(Duration.ofMillis(200));

        office.batch(new Later("first", 50, "first"));
        office.pass(Duration.ofMillis(500));

        assertThat(attempts).containsExactly("second", "first");
    }

    @Test
    void commandsThatKeepSchedulingThemselvesInThePastStarveNoOther() {
        start(SERVICE.transactional(TABLES)
                .onVoidCommand(Cancel.class, (tx, loop) -> tx.schedule(loop.id + leader.dateMs, Instant.EPOCH, loop))
                .onVoidCommand(
                        Later.class,
                        (tx, later) -> tx.schedule(later.id, Instant.ofEpochMilli(later.atMs), new Note(later.text)))
                .onVoidCommand(Note.class, (tx, note) -> attempts.add(note.text))
                .every("tick", Duration.ofSeconds(1), new Note("tick")));
        office.batch(new Cancel("a"), new Cancel("b"));
        office.batch(IntStream.range(0, 500)
                .mapToObj(i -> new Later("t" + i, 1, "t"))
                .toArray(Later[]::new));

        office.pass(Duration.ofMillis(3_500));

        int timersAndTicks = 500 + 3;
        assertThat(attempts).hasSize(timersAndTicks).endsWith("tick", "tick", "tick");
    }

    @Test
    void pastTimesThatAScheduledCommandNamesRunInTheirOrder() {
        start(SERVICE.transactional(TABLES)
                .onVoidCommand(
                        Later.class, (tx, later) -> tx.schedule("start", Instant.ofEpochMilli(50), new Cancel("")))
                .onVoidCommand(Cancel.class, (tx, start) -> {
                    tx.schedule("warn", Instant.ofEpochMilli(10), new Note("warn"));
                    tx.schedule("close", Instant.ofEpochMilli(20), new Note("close"));
                })
                .onVoidCommand(Note.class, (tx, note) -> attempts.add(note.text)));

        office.batch(new Later("", 0, ""));
        office.pass(Duration.ofSeconds(1));

        assertThat(attempts).containsExactly("warn", "close");
    }

    @Test
    void idThatIsUsedAgainKeepsTheOrderOfTimes() {
        start(SERVICE.transactional(TABLES)
                .onVoidCommand(Later.class, (tx, later) -> {
                    for (String id : later.id.split(",", -1)) {
                        tx.schedule(id, Instant.ofEpochMilli(id.length()), new Note(id));
                    }
                })
                .onVoidCommand(Note.class, (tx, note) -> attempts.add(note.text)));
        office.batch(new Later("open", 0, ""));
        office.pass(Duration.ofMillis(100));

        office.batch(new Later("open,close", 0, ""));
        office.pass(Duration.ofMillis(100));

        assertThat(attempts).containsExactly("open", "open", "close");
    }

    @Test
    void dailyJobWhoseTimeChangesRunsOnceOnThatDate() throws Exception {
        start(handlers().everyDay("bill", LocalTime.of(9, 0), ZoneOffset.UTC, new Note("bill")));
        office.pass(Duration.ofHours(15));

        start(handlers().everyDay("bill", LocalTime.of(10, 0), ZoneOffset.UTC, new Note("bill")));
        office.pass(Duration.ofHours(24));

        assertThat(notes()).containsExactly("bill@" + 9 * 3_600_000, "bill@" + 34 * 3_600_000);
    }

    @Test
    void dropThatNamesACommandKeepsAnotherWithTheSameId() throws Exception {
        office.batch(new Later("a", 100, "a"));

        office.batch(new CommandCodec.OfTool(AgendaRequests.drop(List.of("timer/a"), "cancel")));
        office.pass(Duration.ofSeconds(1));

        assertThat(notes()).containsExactly("a@100");
    }

    @Test
    void jobContinuesAfterItsClockWasADayAhead() throws Exception {
        long dayMs = Duration.ofDays(1).toMillis();
        start(handlers().every("tick", Duration.ofSeconds(10), new Note("tick")));
        leader.dateMs += dayMs;
        office.batch();

        leader.dateMs -= dayMs;
        office.batch();
        office.pass(Duration.ofSeconds(25));

        assertThat(notes()).containsExactly("tick@" + dayMs, "tick@10000", "tick@20000");
    }

    @Test
    void dailyJobIsNotRepeatedByAClockThatIsBehind() throws Exception {
        long dayMs = Duration.ofDays(1).toMillis();
        Handlers<Transaction, ReadTransaction> withJob =
                handlers().everyDay("bill", LocalTime.of(1, 0), ZoneOffset.ofHours(1), new Note("bill"));
        leader.dateMs = 2 * dayMs - 1_000;
        start(withJob);
        office.pass(Duration.ofSeconds(2));

        leader.dateMs -= 60_000;
        start(withJob);
        office.pass(Duration.ofMinutes(5));
        leader.dateMs -= dayMs;
        office.batch();
        leader.dateMs += dayMs;
        office.batch();

        assertThat(notes()).containsExactly("bill@" + 2 * dayMs);
    }

    @Test
    void releaseThatLacksAScheduledCommandIsReportedUntilThatIsDropped() throws Exception {
        office.batch(new Later("a", 5_000, "a"), new Later("b", 4_000, "b"));
        assertThat(office.strandedWork()).isNull();

        start(Service.named("office").transactional(TABLES));
        assertThat(office.strandedWork()).contains("the command 'note'", "--command note");
        office.batch(new CommandCodec.OfTool(AgendaRequests.drop("timer/a")));
        assertThat(office.strandedWork()).contains("1970-01-01T00:00:04Z");
        office.batch(new CommandCodec.OfTool(AgendaRequests.drop("timer/b")));
        office.pass(Duration.ofMinutes(1));

        assertThat(office.strandedWork()).isNull();
        assertThat(leader.failures).isEmpty();
    }

    @Test
    void listingHasTheCommandsByTimeAndThenTheMessages() throws Exception {
        office.batch(new Later("a", 5_000, "a"), new Later("b", 4_000, "b"), new Send("m", /* fails= */ false));

        AgendaListing.Page first = tables.read(tx -> new AgendaListing(tables.store.agendaOf(tx)).page("", 2));
        AgendaListing.Page last = tables.read(tx -> new AgendaListing(tables.store.agendaOf(tx)).page(first.next(), 2));

        assertThat(first.items()).map(AgendaListing.Item::key).containsExactly("timer/b", "timer/a");
        assertThat(last.items()).map(AgendaListing.Item::key).containsExactly("message/mails/1");
        assertThat(last.next()).isNull();
    }

    @Test
    void onlyCommittedMessagesAreDeliveredInOrder() {
        office.evaluate(new Send("discarded", /* fails= */ false));
        office.batch(
                new Send("a", /* fails= */ false),
                new Send("undone", /* fails= */ true),
                new Send("b", /* fails= */ false));
        assertThat(attempts).isEmpty();

        office.pass(Duration.ofMinutes(5));

        assertThat(attempts).containsExactly("a", "b");
        assertThat(office.dueMs).isEqualTo(StateMachine.NO_DEADLINE);
    }

    @Test
    void failingMessageIsRetriedUnderOneIdWhileLaterOnesPass() {
        failing.add("bad");
        office.batch(new Send("bad", /* fails= */ false), new Send("a", /* fails= */ false));
        office.pass(Duration.ofSeconds(10));
        office.batch(new Send("b", /* fails= */ false));
        office.pass(Duration.ofMillis(100));
        assertThat(attempts).containsExactly("bad", "a", "bad", "bad", "bad", "b");
        assertThat(leader.failures).containsExactly(Failure.Kind.OUTBOX);

        failing.clear();
        office.pass(Duration.ofMinutes(5));

        assertThat(attempts).hasSize(7);
        assertThat(ids.get("bad")).hasSize(1).isNotEqualTo(ids.get("a"));
        assertThat(leader.failures).isEmpty();
    }

    @Test
    void messageWhoseRemovalIsLostIsDeliveredAgainUnderItsId() {
        office.batch(new Send("a", /* fails= */ false));
        office.batch();
        office.evaluate();
        office.batch(new Send("b", /* fails= */ false));
        office.pass(Duration.ofMinutes(1));

        assertThat(attempts).containsExactly("a", "a", "b");
        assertThat(ids.get("a")).hasSize(1);
    }

    @Test
    void fullOutboxFailsOnlyTheCommandsThatSend() {
        failing.add("m");
        Command<?>[] six = Stream.generate(() -> new Send("m", /* fails= */ false))
                .limit(6)
                .toArray(Command<?>[]::new);

        assertThat(office.batch(six)).singleElement().asString().contains("outbox 'mails' is full");
        assertThat(office.batch(new Note("n"))).isEmpty();

        failing.clear();
        office.pass(Duration.ofMinutes(1));
        assertThat(office.batch(six)).hasSize(1);
    }

    @Test
    void mistakesFailTheirCalls() {
        assertThat(office.batch(new Later("", 0, "a")))
                .singleElement()
                .asString()
                .contains("1 to 256 printable characters");
        start(SERVICE.transactional(TABLES).onVoidCommand(Send.class, (tx, send) -> tx.send(MAILS, "a")));
        assertThat(office.batch(new Send("a", /* fails= */ false)))
                .singleElement()
                .asString()
                .contains("Handlers.onOutbox()");
    }

    record Bill(long cents) {}

    record RenamedBill(long amount) {}

    record AnnotatedBill(@JsonProperty("cents") long amount) {}

    private <M> void startWithBills(Class<M> type, M sent, Outbox.Delivery<M> delivery) {
        Outbox<M> bills = Outbox.of("bills", type);
        start(SERVICE.transactional(TABLES)
                .onVoidCommand(Send.class, (tx, send) -> tx.send(bills, sent))
                .onOutbox(bills, delivery));
    }

    @Test
    void messageWithARenamedFieldWaitsForItsAnnotation() {
        startWithBills(Bill.class, new Bill(500), (id, bill) -> {
            throw new IOException("It is down.");
        });
        office.batch(new Send("", /* fails= */ false));

        startWithBills(RenamedBill.class, new RenamedBill(0), (id, bill) -> attempts.add("unannotated " + bill.amount));
        office.pass(Duration.ofSeconds(5));
        assertThat(leader.failures).containsExactly(Failure.Kind.OUTBOX);
        startWithBills(
                AnnotatedBill.class, new AnnotatedBill(0), (id, bill) -> attempts.add("annotated " + bill.amount));
        office.pass(Duration.ofSeconds(5));

        assertThat(attempts).containsExactly("annotated 500");
    }

    @Test
    void deliveryThatRestoresItsInterruptFailsNoOther() {
        startWithBills(Bill.class, new Bill(1), (id, bill) -> {
            attempts.add("interrupted: " + Thread.currentThread().isInterrupted());
            Thread.currentThread().interrupt();
        });

        office.batch(new Send("", /* fails= */ false), new Send("", /* fails= */ false));
        office.pass(Duration.ofSeconds(1));

        assertThat(attempts).containsExactly("interrupted: false", "interrupted: false");
    }

    @Test
    void outboxThatRecoversLeavesAnothersFailureInTheStatus() {
        Outbox<String> other = Outbox.of("other", String.class);
        start(SERVICE.transactional(TABLES)
                .onVoidCommand(Send.class, (tx, send) -> tx.send(send.fails ? MAILS : other, send.text))
                .onOutbox(MAILS, (id, text) -> throwIfFailing(text))
                .onOutbox(other, (id, text) -> throwIfFailing(text)));
        failing.addAll(List.of("always", "once"));
        office.batch(new Send("always", /* fails= */ true));
        office.pass(Duration.ofSeconds(40));
        office.batch(new Send("once", /* fails= */ false));
        office.pass(Duration.ofMillis(500));

        failing.remove("once");
        office.pass(Duration.ofSeconds(3));

        assertThat(leader.failures).containsExactly(Failure.Kind.OUTBOX);
    }

    @Test
    void retryRunsBesideAJobThatIsAlwaysDue() throws Exception {
        start(SERVICE.transactional(TABLES)
                .onVoidCommand(Later.class, (tx, later) -> tx.schedule(later.id, Instant.EPOCH, new Note(later.text)))
                .onVoidCommand(Note.class, (tx, note) -> {
                    attempts.add(note.text);
                    throwIfFailing(note.text);
                })
                .onVoidCommand(Cancel.class, (tx, slow) -> {
                    leader.dateMs += 200;
                    leader.timeMs += 200;
                })
                .every("slow", Duration.ofMillis(100), new Cancel("")));
        failing.add("a");
        office.batch(new Later("a", 0, "a"));

        office.pass(Duration.ofSeconds(5));

        assertThat(attempts).hasSizeGreaterThan(1);
    }

    @Test
    void newJobRunsOnFullTables() throws Exception {
        tables.run(tx -> tx.put(NOTES, 1L, "x".repeat(2_000)));
        Tables full = Tables.onHeap(NOTES).maxBytes(1_000);
        tables.restart(full);
        start(SERVICE.transactional(full)
                .onVoidCommand(Cancel.class, (tx, cleanup) -> tx.remove(NOTES, 1L))
                .every("cleanup", Duration.ofSeconds(1), new Cancel("")));

        office.pass(Duration.ofSeconds(3));

        assertThat(notes()).isEmpty();
    }
}

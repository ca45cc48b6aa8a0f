package dev.pando.compatibility.programs;

import dev.pando.Member;
import dev.pando.RaftOptions;
import dev.pando.compatibility.programs.SampleService.Dump;
import dev.pando.service.Agenda;
import dev.pando.service.Command;
import dev.pando.service.Outbox;
import dev.pando.service.Service;
import dev.pando.service.ServiceClient;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Checks that one build (the reader) completes the scheduled commands and outbox messages that another (the writer) has
 * stored. Each round leaves a command and a message that are done, and others that fail in the writer's process. The
 * reader must run each of those once, and deliver each message with the id that the writer saw.
 */
final class AgendaSample<W, V> implements RecipeSample {
    private static final Instant DISTANT_FUTURE = Instant.parse("2999-01-01T00:00:00.123456789Z");

    /** The job's first run is in the year 2243. */
    private static final Duration JOB_INTERVAL = Duration.ofDays(100_000);

    private static final int MAX_SCHEDULED = 100;
    private static final String INHERITED = "inherited-";

    /** Schedules the commands of a round, and sends its messages. */
    record Plan(int round) implements Command<Void> {}

    /**
     * Adds a line to the state. It is both the scheduled command and the outbox's message.
     *
     * @param excludedProcess the process in which it fails, or an empty string
     */
    record Note(String line, String excludedProcess) implements Command<Void> {
        void requireOtherProcess() {
            if (excludedProcess.equals(TicketService.PROCESS)) {
                throw new IllegalStateException("The note '" + line + "' waits for another process.");
            }
        }
    }

    private final Outbox<Note> outbox = Outbox.of("notes", Note.class);
    private final Service service;
    private final NoteStore<W, V> store;

    /** A delivery may begin before the member's start has returned. */
    private final CompletableFuture<ServiceClient> client = new CompletableFuture<>();

    /** The id of each message whose delivery this process has begun, by its line. */
    private final Map<String, UUID> messageIds = new ConcurrentHashMap<>();

    private final List<String> expected = new ArrayList<>();

    AgendaSample(Service service, NoteStore<W, V> store) {
        this.service =
                service.command("plan", Plan.class).command("note", Note.class).query("dump", Dump.class);
        this.store = store;
    }

    static List<RecipeSample> onEachStore() {
        return List.of(
                new AgendaSample<>(Service.named("agenda-heap"), NoteTable.onHeap()),
                new AgendaSample<>(Service.named("agenda-rocksdb"), NoteTable.inRocksDb()),
                new AgendaSample<>(Service.named("agenda-sqlite"), NoteDatabase.inSqlite()));
    }

    @Override
    public RaftOptions register(RaftOptions options) {
        return store.handlers(service)
                .onVoidCommand(Plan.class, (tx, plan) -> plan(store.agenda(tx), plan.round()))
                .onVoidCommand(Note.class, this::note)
                .onQuery(Dump.class, (tx, dump) -> dump(tx))
                .onOutbox(outbox, this::deliver)
                .every("job", JOB_INTERVAL, new Note("job", ""))
                .register(options);
    }

    private void plan(Agenda agenda, int round) {
        Instant now = Instant.now();
        agenda.schedule("now-" + round, now, new Note("ran now-" + round, ""));
        agenda.schedule(INHERITED + round, now, new Note("ran " + INHERITED + round, TicketService.PROCESS));
        agenda.schedule("distant-" + round, DISTANT_FUTURE, new Note("ran too early", ""));
        agenda.schedule("replaced", DISTANT_FUTURE.plusSeconds(round), new Note("ran too early", ""));
        agenda.schedule("cancelled-" + round, DISTANT_FUTURE, new Note("ran too early", ""));
        agenda.cancel("cancelled-" + (round - 1));
        agenda.send(outbox, new Note("sent now-" + round, ""));
        agenda.send(outbox, new Note("sent " + INHERITED + round, TicketService.PROCESS));
    }

    private void note(W tx, Note note) throws SQLException {
        note.requireOtherProcess();
        store.add(tx, note.line());
    }

    /** A delivery may be repeated, so the message's id is the request key. */
    private void deliver(UUID id, Note message) {
        messageIds.put(message.line(), id);
        message.requireOtherProcess();
        client.join().withKey(id.toString()).submit(new Note(message.line() + " as " + id, ""), StoredData.TIMEOUT);
    }

    private List<String> dump(V tx) throws SQLException {
        List<String> lines = new ArrayList<>(store.lines(tx));
        store.scheduled(tx, MAX_SCHEDULED).forEach(command -> lines.add(pendingLine(command.id(), command.time())));
        return lines;
    }

    private static String pendingLine(String id, Instant time) {
        return "pending " + id + " at " + time;
    }

    @Override
    public void write(Member member, int round) throws InterruptedException {
        client.complete(service.of(member));
        client.join().submit(new Plan(round), StoredData.TIMEOUT);
        for (String name : List.of("now-" + round, INHERITED + round)) {
            String message = "sent " + name;
            StoredData.await("the delivery of " + name, () -> messageIds.containsKey(message));
            expected.add(message + " as " + messageIds.get(message));
            expected.add("ran " + name);
        }
        awaitLines(List.of("ran now-" + round, "sent now-" + round));
        expected.add(pendingLine("distant-" + round, DISTANT_FUTURE));
        if (round == RecipeData.LAST_ROUND) {
            expected.add(pendingLine("replaced", DISTANT_FUTURE.plusSeconds(round)));
            expected.add(pendingLine("cancelled-" + round, DISTANT_FUTURE));
        }
    }

    @Override
    public List<String> acknowledged() {
        return labelled(expected);
    }

    @Override
    public List<String> read(Member member) {
        member.awaitReady(StoredData.TIMEOUT);
        client.complete(service.of(member));
        List<String> inherited = new ArrayList<>();
        for (int round = 0; round <= RecipeData.LAST_ROUND; round++) {
            inherited.addAll(List.of("ran " + INHERITED + round, "sent " + INHERITED + round));
        }
        return labelled(awaitLines(inherited));
    }

    /** Waits until the state has a line with each prefix, and returns that state. */
    private List<String> awaitLines(List<String> prefixes) {
        return client.join()
                .await(new Dump(), lines -> hasAll(lines, prefixes), StoredData.TIMEOUT)
                .orElseThrow(() -> new IllegalStateException(
                        "Waited " + StoredData.TIMEOUT.toSeconds() + " s for " + prefixes + " in " + service.name()));
    }

    private static boolean hasAll(List<String> lines, List<String> prefixes) {
        return prefixes.stream().allMatch(prefix -> lines.stream().anyMatch(line -> line.startsWith(prefix)));
    }

    private List<String> labelled(List<String> lines) {
        return lines.stream().map(line -> service.name() + " " + line).sorted().toList();
    }
}

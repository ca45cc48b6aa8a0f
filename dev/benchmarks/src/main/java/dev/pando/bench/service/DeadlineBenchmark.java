package dev.pando.bench.service;

import dev.pando.Raft;
import dev.pando.service.Command;
import dev.pando.service.Query;
import dev.pando.service.Service;
import dev.pando.service.ServiceClient;
import dev.pando.service.Table;
import dev.pando.service.Tables;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

/**
 * Compares deadlines that are due together with concurrent commands that do the same work. The argument is a scratch
 * directory; the script {@code transactions} passes it.
 */
public final class DeadlineBenchmark {
    private static final int ROWS = 10_000;
    private static final int WARM_UP_ROUNDS = 10;
    private static final int ROUNDS = 5;

    private static final Table<Integer, String> SESSIONS = Table.of("sessions", Integer.class, String.class);
    private static final Table<Expiry, Boolean> EXPIRIES = Table.of("expiries", Expiry.class, Boolean.class);
    private static final Service SERVICE = Service.named("sessions")
            .command("open", Open.class)
            .command("close", Close.class)
            .query("is-empty", IsEmpty.class);

    record Expiry(Instant time, int session) {}

    record Open(Instant end) implements Command<Void> {}

    record Close(Expiry expiry) implements Command<Void> {}

    record IsEmpty() implements Query<Boolean> {}

    private DeadlineBenchmark() {}

    public static void main(String[] args) throws IOException {
        var handlers = SERVICE.transactional(Tables.onHeap(SESSIONS, EXPIRIES))
                .onVoidCommand(Open.class, (tx, open) -> {
                    for (int session = 0; session < ROWS; session++) {
                        tx.put(SESSIONS, session, "");
                        tx.put(EXPIRIES, new Expiry(open.end(), session), true);
                    }
                })
                .onVoidCommand(Close.class, (tx, close) -> {
                    tx.remove(SESSIONS, close.expiry().session());
                    tx.remove(EXPIRIES, close.expiry());
                })
                .onQuery(IsEmpty.class, (tx, query) -> tx.scan(SESSIONS).first().isEmpty())
                .onDue(EXPIRIES, (tx, row) -> tx.remove(SESSIONS, row.getKey().session()));
        try (ThreeMembers members = new ThreeMembers(Path.of(args[0]), handlers.register(Raft.options()))) {
            ServiceClient sessions = SERVICE.of(members.leader());
            List<Double> ratios = IntStream.range(0, WARM_UP_ROUNDS + ROUNDS)
                    .mapToObj(round -> (double) nanosByCommands(sessions) / nanosByDeadlines(sessions))
                    .toList();
            double median =
                    ratios.stream().skip(WARM_UP_ROUNDS).sorted().toList().get(ROUNDS / 2);
            System.out.printf(
                    Locale.ROOT,
                    "%,d deadlines that are due together reach %.2f of the rate of commands.%n",
                    ROWS,
                    median);
        }
    }

    private static long nanosByCommands(ServiceClient sessions) {
        Instant end = Instant.now().plusSeconds(3_600);
        sessions.submit(new Open(end));
        long startNanos = System.nanoTime();
        List<CompletableFuture<Void>> calls = IntStream.range(0, ROWS)
                .mapToObj(session -> sessions.submitAsync(new Close(new Expiry(end, session))))
                .toList();
        calls.forEach(CompletableFuture::join);
        return System.nanoTime() - startNanos;
    }

    private static long nanosByDeadlines(ServiceClient sessions) {
        sessions.submit(new Open(Instant.now()));
        long startNanos = System.nanoTime();
        sessions.awaitAsync(new IsEmpty(), isEmpty -> isEmpty).join();
        return System.nanoTime() - startNanos;
    }
}

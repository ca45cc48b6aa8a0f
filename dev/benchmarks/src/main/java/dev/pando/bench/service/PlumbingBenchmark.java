package dev.pando.bench.service;

import dev.pando.Raft;
import dev.pando.RaftOptions;
import dev.pando.bench.load.ClosedLoop;
import dev.pando.bench.load.Medians;
import dev.pando.service.Command;
import dev.pando.service.Handlers;
import dev.pando.service.Index;
import dev.pando.service.Outbox;
import dev.pando.service.Query;
import dev.pando.service.ReadTransaction;
import dev.pando.service.Service;
import dev.pando.service.ServiceClient;
import dev.pando.service.Table;
import dev.pando.service.Tables;
import dev.pando.service.Transaction;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.function.LongFunction;

/**
 * Compares the built-in index, scheduled commands and outbox with the same work done by hand in plain tables. The
 * timing of each includes firing the last timer or delivering the last mail. The argument is a scratch directory; the
 * script {@code tables} passes it.
 */
public final class PlumbingBenchmark {
    private static final int COMMANDS = 20_000;
    private static final int IN_FLIGHT = 64;
    private static final int WARM_UP_ROUNDS = 5;
    private static final int ROUNDS = Integer.getInteger("rounds", 7);
    private static final int MAILS_PER_READ = 1_000;

    private static final Table<Long, Booking> BOOKINGS = Table.of("bookings", Long.class, Booking.class);
    private static final Index<Long, Booking> BY_GUEST = BOOKINGS.index("by-guest", String.class, Booking::guest);
    private static final Outbox<Booking> MAILS = Outbox.of("mails", Booking.class);

    private static final Table<Stay, Boolean> STAYS = Table.of("stays", Stay.class, Boolean.class);
    private static final Table<String, Instant> TIMES = Table.of("times", String.class, Instant.class);
    private static final Table<Due, Expire> DUE = Table.of("due", Due.class, Expire.class);
    private static final Table<String, Long> COUNTERS = Table.of("counters", String.class, Long.class);
    private static final Table<Long, Booking> UNSENT = Table.of("unsent", Long.class, Booking.class);

    /** Gets a permit for each timer that fires, and for each mail. */
    private final Semaphore effects = new Semaphore(0);

    private long nextId;

    record Booking(long id, String guest) {
        static Booking of(long id) {
            return new Booking(id, "guest-" + id % 997);
        }
    }

    record Stay(String guest, long id) {}

    record Due(Instant time, String id) {}

    record Book(long id) implements Command<Void> {}

    record Hold(long id) implements Command<Void> {}

    record Expire(long id) implements Command<Void> {}

    record Confirm(long id) implements Command<Void> {}

    record Sent(long last) implements Command<Void> {}

    record Unsent() implements Query<List<Mail>> {}

    record Mail(long number, Booking booking) {}

    private PlumbingBenchmark() {}

    public static void main(String[] args) throws IOException {
        new PlumbingBenchmark().run(Path.of(args[0]));
    }

    private static Service service(String name) {
        return Service.named(name)
                .command("book", Book.class)
                .command("hold", Hold.class)
                .command("expire", Expire.class)
                .command("confirm", Confirm.class);
    }

    private Handlers<Transaction, ReadTransaction> declared() {
        return service("declared")
                .transactional(Tables.onHeap(BOOKINGS).indexes(BY_GUEST))
                .onVoidCommand(Book.class, (tx, book) -> tx.put(BOOKINGS, book.id() % COMMANDS, Booking.of(book.id())))
                .onVoidCommand(
                        Hold.class,
                        (tx, hold) -> tx.schedule("hold-" + hold.id(), Instant.now(), new Expire(hold.id())))
                .onVoidCommand(Expire.class, (tx, expire) -> effects.release())
                .onVoidCommand(Confirm.class, (tx, confirm) -> tx.send(MAILS, Booking.of(confirm.id())))
                .onOutbox(MAILS, (id, mail) -> effects.release());
    }

    private Handlers<Transaction, ReadTransaction> byHand() {
        return service("by-hand")
                .command("sent", Sent.class)
                .query("unsent", Unsent.class)
                .transactional(Tables.onHeap(BOOKINGS, STAYS, TIMES, DUE, COUNTERS, UNSENT))
                .onVoidCommand(Book.class, PlumbingBenchmark::bookByHand)
                .onVoidCommand(Hold.class, PlumbingBenchmark::holdByHand)
                .onVoidCommand(Expire.class, (tx, expire) -> effects.release())
                .onDue(DUE, this::expireByHand)
                .onVoidCommand(
                        Confirm.class,
                        (tx, confirm) -> tx.put(
                                UNSENT, tx.update(COUNTERS, "mails", 0L, last -> last + 1), Booking.of(confirm.id())))
                .onVoidCommand(
                        Sent.class, (tx, sent) -> tx.removeAll(tx.scan(UNSENT).through(sent.last())))
                .onQuery(
                        Unsent.class,
                        (tx, query) -> tx.scan(UNSENT).limit(MAILS_PER_READ).stream()
                                .map(row -> new Mail(row.getKey(), row.getValue()))
                                .toList());
    }

    private static void bookByHand(Transaction tx, Book book) {
        long key = book.id() % COMMANDS;
        Booking booking = Booking.of(book.id());
        tx.get(BOOKINGS, key).ifPresent(old -> tx.remove(STAYS, new Stay(old.guest(), key)));
        tx.put(BOOKINGS, key, booking);
        tx.put(STAYS, new Stay(booking.guest(), key), true);
    }

    private static void holdByHand(Transaction tx, Hold hold) {
        String id = "hold-" + hold.id();
        Instant time = Instant.now();
        tx.get(TIMES, id).ifPresent(old -> tx.remove(DUE, new Due(old, id)));
        tx.put(TIMES, id, time);
        tx.put(DUE, new Due(time, id), new Expire(hold.id()));
    }

    private void expireByHand(Transaction tx, Map.Entry<Due, Expire> row) {
        tx.remove(TIMES, row.getKey().id());
        effects.release();
    }

    private void deliverByHand(ServiceClient client) {
        CompletableFuture<?> unused = client.awaitAsync(new Unsent(), mails -> !mails.isEmpty())
                .thenComposeAsync(mails -> {
                    effects.release(mails.size());
                    return client.submitAsync(
                            new Sent(mails.get(mails.size() - 1).number()));
                })
                .thenRunAsync(() -> deliverByHand(client));
    }

    private void run(Path scratch) throws IOException {
        Handlers<?, ?> declared = declared();
        Handlers<?, ?> byHand = byHand();
        RaftOptions options = declared.register(byHand.register(Raft.options()));
        try (ThreeMembers members = new ThreeMembers(scratch, options)) {
            List<ServiceClient> clients = List.of(
                    declared.service().of(members.leader()), byHand.service().of(members.leader()));
            deliverByHand(clients.get(1));
            Medians medians = new Medians();
            for (int round = -WARM_UP_ROUNDS; round < ROUNDS; round++) {
                Medians results = round < 0 ? new Medians() : medians;
                results.add("index, against by hand", ratio(clients, round, Book::new, 0));
                results.add("scheduled commands, against by hand", ratio(clients, round, Hold::new, COMMANDS));
                results.add("outbox, against by hand", ratio(clients, round, Confirm::new, COMMANDS));
            }
            medians.printAll(ROUNDS + " rounds");
        }
    }

    private double ratio(List<ServiceClient> clients, int round, LongFunction<Command<Void>> command, int effectCount) {
        long[] nanos = new long[2];
        for (int turn = 0; turn < 2; turn++) {
            int side = Math.floorMod(round + turn, 2);
            long firstId = nextId;
            long startNanos = System.nanoTime();
            ClosedLoop.forCalls(
                    IN_FLIGHT, COMMANDS, call -> clients.get(side).submitAsync(command.apply(firstId + call)));
            effects.acquireUninterruptibly(effectCount);
            nanos[side] = System.nanoTime() - startNanos;
            nextId += COMMANDS;
        }
        return (double) nanos[1] / nanos[0];
    }
}

package dev.pando.compatibility.programs;

import dev.pando.service.Handlers;
import dev.pando.service.ReadTransaction;
import dev.pando.service.Service;
import dev.pando.service.Table;
import dev.pando.service.Tables;
import dev.pando.service.Transaction;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/** Keeps tickets in tables, on the heap or in RocksDB. */
final class TicketTables implements TicketStore<Transaction, ReadTransaction> {
    private static final String SCHEMA = "schema: tables";

    private static final Table<Key, Ticket> TICKETS = Table.of("tickets", Key.class, Ticket.class);
    private static final Table<Deadline, Boolean> DEADLINES = Table.of("deadlines", Deadline.class, Boolean.class);
    private static final Table<String, Integer> EXPIRIES = Table.of("expiries", String.class, Integer.class);

    enum Seat {
        WINDOW,
        AISLE
    }

    /** Its components have different encodings. All of them follow from the name. */
    record Key(
            String name,
            long number,
            double weight,
            BigDecimal amount,
            boolean isEven,
            Seat seat,
            UUID id,
            Instant instant,
            LocalDate date,
            LocalDateTime dateTime) {
        static Key of(String name) {
            int number = name.hashCode();
            return new Key(
                    name,
                    number,
                    number / 8.0,
                    BigDecimal.valueOf(10L * number + 1, 2),
                    number % 2 == 0,
                    number % 3 == 0 ? Seat.WINDOW : Seat.AISLE,
                    UUID.nameUUIDFromBytes(name.getBytes(StandardCharsets.UTF_8)),
                    Instant.ofEpochSecond(number, 1),
                    LocalDate.ofEpochDay(number % 10_000),
                    LocalDate.EPOCH.atStartOfDay().plusSeconds(number));
        }
    }

    record Ticket(UUID serial, Instant issued, BigDecimal price, Optional<String> holder, String text) {}

    private final Tables tables;

    private TicketTables(Tables tables) {
        this.tables = tables;
    }

    static TicketTables onHeap() {
        return new TicketTables(Tables.onHeap(TICKETS, DEADLINES, EXPIRIES));
    }

    static TicketTables inRocksDb() {
        return new TicketTables(Tables.inRocksDb(TICKETS, DEADLINES, EXPIRIES));
    }

    @Override
    public Handlers<Transaction, ReadTransaction> handlers(Service service) {
        return service.transactional(tables).onDue(DEADLINES, (tx, row) -> expire(tx, row.getKey()));
    }

    private static void expire(Transaction tx, Deadline deadline) {
        tx.update(EXPIRIES, deadline.name(), 0, count -> count + 1);
        if (deadline.excludedProcess().equals(TicketService.PROCESS)) {
            throw new IllegalStateException("The deadline " + deadline.name() + " waits for another leader.");
        }
    }

    @Override
    public String issue(Transaction tx, String name, String text) {
        Key key = Key.of(name);
        Ticket ticket = new Ticket(UUID.randomUUID(), Instant.now(), new BigDecimal("1.50"), Optional.empty(), text);
        tx.put(TICKETS, key, ticket);
        return line(key, ticket);
    }

    @Override
    public void revoke(Transaction tx, String name) {
        tx.remove(TICKETS, Key.of(name));
    }

    @Override
    public void schedule(Transaction tx, Deadline deadline) {
        tx.put(DEADLINES, deadline, true);
    }

    @Override
    public String schema(Transaction tx) {
        return SCHEMA;
    }

    /** Looks each ticket up by its key, which fails unless this build encodes the key as its writer did. */
    @Override
    public List<String> dump(ReadTransaction tx) {
        List<String> lines = new ArrayList<>(List.of(SCHEMA));
        for (Key key : tx.scan(TICKETS).keys()) {
            lines.add(line(key, tx.get(TICKETS, key).orElseThrow()));
        }
        for (Deadline deadline : tx.scan(DEADLINES).keys()) {
            lines.add(TicketService.pendingLine(deadline.name(), deadline.due()));
        }
        tx.scan(EXPIRIES).forEach(row -> lines.add(TicketService.expiredLine(row.getKey(), row.getValue())));
        return lines;
    }

    private static String line(Key key, Ticket ticket) {
        String digest = StoredData.digest(ticket.text().getBytes(StandardCharsets.UTF_8));
        return key.name() + ": "
                + List.of(key, ticket.serial(), ticket.issued(), ticket.price(), ticket.holder(), digest);
    }
}

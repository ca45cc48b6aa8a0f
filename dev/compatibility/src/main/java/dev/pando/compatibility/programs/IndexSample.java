package dev.pando.compatibility.programs;

import dev.pando.CommandRejectedException;
import dev.pando.Member;
import dev.pando.RaftOptions;
import dev.pando.compatibility.programs.SampleService.Dump;
import dev.pando.service.Command;
import dev.pando.service.Index;
import dev.pando.service.ReadTransaction;
import dev.pando.service.Service;
import dev.pando.service.ServiceClient;
import dev.pando.service.Table;
import dev.pando.service.Tables;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Checks that one build (the reader) can use the indexes that another (the writer) has stored: one with repeated keys,
 * a unique one, and a partial one with a record as its key. A search by key fails unless the reader encodes the keys as
 * the writer did. The reader must also reject a duplicate of a unique key.
 */
final class IndexSample implements RecipeSample {
    private static final List<String> GUESTS = List.of("ann", "anna", "zoe");
    private static final int BOOKINGS_PER_ROUND = 4;

    private static final Table<Integer, Booking> BOOKINGS = Table.of("bookings", Integer.class, Booking.class);
    private static final Index<Integer, Booking> BY_GUEST = BOOKINGS.index("by-guest", String.class, Booking::guest);
    private static final Index<Integer, Booking> BY_CODE =
            BOOKINGS.index("by-code", Long.class, Booking::code).unique();

    @SuppressWarnings("NullAway") // it misses the @Nullable in the bound of the function's result
    private static final Index<Integer, Booking> BY_STAY = BOOKINGS.index("by-stay", Stay.class, Booking::stay);

    record Stay(LocalDate arrival, int nights) {}

    /** @param nights 0 if the booking has no stay */
    record Booking(int id, String guest, long code, int nights) implements Command<Void> {
        @Nullable Stay stay() {
            return nights == 0 ? null : new Stay(LocalDate.EPOCH, nights);
        }
    }

    record Cancel(int id) implements Command<Void> {}

    private final Service service;
    private final Tables tables;

    /** What the writer's commands have left, by id. */
    private final Map<Integer, Booking> bookings = new TreeMap<>();

    private IndexSample(String name, Tables tables) {
        this.service = Service.named(name)
                .command("book", Booking.class)
                .command("cancel", Cancel.class)
                .query("dump", Dump.class);
        this.tables = tables.indexes(BY_GUEST, BY_CODE, BY_STAY);
    }

    static List<RecipeSample> onEachStore() {
        return List.of(
                new IndexSample("indexes-heap", Tables.onHeap(BOOKINGS)),
                new IndexSample("indexes-rocksdb", Tables.inRocksDb(BOOKINGS)));
    }

    @Override
    public RaftOptions register(RaftOptions options) {
        return service.transactional(tables)
                .onVoidCommand(Booking.class, (tx, booking) -> tx.put(BOOKINGS, booking.id(), booking))
                .onVoidCommand(Cancel.class, (tx, cancel) -> tx.remove(BOOKINGS, cancel.id()))
                .onQuery(Dump.class, (tx, dump) -> search(tx))
                .register(options);
    }

    private List<String> search(ReadTransaction tx) {
        List<String> lines = new ArrayList<>();
        for (String guest : GUESTS) {
            tx.scan(BY_GUEST).prefix(guest).forEach(row -> lines.add(line("guest", row.getValue())));
        }
        tx.scan(BY_CODE).forEach(row -> lines.add(line("code", row.getValue())));
        tx.scan(BY_STAY).prefix(LocalDate.EPOCH).forEach(row -> lines.add(line("stay", row.getValue())));
        return lines;
    }

    private String line(String index, Booking booking) {
        return service.name() + " by " + index + ": " + booking;
    }

    /** Each round changes every index key of the previous round's last booking, and removes another of its bookings. */
    @Override
    public void write(Member member, int round) {
        ServiceClient client = service.of(member);
        int firstId = round * BOOKINGS_PER_ROUND;
        for (int id = firstId; id <= firstId + BOOKINGS_PER_ROUND; id++) {
            int variant = id + round;
            Booking booking = new Booking(id, GUESTS.get(variant % GUESTS.size()), 5L - variant, variant % 4);
            client.submit(booking, StoredData.TIMEOUT);
            bookings.put(id, booking);
        }
        client.submit(new Cancel(firstId - 1), StoredData.TIMEOUT);
        bookings.remove(firstId - 1);
    }

    @Override
    public List<String> acknowledged() {
        List<String> lines = new ArrayList<>();
        sortedBy(Comparator.comparing(Booking::guest)).forEach(booking -> lines.add(line("guest", booking)));
        sortedBy(Comparator.comparing(Booking::code)).forEach(booking -> lines.add(line("code", booking)));
        sortedBy(Comparator.comparing(Booking::nights)).stream()
                .filter(booking -> booking.stay() != null)
                .forEach(booking -> lines.add(line("stay", booking)));
        return lines;
    }

    /** Rows with equal index keys are in the order of their ids. */
    private List<Booking> sortedBy(Comparator<Booking> order) {
        return bookings.values().stream().sorted(order).toList();
    }

    @Override
    public List<String> read(Member member) {
        member.awaitReady(StoredData.TIMEOUT);
        ServiceClient client = service.of(member);
        Booking duplicate = new Booking(-1, GUESTS.get(0), /* code= */ 5, 0);
        try {
            client.submit(duplicate, StoredData.TIMEOUT);
        } catch (CommandRejectedException expected) {
            return client.read(new Dump());
        }
        throw new IllegalStateException(service.name() + " accepted " + duplicate + ", although its code is taken.");
    }
}

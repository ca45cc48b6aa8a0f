package dev.pando.compatibility.programs;

import com.fasterxml.jackson.databind.ObjectMapper;
import dev.pando.service.Command;
import dev.pando.service.Service;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * A service on the heap with a mapper of its own, whose state depends on the order of a command's set. Release 0.5
 * decodes that set in hash order, and a replay of its commands must keep that order.
 */
final class SeatService {
    private static final Service SERVICE =
            SampleService.declare(Service.named("seats", new ObjectMapper())).command("book", Book.class);

    static final SampleService SAMPLE = new SampleService(
            SERVICE.onHeap(SeatService::new)
                    .onCommand(Book.class, SeatService::book)
                    .onQuery(SampleService.Dump.class, (state, query) -> state.seats),
            SeatService::commands);

    record Book(Set<String> guests) implements Command<Booking> {}

    record Booking(int firstSeat, List<String> guests) {}

    private final List<String> seats = new ArrayList<>();

    /** The caller's order, the alphabetical order and the hash order of these guests all differ. */
    private static List<Command<?>> commands(int round) {
        return List.of(new Book(new LinkedHashSet<>(List.of("mia", "zoe", "guest-" + round, "bob", "ann", "eve"))));
    }

    private Booking book(Book book) {
        int firstSeat = seats.size();
        for (String guest : book.guests()) {
            seats.add("seat " + seats.size() + ": " + guest);
        }
        return new Booking(firstSeat, List.copyOf(book.guests()));
    }
}

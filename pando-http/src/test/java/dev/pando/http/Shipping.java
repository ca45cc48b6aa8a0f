package dev.pando.http;

import dev.pando.service.Command;
import dev.pando.service.Handlers;
import dev.pando.service.Query;
import dev.pando.service.ReadTransaction;
import dev.pando.service.Service;
import dev.pando.service.Table;
import dev.pando.service.Tables;
import dev.pando.service.Transaction;
import java.math.BigDecimal;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** A service whose records have many kinds of types. {@code dev/openapi/run} also generates a client for it. */
public final class Shipping {
    public enum Speed {
        STANDARD,
        EXPRESS
    }

    public sealed interface Destination {}

    public record Home(String street, Optional<Integer> floor) implements Destination {}

    public record Locker(int number) implements Destination {}

    public record Counter() implements Destination {}

    public record Item(String name, BigDecimal price, List<Item> parts) {}

    @SuppressWarnings("ArrayRecordComponent") // applications have such records too
    public record Parcel(
            UUID id,
            List<Item> items,
            Map<String, List<Item>> extras,
            Map<Speed, Long> fees,
            Set<String> labels,
            List<@Nullable String> stops,
            Speed speed,
            Optional<Speed> returnSpeed,
            Destination to,
            Optional<Destination> returnTo,
            @Nullable Item gift,
            @Nullable String note,
            OptionalLong grams,
            Instant sentAt,
            LocalDate due,
            Duration keptFor,
            boolean isFragile,
            byte[] barcode) {}

    public record Send(Parcel parcel) implements Command<Long> {}

    public record Clear() implements Command<Void> {}

    public record Find(long number) implements Query<Optional<Parcel>> {}

    public record All() implements Query<List<Parcel>> {}

    public record Fees(long number) implements Query<Map<Speed, Long>> {}

    public record Route(long number) implements Query<Destination> {}

    public record Label(long number) implements Query<byte[]> {}

    public static final class Unknown extends RuntimeException {
        private static final long serialVersionUID = 1L;

        public final long number;
        public final @Nullable String hint = null;

        Unknown(long number) {
            super("There is no such parcel.");
            this.number = number;
        }
    }

    public static final Service SERVICE = Service.named("shipping")
            .command("send", Send.class)
            .command("clear", Clear.class)
            .query("find", Find.class)
            .query("all", All.class)
            .query("fees", Fees.class)
            .query("route", Route.class)
            .query("label", Label.class)
            .error("unknown", Unknown.class);

    private static final Table<Long, Parcel> PARCELS = Table.of("parcels", Long.class, Parcel.class);

    public static final Handlers<Transaction, ReadTransaction> HANDLERS = SERVICE.transactional(Tables.onHeap(PARCELS))
            .onCommand(Send.class, Shipping::send)
            .onVoidCommand(Clear.class, (tx, clear) -> tx.scan(PARCELS).keys().forEach(key -> tx.remove(PARCELS, key)))
            .onQuery(Find.class, (tx, find) -> tx.get(PARCELS, find.number()))
            .onQuery(All.class, (tx, all) -> tx.scan(PARCELS).values())
            .onQuery(Fees.class, (tx, fees) -> parcel(tx, fees.number()).fees())
            .onQuery(Route.class, (tx, route) -> parcel(tx, route.number()).to())
            .onQuery(Label.class, (tx, label) -> parcel(tx, label.number()).barcode());

    private Shipping() {}

    private static long send(Transaction tx, Send send) {
        long number = tx.scan(PARCELS).count() + 1;
        tx.put(PARCELS, number, send.parcel());
        return number;
    }

    private static Parcel parcel(ReadTransaction tx, long number) {
        return tx.get(PARCELS, number).orElseThrow(() -> new Unknown(number));
    }
}

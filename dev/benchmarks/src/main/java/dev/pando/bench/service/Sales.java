package dev.pando.bench.service;

import dev.pando.service.Command;
import dev.pando.service.Handlers;
import dev.pando.service.Service;
import dev.pando.service.Table;
import dev.pando.service.Tables;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;

/** The measured state and its commands. The state has a fixed size, so only request keys can make the heap grow. */
final class Sales {
    /** A state machine written by hand needs one type for all commands, and one for all results. */
    sealed interface Request {}

    sealed interface Response {}

    record Clear(String item) implements Command<Cleared>, Request {}

    record Cleared(boolean wasSold) implements Response {}

    record Sell(String item, int count, String customer) implements Command<Receipt>, Request {
        static Sell numbered(long number) {
            return new Sell("item-" + number % 1_000, 1, "ann@example.com");
        }
    }

    record Receipt(long number, String item, long sold) implements Response {}

    final Map<String, Long> sold = new TreeMap<>();
    long receipts;

    static Handlers<Sales, Sales> asService(Duration keyTime) {
        return Service.named("service")
                .command("sell", Sell.class)
                .command("clear", Clear.class)
                .keepKeys(keyTime, 1_000_000)
                .onHeap(Sales::new)
                .onCommand(Sell.class, Sales::sell)
                .onCommand(Clear.class, Sales::clear);
    }

    /** Returns a service that sells in the same way, with its state in tables. */
    static Handlers<?, ?> inTables() {
        Table<String, Long> sold = Table.of("sold", String.class, Long.class);
        Table<String, Long> counters = Table.of("counters", String.class, Long.class);
        return Service.named("tables")
                .command("sell", Sell.class)
                .transactional(Tables.onHeap(sold, counters))
                .onCommand(Sell.class, (tx, sell) -> {
                    long number = tx.update(counters, "receipts", 0L, last -> last + 1);
                    long total = tx.update(sold, sell.item(), 0L, count -> count + sell.count());
                    return new Receipt(number, sell.item(), total);
                });
    }

    Receipt sell(Sell sell) {
        receipts++;
        long total = sold.merge(sell.item(), (long) sell.count(), Long::sum);
        return new Receipt(receipts, sell.item(), total);
    }

    Cleared clear(Clear clear) {
        Long total = sold.remove(clear.item());
        return new Cleared(total != null);
    }

    Response handle(Request request) {
        return request instanceof Sell sell ? sell(sell) : clear((Clear) request);
    }
}

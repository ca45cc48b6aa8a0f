package dev.pando.bench.service;

import dev.pando.service.Command;
import dev.pando.service.Handlers;
import dev.pando.service.Service;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;

/** The measured state and its command. The state has a fixed size, so only request keys can make the heap grow. */
final class Sales {
    record Sell(String item, int count, String customer) implements Command<Receipt> {
        static Sell numbered(long number) {
            return new Sell("item-" + number % 1_000, 1, "ann@example.com");
        }
    }

    record Receipt(long number, String item, long sold) {}

    final Map<String, Long> sold = new TreeMap<>();
    long receipts;

    static Handlers<Sales, Sales> asService(Duration keyTime) {
        return Service.named("service")
                .command("sell", Sell.class)
                .keepKeys(keyTime, 1_000_000)
                .onHeap(Sales::new)
                .onCommand(Sell.class, Sales::sell);
    }

    Receipt sell(Sell sell) {
        receipts++;
        long total = sold.merge(sell.item(), (long) sell.count(), Long::sum);
        return new Receipt(receipts, sell.item(), total);
    }
}

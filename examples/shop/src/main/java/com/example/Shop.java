package com.example;

import dev.pando.AccessRole;
import dev.pando.service.Command;
import dev.pando.service.Query;
import dev.pando.service.Service;
import java.util.List;

/** Declares the shop, which is all that a caller needs. An invalid request fails in its constructor, in the caller. */
public final class Shop {
    public static final Service SERVICE = Service.named("shop")
            .command("restock", Restock.class)
            .command("place", Place.class)
            .command("sent", Sent.class)
            .requireRole(AccessRole.ADMIN, Sent.class)
            .query("find-stock", FindStock.class)
            .query("find-order", FindOrder.class)
            .query("unsent", Unsent.class)
            .error("out-of-stock", OutOfStock.class)
            .error("no-such-order", NoSuchOrder.class);

    public record Stock(String item, long available) {}

    public record Order(long id, String item, int count, String customer) {}

    /** An order's confirmation. It has the id of its order. */
    public record Email(long id, String to, String text) {}

    public record Restock(String item, int count) implements Command<Stock> {
        public Restock {
            checkText("item", item);
            checkCount(count);
        }
    }

    /** Takes items from the stock, records the order, and adds its confirmation to the outbox. */
    public record Place(String item, int count, String customer) implements Command<Order> {
        public Place {
            checkText("item", item);
            checkCount(count);
            checkText("customer", customer);
        }
    }

    /** Removes an email from the outbox. It is for the {@link Outbox}, so a remote caller needs the admin role. */
    public record Sent(long id) implements Command<Void> {}

    public record FindStock(String item) implements Query<Stock> {
        public FindStock {
            checkText("item", item);
        }
    }

    public record FindOrder(long id) implements Query<Order> {}

    /** Returns up to 100 emails from the outbox, oldest first. */
    public record Unsent() implements Query<List<Email>> {}

    public static final class OutOfStock extends RuntimeException {
        public final long available;

        OutOfStock(String item, long available) {
            super("Not enough " + item + " is in stock.");
            this.available = available;
        }
    }

    public static final class NoSuchOrder extends RuntimeException {
        NoSuchOrder(long id) {
            super("There is no order " + id + ".");
        }
    }

    private Shop() {}

    private static void checkText(String name, String text) {
        if (text == null || text.isBlank() || !text.matches("[^\\p{Cc}\\p{Cs}]{1,200}")) {
            throw new IllegalArgumentException("The " + name + " must have 1 to 200 printable characters.");
        }
    }

    private static void checkCount(int count) {
        if (count < 1 || count > 1_000_000) {
            throw new IllegalArgumentException("The count must be from 1 to 1,000,000.");
        }
    }
}

package com.example;

import dev.pando.AccessRole;
import dev.pando.service.Agenda;
import dev.pando.service.Command;
import dev.pando.service.Outbox;
import dev.pando.service.Page;
import dev.pando.service.Query;
import dev.pando.service.Service;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/** Declares the shop, which is all that a caller needs. An invalid request fails in its constructor, in the caller. */
public final class Shop {
    public static final Service SERVICE = Service.named("shop")
            .command("restock", Restock.class)
            .command("place", Place.class)
            .command("remind", Remind.class)
            .requireRole(AccessRole.ADMIN, Remind.class)
            .query("find-stock", FindStock.class)
            .query("find-order", FindOrder.class)
            .query("list-orders", ListOrders.class)
            .error("out-of-stock", OutOfStock.class)
            .error("no-such-order", NoSuchOrder.class);

    public static final Outbox<Email> EMAILS = Outbox.of("emails", Email.class);
    private static final Duration REMINDER_DELAY = Duration.ofDays(7);

    public record Stock(String item, long available) {}

    public record Order(long id, String item, int count, String customer) {}

    public record Email(String to, String text) {}

    public record Restock(String item, int count) implements Command<Stock> {
        public Restock {
            checkText("item", item);
            checkCount(count);
        }
    }

    /** Takes items from the stock, records the order, sends its confirmation, and schedules a reminder. */
    public record Place(String item, int count, String customer) implements Command<Order> {
        public Place {
            checkText("item", item);
            checkCount(count);
            checkText("customer", customer);
        }
    }

    /** Asks a customer for a review, a week after their latest order. A remote caller needs the admin role. */
    public record Remind(String customer) implements Command<Void> {}

    public record FindStock(String item) implements Query<Stock> {
        public FindStock {
            checkText("item", item);
        }
    }

    public record FindOrder(long id) implements Query<Order> {}

    /** Returns a page of a customer's orders, newest first. */
    public record ListOrders(String customer, Optional<String> token) implements Query<Page<Order>> {}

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

    /** Both stores have an agenda. The reminder replaces that of the customer's previous order. */
    static void confirm(Agenda agenda, Order order) {
        agenda.send(EMAILS, new Email(order.customer(), "You ordered " + order.count() + " x " + order.item() + "."));
        agenda.schedule("remind-" + order.customer(), Instant.now().plus(REMINDER_DELAY), new Remind(order.customer()));
    }

    static void remind(Agenda agenda, Remind remind) {
        agenda.send(EMAILS, new Email(remind.customer(), "How did you like your order?"));
    }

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

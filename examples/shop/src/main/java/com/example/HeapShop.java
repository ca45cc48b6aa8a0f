package com.example;

import com.example.Shop.Email;
import com.example.Shop.FindOrder;
import com.example.Shop.FindStock;
import com.example.Shop.NoSuchOrder;
import com.example.Shop.Order;
import com.example.Shop.OutOfStock;
import com.example.Shop.Place;
import com.example.Shop.Restock;
import com.example.Shop.Sent;
import com.example.Shop.Stock;
import com.example.Shop.Unsent;
import dev.pando.service.Handlers;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** The shop's state on the heap, and its handlers. Pando runs one handler at a time, and saves the fields. */
public final class HeapShop {
    public static final Handlers<HeapShop, HeapShop> HANDLERS = Shop.SERVICE
            .onHeap(HeapShop::new)
            .onCommand(Restock.class, HeapShop::restock)
            .onCommand(Place.class, HeapShop::place)
            .onVoidCommand(Sent.class, (shop, sent) -> shop.outbox.remove(sent.id()))
            .onQuery(FindStock.class, HeapShop::findStock)
            .onQuery(FindOrder.class, HeapShop::findOrder)
            .onQuery(Unsent.class, (shop, unsent) -> shop.oldestEmails());

    private final Map<String, Long> stock = new TreeMap<>();
    private final Map<Long, Order> orders = new TreeMap<>();
    private final Map<Long, Email> outbox = new TreeMap<>();
    private long lastOrderId;

    private Stock restock(Restock restock) {
        long available = stock.getOrDefault(restock.item(), 0L) + restock.count();
        stock.put(restock.item(), available);
        return new Stock(restock.item(), available);
    }

    private Order place(Place place) {
        long available = stock.getOrDefault(place.item(), 0L);
        if (available < place.count()) {
            throw new OutOfStock(place.item(), available); // before any change, because an error undoes nothing
        }
        stock.put(place.item(), available - place.count());

        lastOrderId++;
        Order order = new Order(lastOrderId, place.item(), place.count(), place.customer());
        orders.put(order.id(), order);

        String text = "You ordered " + order.count() + " x " + order.item() + ".";
        outbox.put(order.id(), new Email(order.id(), order.customer(), text));
        return order;
    }

    private Stock findStock(FindStock find) {
        return new Stock(find.item(), stock.getOrDefault(find.item(), 0L));
    }

    private Order findOrder(FindOrder find) {
        Order order = orders.get(find.id());
        if (order == null) {
            throw new NoSuchOrder(find.id());
        }
        return order;
    }

    private List<Email> oldestEmails() {
        return outbox.values().stream().limit(100).toList();
    }
}

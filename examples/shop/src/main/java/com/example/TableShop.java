package com.example;

import com.example.Shop.FindOrder;
import com.example.Shop.FindStock;
import com.example.Shop.ListOrders;
import com.example.Shop.NoSuchOrder;
import com.example.Shop.Order;
import com.example.Shop.OutOfStock;
import com.example.Shop.Place;
import com.example.Shop.Remind;
import com.example.Shop.Restock;
import com.example.Shop.Stock;
import dev.pando.service.Handlers;
import dev.pando.service.Index;
import dev.pando.service.Page;
import dev.pando.service.ReadTransaction;
import dev.pando.service.Table;
import dev.pando.service.Tables;
import dev.pando.service.Transaction;

/**
 * The shop's tables on the heap, and its handlers. Each command is a transaction, so one that throws changes nothing.
 */
public final class TableShop {
    private static final Table<String, Stock> STOCK = Table.of("stock", String.class, Stock.class);
    private static final Table<Long, Order> ORDERS = Table.of("orders", Long.class, Order.class);
    private static final Index<Long, Order> BY_CUSTOMER = ORDERS.index("by-customer", String.class, Order::customer);

    public static final Handlers<Transaction, ReadTransaction> HANDLERS = Shop.SERVICE
            .transactional(Tables.onHeap(STOCK, ORDERS).indexes(BY_CUSTOMER))
            .onCommand(Restock.class, TableShop::restock)
            .onCommand(Place.class, TableShop::place)
            .onVoidCommand(Remind.class, Shop::remind)
            .onQuery(FindStock.class, (tx, find) -> stockOf(tx, find.item()))
            .onQuery(FindOrder.class, TableShop::findOrder)
            .onQuery(ListOrders.class, TableShop::listOrders);

    private TableShop() {}

    private static Stock restock(Transaction tx, Restock restock) {
        long available = stockOf(tx, restock.item()).available();
        Stock stock = new Stock(restock.item(), available + restock.count());
        tx.put(STOCK, stock.item(), stock);
        return stock;
    }

    private static Order place(Transaction tx, Place place) {
        long available = stockOf(tx, place.item()).available();
        if (available < place.count()) {
            throw new OutOfStock(place.item(), available);
        }
        tx.put(STOCK, place.item(), new Stock(place.item(), available - place.count()));

        var last = tx.scan(ORDERS).descending().first();
        long id = last.isEmpty() ? 1 : last.get().getKey() + 1;
        Order order = new Order(id, place.item(), place.count(), place.customer());
        tx.put(ORDERS, id, order);
        Shop.confirm(tx, order);
        return order;
    }

    private static Stock stockOf(ReadTransaction tx, String item) {
        return tx.get(STOCK, item).orElse(new Stock(item, 0));
    }

    private static Order findOrder(ReadTransaction tx, FindOrder find) {
        return tx.get(ORDERS, find.id()).orElseThrow(() -> new NoSuchOrder(find.id()));
    }

    private static Page<Order> listOrders(ReadTransaction tx, ListOrders list) {
        return tx.scan(BY_CUSTOMER).prefix(list.customer()).descending().page(list.token(), 20);
    }
}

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
import dev.pando.CommandRejectedException;
import dev.pando.service.Handlers;
import dev.pando.service.Page;
import dev.pando.sqlite.Sqlite;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;

/** The shop's tables in SQLite, and its handlers. Pando runs each handler in a transaction, and closes its statements. */
public final class SqlShop {
    public static final Sqlite DATABASE = Sqlite.schema("""
            CREATE TABLE stock (item TEXT PRIMARY KEY, available INTEGER NOT NULL CHECK (available >= 0));
            CREATE TABLE orders (id INTEGER PRIMARY KEY, item TEXT REFERENCES stock, count INTEGER, customer TEXT);
            CREATE INDEX by_customer ON orders (customer);
            """);

    public static final Handlers<Connection, Connection> HANDLERS = handlers(DATABASE);

    private SqlShop() {}

    /** A later release passes a database with a migration. */
    public static Handlers<Connection, Connection> handlers(Sqlite database) {
        return Shop.SERVICE
                .transactional(database)
                .onCommand(Restock.class, SqlShop::restock)
                .onCommand(Place.class, SqlShop::place)
                .onVoidCommand(Remind.class, (db, remind) -> Shop.remind(Sqlite.agenda(db), remind))
                .onQuery(FindStock.class, (db, find) -> stockOf(db, find.item()))
                .onQuery(FindOrder.class, SqlShop::findOrder)
                .onQuery(ListOrders.class, SqlShop::listOrders);
    }

    private static Stock restock(Connection db, Restock restock) throws SQLException {
        run(db, "INSERT OR IGNORE INTO stock (item, available) VALUES (?, 0)", restock.item());
        run(db, "UPDATE stock SET available = available + ? WHERE item = ?", restock.count(), restock.item());
        return stockOf(db, restock.item());
    }

    private static Order place(Connection db, Place place) throws SQLException {
        long available = stockOf(db, place.item()).available();
        if (available < place.count()) {
            throw new OutOfStock(place.item(), available);
        }
        run(db, "UPDATE stock SET available = available - ? WHERE item = ?", place.count(), place.item());
        String insert = "INSERT INTO orders (item, count, customer) VALUES (?, ?, ?) RETURNING id";
        long id = run(db, insert, place.item(), place.count(), place.customer()).getLong("id");
        Order order = new Order(id, place.item(), place.count(), place.customer());
        Shop.confirm(Sqlite.agenda(db), order);
        return order;
    }

    private static Stock stockOf(Connection db, String item) throws SQLException {
        ResultSet row = run(db, "SELECT available FROM stock WHERE item = ?", item);
        boolean exists = row.next();
        return new Stock(item, exists ? row.getLong("available") : 0);
    }

    private static Order findOrder(Connection db, FindOrder find) throws SQLException {
        ResultSet row = run(db, "SELECT item, count, customer FROM orders WHERE id = ?", find.id());
        boolean exists = row.next();
        if (!exists) {
            throw new NoSuchOrder(find.id());
        }
        return new Order(find.id(), row.getString("item"), row.getInt("count"), row.getString("customer"));
    }

    private static Page<Order> listOrders(Connection db, ListOrders list) throws SQLException {
        String select = "SELECT id, item, count FROM orders WHERE customer = ? AND id < ? ORDER BY id DESC LIMIT 20";
        List<Order> orders = new ArrayList<>();
        ResultSet rows = run(db, select, list.customer(), idIn(list.token().orElse("")));
        while (rows.next()) {
            orders.add(new Order(rows.getLong("id"), rows.getString("item"), rows.getInt("count"), list.customer()));
        }
        return new Page<>(
                orders, orders.stream().skip(19).map(last -> "" + last.id()).findAny());
    }

    /** A token is the id of the previous page's last order. As for tables, an empty one selects the first page. */
    private static long idIn(String token) {
        if (!token.matches("[0-9]{0,18}")) {
            throw new CommandRejectedException("The token is invalid. Use the 'next' of the previous page.");
        }
        return token.isEmpty() ? Long.MAX_VALUE : Long.parseLong(token);
    }

    /** Runs a statement, and returns its rows if it has any. A library such as JDBI can replace this method. */
    private static ResultSet run(Connection db, String sql, Object... arguments) throws SQLException {
        PreparedStatement statement = db.prepareStatement(sql);
        for (int i = 0; i < arguments.length; i++) {
            statement.setObject(i + 1, arguments[i]);
        }
        statement.execute();
        return statement.getResultSet();
    }
}

package dev.pando.bench.archive;

import com.zaxxer.hikari.HikariDataSource;
import dev.pando.bench.sql.Payments;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.SplittableRandom;
import java.util.StringJoiner;
import java.util.UUID;

/**
 * A plain SQLite file from which both sides start. It has the accounts, no payments, and a table of orders that gives
 * it its size.
 */
record Seed(Path file, Orders orders) {
    static final int ACCOUNTS = Integer.getInteger("accounts", 100_000);

    private static final int BATCH_ROWS = 5_000;
    private static final long FIRST_ORDER_SECONDS = 1_700_000_000;
    private static final List<String> STATES = List.of("paid", "shipped", "delivered", "returned");
    private static final List<String> WORDS = List.of(("black green herbal tea coffee beans ground filter cup mug pot"
                    + " kettle small large gift box wrap please leave at the door with neighbour call before delivery"
                    + " invoice to office second floor fragile express weekend monthly refill organic sample")
            .split(" ", -1));

    /** A summary of the orders. The checksum is the sum of their amounts and of the lengths of their texts. */
    record Orders(long count, long checksum) {}

    /** Writes a file of at least this size. Equal arguments give equal rows. */
    static Seed write(Path directory, int megabytes) throws SQLException {
        Path file = directory.resolve("seed.db");
        try (HikariDataSource pool = Pools.open("jdbc:sqlite:" + file + "?journal_mode=MEMORY&synchronous=OFF")) {
            new Payments(pool).createTables("INTEGER");
            try (Connection db = pool.getConnection()) {
                addAccounts(db);
                addOrders(db, megabytes * 1_000_000L);
                return new Seed(file, ordersIn(db));
            }
        }
    }

    /** Throws unless a database has all accounts, these orders, and exactly this number of payments. */
    static void require(String url, Orders orders, long payments) throws SQLException {
        try (HikariDataSource pool = Pools.open(url)) {
            new Payments(pool).requireTotal(payments);
            try (Connection db = pool.getConnection()) {
                long accounts = numberOf(db, "SELECT count(*) FROM accounts");
                Orders found = ordersIn(db);
                if (accounts != ACCOUNTS || !found.equals(orders)) {
                    throw new IllegalStateException(url + " has " + accounts + " accounts and " + found
                            + ", but should have " + ACCOUNTS + " and " + orders + ".");
                }
            }
        }
    }

    private static Orders ordersIn(Connection db) throws SQLException {
        String checksum = "sum(cents + length(reference) + length(email) + length(state) + length(note))";
        try (Statement sql = db.createStatement();
                ResultSet row = sql.executeQuery("SELECT count(*), " + checksum + " FROM orders")) {
            row.next();
            return new Orders(row.getLong(1), row.getLong(2));
        }
    }

    private static void addAccounts(Connection db) throws SQLException {
        try (Statement sql = db.createStatement()) {
            sql.executeUpdate("INSERT INTO accounts WITH RECURSIVE n(i) AS (SELECT 0 UNION ALL SELECT i + 1 FROM n"
                    + " WHERE i + 1 < " + ACCOUNTS + ") SELECT i, 0 FROM n WHERE i >= " + Payments.ACCOUNTS);
        }
    }

    private static void addOrders(Connection db, long fileBytes) throws SQLException {
        try (Statement sql = db.createStatement()) {
            sql.executeUpdate("CREATE TABLE orders (id INTEGER PRIMARY KEY, account INTEGER, placed INTEGER,"
                    + " cents INTEGER, reference TEXT, email TEXT, state TEXT, note TEXT)");
        }
        db.setAutoCommit(false);
        SplittableRandom random = new SplittableRandom(1);
        long id = 0;
        try (PreparedStatement insert = db.prepareStatement("INSERT INTO orders VALUES (?, ?, ?, ?, ?, ?, ?, ?)")) {
            while (numberOf(db, "PRAGMA page_count") * numberOf(db, "PRAGMA page_size") < fileBytes) {
                for (int row = 0; row < BATCH_ROWS; row++) {
                    bindOrder(insert, ++id, random);
                    insert.addBatch();
                }
                insert.executeBatch();
                db.commit();
            }
        }
        db.setAutoCommit(true);
    }

    /** An order mixes values that do not compress, such as its UUID, with text that does. */
    private static void bindOrder(PreparedStatement insert, long id, SplittableRandom random) throws SQLException {
        int account = random.nextInt(ACCOUNTS);
        StringJoiner note = new StringJoiner(" ");
        for (int words = random.nextInt(5, 25); words > 0; words--) {
            note.add(WORDS.get(random.nextInt(WORDS.size())));
        }
        insert.setLong(1, id);
        insert.setInt(2, account);
        insert.setLong(3, FIRST_ORDER_SECONDS + 10 * id + random.nextInt(10));
        insert.setInt(4, random.nextInt(100, 50_000));
        insert.setString(5, new UUID(random.nextLong(), random.nextLong()).toString());
        insert.setString(6, "customer" + account + "@example.com");
        insert.setString(7, STATES.get(random.nextInt(STATES.size())));
        insert.setString(8, note.toString());
    }

    private static long numberOf(Connection db, String query) throws SQLException {
        try (Statement sql = db.createStatement();
                ResultSet row = sql.executeQuery(query)) {
            row.next();
            return row.getLong(1);
        }
    }
}

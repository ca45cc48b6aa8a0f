package dev.pando.bench.sql;

import dev.pando.service.Command;
import dev.pando.service.Handlers;
import dev.pando.service.Query;
import dev.pando.service.Service;
import dev.pando.sqlite.Sqlite;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.time.Duration;

/** The measured service. {@code dqlite.go} runs the same SQL. Pando closes the statements when a handler returns. */
final class Bank {
    static final int ACCOUNTS = 1_000_000;
    static final long OPENING_BALANCE = 1_000;

    record Insert(String text) implements Command<Long> {}

    record OpenAccounts(int count) implements Command<Integer> {}

    record Transfer(int from, int to) implements Command<Long> {}

    record Note(int id) implements Query<String> {}

    record Audit() implements Query<Totals> {}

    record Totals(long notes, long balance) {}

    static final Service SERVICE = Service.named("bank")
            .command("insert", Insert.class)
            .command("open-accounts", OpenAccounts.class)
            .command("transfer", Transfer.class)
            .query("note", Note.class)
            .query("audit", Audit.class)
            .keepKeys(Duration.ofHours(1), Integer.MAX_VALUE);

    private static final Sqlite DATABASE = Sqlite.schema("CREATE TABLE notes (id INTEGER PRIMARY KEY, text TEXT);"
            + " CREATE TABLE accounts (id INTEGER PRIMARY KEY, balance INTEGER)");

    private static final String OPEN_ACCOUNTS =
            "WITH RECURSIVE r(x) AS (SELECT 1 UNION ALL SELECT x + 1 FROM r LIMIT ?)"
                    + " INSERT INTO accounts (balance) SELECT ? FROM r";

    private Bank() {}

    static Handlers<Connection, Connection> onStore() {
        return complete(SERVICE.onStore(DATABASE));
    }

    /** A class of its own, so that the rest also loads with the jars of a release without this mode. */
    static final class Transactional {
        private Transactional() {}

        static Handlers<Connection, Connection> handlers() {
            return complete(SERVICE.transactional(DATABASE));
        }
    }

    private static Handlers<Connection, Connection> complete(Handlers<Connection, Connection> mode) {
        return mode.onCommand(Insert.class, Bank::insert)
                .onCommand(OpenAccounts.class, Bank::openAccounts)
                .onCommand(Transfer.class, Bank::transfer)
                .onQuery(Note.class, Bank::note)
                .onQuery(Audit.class, (db, audit) -> totals(db));
    }

    private static long insert(Connection db, Insert insert) throws SQLException {
        return number(db, "INSERT INTO notes (text) VALUES (?) RETURNING id", insert.text());
    }

    private static int openAccounts(Connection db, OpenAccounts open) throws SQLException {
        return prepare(db, OPEN_ACCOUNTS, open.count(), OPENING_BALANCE).executeUpdate();
    }

    private static long transfer(Connection db, Transfer transfer) throws SQLException {
        add(db, transfer.from(), -1);
        return add(db, transfer.to(), 1);
    }

    private static long add(Connection db, int account, long amount) throws SQLException {
        long balance = number(db, "SELECT balance FROM accounts WHERE id = ?", account) + amount;
        try (PreparedStatement update = prepare(db, "UPDATE accounts SET balance = ? WHERE id = ?", balance, account)) {
            update.executeUpdate();
        }
        return balance;
    }

    private static String note(Connection db, Note note) throws SQLException {
        return prepare(db, "SELECT text FROM notes WHERE id = ?", note.id())
                .executeQuery()
                .getString(1);
    }

    private static Totals totals(Connection db) throws SQLException {
        return new Totals(number(db, "SELECT count(*) FROM notes"), number(db, "SELECT sum(balance) FROM accounts"));
    }

    private static long number(Connection db, String sql, Object... parameters) throws SQLException {
        try (PreparedStatement statement = prepare(db, sql, parameters)) {
            return statement.executeQuery().getLong(1);
        }
    }

    private static PreparedStatement prepare(Connection db, String sql, Object... parameters) throws SQLException {
        PreparedStatement statement = db.prepareStatement(sql);
        for (int i = 0; i < parameters.length; i++) {
            statement.setObject(i + 1, parameters[i]);
        }
        return statement;
    }
}

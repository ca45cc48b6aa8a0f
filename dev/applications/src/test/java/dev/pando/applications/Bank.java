package dev.pando.applications;

import dev.pando.Member;
import dev.pando.RaftOptions;
import dev.pando.service.Command;
import dev.pando.service.Query;
import dev.pando.service.Service;
import dev.pando.sqlite.Sqlite;
import java.io.IOException;
import java.io.PrintStream;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.time.Instant;
import java.util.UUID;
import java.util.concurrent.ThreadLocalRandom;

/** A member of a transactional service that uses random ids and the clock, and whose handler fails one time in ten. */
public final class Bank {
    static final int ACCOUNTS = 10;
    static final long OPENING_CENTS = 1_000_000;
    static final String BUG = "a bug between the debit and the credit";
    static final Service SERVICE =
            Service.named("bank").command("transfer", Transfer.class).query("total", Total.class);

    private static final Sqlite DATABASE = Sqlite.schema("""
            CREATE TABLE accounts (id INTEGER PRIMARY KEY, cents INTEGER NOT NULL);
            CREATE TABLE transfers (
                id TEXT PRIMARY KEY, time TEXT, fee INTEGER,
                stored_at TEXT DEFAULT CURRENT_TIMESTAMP, token TEXT DEFAULT (hex(randomblob(8))));
            WITH RECURSIVE ids(id) AS (SELECT 0 UNION SELECT id + 1 FROM ids LIMIT %s)
            INSERT INTO accounts SELECT id, %s FROM ids;
            """.formatted(ACCOUNTS, OPENING_CENTS));

    /** The second release changes the handler without a version. */
    enum Release {
        FREE,
        WITH_FEE
    }

    record Transfer(int from, int to, long cents) implements Command<Receipt> {}

    record Receipt(UUID id, Instant time, long fee) {}

    /** The sum of all balances and fees. */
    record Total() implements Query<Long> {}

    private Bank() {}

    private static Receipt transfer(Connection db, Transfer transfer, long fee) throws SQLException {
        String add = "UPDATE accounts SET cents = cents + ? WHERE id = ?";
        update(db, add, -transfer.cents() - fee, transfer.from());
        int chance = ThreadLocalRandom.current().nextInt(10);
        if (chance == 0) {
            throw new IllegalStateException(BUG);
        }
        update(db, add, transfer.cents(), transfer.to());
        Receipt receipt = new Receipt(UUID.randomUUID(), Instant.now(), fee);
        update(
                db,
                "INSERT INTO transfers (id, time, fee) VALUES (?, ?, ?)",
                receipt.id(),
                receipt.time().toString(),
                fee);
        return receipt;
    }

    private static void update(Connection db, String sql, Object... values) throws SQLException {
        PreparedStatement statement = db.prepareStatement(sql);
        for (int i = 0; i < values.length; i++) {
            statement.setObject(i + 1, values[i]);
        }
        statement.executeUpdate();
    }

    /** Takes the arguments of a {@link MemberProcess}. */
    public static void main(String[] args) throws IOException {
        PrintStream toTest = System.out;
        RaftOptions options = MemberProcess.prepareChild(args);
        long fee = Release.valueOf(System.getenv("RELEASE")) == Release.FREE ? 0 : 3;
        String sum = "SELECT sum(cents) + (SELECT total(fee) FROM transfers) FROM accounts";
        Member member = SERVICE.transactional(DATABASE)
                .onCommand(Transfer.class, (db, transfer) -> transfer(db, transfer, fee))
                .onQuery(
                        Total.class,
                        (db, total) -> db.createStatement().executeQuery(sum).getLong(1))
                .register(options.compaction(situation -> situation.entries() >= 300))
                .run(args[2]);
        MemberProcess.serve(
                member,
                member.status().vitals().storage().snapshotIndex(),
                toTest,
                () -> SERVICE.of(member).read(new Total()));
        System.exit(1);
    }
}

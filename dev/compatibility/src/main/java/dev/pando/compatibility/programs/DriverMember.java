package dev.pando.compatibility.programs;

import static dev.pando.compatibility.programs.Sql.select;
import static dev.pando.compatibility.programs.Sql.update;

import dev.pando.Member;
import dev.pando.jdbc.PandoDriver;
import java.io.IOException;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * An application on the JDBC driver. Each payment increases one balance, and stores a row with the new balance, the time
 * and a random number. The arguments are the highest protocol level, and then those of {@link MemberRequests}.
 *
 * <p>The requests are {@code create}, {@code pay COUNT}, {@code hold}, {@code roll-back} and {@code dump}.
 */
public final class DriverMember {
    private static final String OPTIONS = "?lease=2s&busy_timeout=" + StoredData.TIMEOUT.toMillis();
    private static final String SERIALIZATION_FAILURE = "40001";
    private static final int MAX_ATTEMPTS = 5;

    private static final String LINE = "json_array(balance, made, lot)";

    private final Connection db;

    private DriverMember(Connection db) {
        this.db = db;
    }

    public static void main(String[] args) throws IOException, InterruptedException, SQLException {
        String[] memberArgs = Arrays.copyOfRange(args, 1, args.length);
        String url = "jdbc:pando:" + memberArgs[1] + OPTIONS + "&max-protocol-level=" + args[0] + "&listen="
                + memberArgs[2] + role(memberArgs);
        Member member = PandoDriver.start(url, MemberRequests.options(memberArgs));
        try (Connection db = DriverManager.getConnection(url)) {
            DriverMember application = new DriverMember(db);
            MemberRequests.serve(member, ServiceHealth.before((request, unused) -> application.respond(request)));
        } finally {
            PandoDriver.stop(url);
        }
    }

    private static String role(String[] args) {
        return switch (args[0]) {
            case "start" -> "&found=true";
            case "join" -> "&join=" + args[3];
            case "resume" -> "";
            default -> throw new IllegalArgumentException("Unknown action: " + args[0]);
        };
    }

    private List<String> respond(String request) {
        String[] words = request.split(" ", -1);
        try {
            return switch (words[0]) {
                case "await-ready" -> List.of(); // the driver's start has waited
                case "create" -> create();
                case "pay" -> pay(Integer.parseInt(words[1]));
                case "hold" -> hold();
                case "roll-back" -> rollBack();
                case "dump" -> select(db, "SELECT " + LINE + " FROM payments ORDER BY balance");
                default -> throw new IllegalArgumentException("Unknown request: " + request);
            };
        } catch (SQLException e) {
            throw new IllegalStateException("The request '" + request + "' failed with " + e.getSQLState() + ".", e);
        }
    }

    private List<String> create() throws SQLException {
        update(db, "CREATE TABLE account AS SELECT 0 AS balance");
        update(db, "CREATE TABLE payments (balance INTEGER, made TEXT, lot INTEGER, PRIMARY KEY (lot)) WITHOUT ROWID");
        return List.of();
    }

    /** Returns the line of each payment, as its transaction saw it. */
    private List<String> pay(int count) throws SQLException {
        List<String> lines = new ArrayList<>();
        db.setAutoCommit(false);
        while (lines.size() < count) {
            lines.add(payWithRetries());
        }
        db.setAutoCommit(true);
        update(db, "UPDATE account SET balance = balance"); // takes the path of a write without the lock
        return lines;
    }

    /** A stalled process loses the lock, and its transaction may then fail without a change. */
    private String payWithRetries() throws SQLException {
        for (int attempt = 1; ; attempt++) {
            try {
                return payOnce();
            } catch (SQLException e) {
                if (attempt == MAX_ATTEMPTS || !SERIALIZATION_FAILURE.equals(e.getSQLState())) {
                    throw e;
                }
                db.rollback();
            }
        }
    }

    private String payOnce() throws SQLException {
        long balance = Long.parseLong(select(db, "SELECT balance FROM account").get(0)) + 1;
        update(db, "UPDATE account SET balance = ?", balance);
        update(db, "INSERT INTO payments VALUES (?, strftime('%H:%M:%f', 'now'), random())", balance);
        List<String> line = select(db, "SELECT " + LINE + " FROM payments WHERE balance = ?", balance);
        db.commit();
        return line.get(0);
    }

    /** Leaves a transaction open, which has the write lock. */
    private List<String> hold() throws SQLException {
        db.setAutoCommit(false);
        update(db, "DELETE FROM payments");
        return List.of();
    }

    private List<String> rollBack() throws SQLException {
        db.rollback();
        db.setAutoCommit(true);
        return List.of();
    }
}

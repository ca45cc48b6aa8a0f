package dev.pando.jdbc;

import static dev.pando.jdbc.Sql.rows;
import static java.nio.charset.StandardCharsets.UTF_8;

import dev.pando.Member;
import dev.pando.Raft;
import dev.pando.jdbc.SqlService.Read;
import dev.pando.jdbc.SqlService.Run;
import dev.pando.service.ServiceClient;
import dev.pando.testsupport.RealClock;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.time.Instant;
import java.util.Optional;

/**
 * Runs the member of a URL for a {@link Writer}, and responds to each line of its input with one line. A row in
 * the table {@code due} is a deadline, whose handler moves the row to the table {@code t}.
 */
public final class WriterProcess {
    /** The size of each row of the request {@code fill}. */
    static final int ROW_BYTES = 10_000;

    private static final String HAS_TABLE = "SELECT 1 FROM sqlite_master WHERE name = 'due'";

    private WriterProcess() {}

    public static void main(String[] args) throws Exception {
        String url = args[0];
        var handlers = SqlService.handlers(url).onDue(WriterProcess::nextDeadline, (state, now) -> moveDueRows(state));
        Member member = PandoDriver.start(url, handlers.register(Raft.options()));
        Connection db = DriverManager.getConnection(url);
        BufferedReader requests = new BufferedReader(new InputStreamReader(System.in, UTF_8));
        System.out.println("> ready");
        for (String line = requests.readLine(); line != null; line = requests.readLine()) {
            System.out.println("> " + handle(member, db, line));
        }
        Runtime.getRuntime().halt(0);
    }

    /** Returns a time in the past while the table {@code due} has a row. */
    private static Optional<Instant> nextDeadline(Connection db) throws SQLException {
        boolean hasTable = !rows(db, HAS_TABLE).isEmpty();
        boolean isDue = hasTable && !rows(db, "SELECT * FROM due").isEmpty();
        return isDue ? Optional.of(Instant.EPOCH) : Optional.empty();
    }

    private static void moveDueRows(Connection db) throws SQLException {
        rows(db, "INSERT INTO t SELECT * FROM due", "DELETE FROM due");
    }

    private static void fill(Connection db, int rows) throws SQLException {
        try (PreparedStatement insert = db.prepareStatement("INSERT INTO t VALUES (?)")) {
            for (int row = 0; row < rows; row++) {
                insert.setBytes(1, new byte[ROW_BYTES]);
                insert.executeUpdate();
            }
        }
    }

    private static String handle(Member member, Connection db, String request) throws Exception {
        ServiceClient service = SqlService.SERVICE.of(member);
        String[] words = request.split(" ", 2);
        switch (words[0]) {
            case "lead" -> member.transferLeadership(member.self().id());
            case "leave" -> member.leave();
            case "keep-lock" -> db.setClientInfo("pando.keep-lock", "true");
            case "fill" -> fill(db, Integer.parseInt(words[1]));
            case "command" -> service.submit(new Run(words[1]), RealClock.TIMEOUT);
            case "await" -> service.await(new Read(words[1]), found -> !found.isEmpty());
            default -> {
                return rows(db, request.split(";", -1));
            }
        }
        return "done";
    }
}

package dev.pando.compatibility.programs;

import dev.pando.Member;
import dev.pando.jdbc.PandoDriver;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;

/**
 * Writes or reads the JDBC driver's database, and prints its content. The driver's service also has declared commands,
 * scheduled commands and an outbox. Arguments: the action, and the scenario's directory.
 *
 * <p>{@code write} leaves a checkpoint, commits after it, and a backup. {@code write-log-only} takes no checkpoint. In
 * both, the stored write lock belongs to a transaction that never commits. {@code write-and-stop} stops the member
 * gracefully instead, so that it keeps its live database.
 *
 * <p>{@code read} resumes the data directory, and {@code restore} starts a new cluster from the backup. Both write before
 * they print, so they must take the lock from the writer.
 */
public final class DriverData {
    /** The lease is short, because a reader may have to wait for it. */
    private static final String OPTIONS = "?foreign_keys=true&lease=1s&busy_timeout=" + StoredData.TIMEOUT.toMillis();

    /** A backup needs a client. */
    private static final String WITH_PORT = "&found=true&listen=" + StoredData.LISTEN;

    private final String url;
    private final RecipeSample agenda;
    private final Member member;

    private DriverData(Path data, String moreOptions) {
        url = "jdbc:pando:" + data + OPTIONS + moreOptions;
        agenda = new AgendaSample<>(PandoDriver.service(), new NoteDatabase(PandoDriver.database(url)));
        member = PandoDriver.start(url, agenda.register(StoredData.options(data)));
    }

    public static void main(String[] args) throws IOException, InterruptedException, SQLException {
        String action = args[0];
        Path directory = Path.of(args[1]);
        Path backup = directory.resolve("backup");
        DriverData data = action.equals("restore")
                ? new DriverData(directory.resolve("restored"), "&restore=" + backup)
                : new DriverData(StoredData.dataDirectory(directory), action.equals("write") ? WITH_PORT : "");
        switch (action) {
            case "write" -> {
                List<String> acknowledged = data.write(/* takesCheckpoints= */ true);
                data.holdLock();
                StoredData.backUp(data.member, backup);
                StoredData.reportAndAwaitKill(acknowledged);
            }
            case "write-log-only" -> {
                List<String> acknowledged = data.write(/* takesCheckpoints= */ false);
                data.holdLock();
                StoredData.reportAndAwaitKill(acknowledged);
            }
            case "write-and-stop" -> {
                List<String> acknowledged = data.write(/* takesCheckpoints= */ false);
                PandoDriver.stop(data.url);
                StoredData.reportAndAwaitKill(acknowledged);
            }
            case "read", "restore" -> data.printAndStop();
            default -> throw new IllegalArgumentException("Unknown action: " + action);
        }
    }

    /** Returns what a reader must print. */
    private List<String> write(boolean takesCheckpoints) throws IOException, InterruptedException, SQLException {
        try (Connection db = DriverManager.getConnection(url)) {
            DriverTables.create(db);
            for (int round = 0; round <= RecipeData.LAST_ROUND; round++) {
                if (round > 0 && takesCheckpoints) {
                    checkpointWithLock(db);
                }
                agenda.write(member, round);
                DriverTables.write(db, round);
            }
            List<String> lines = new ArrayList<>(DriverTables.dump(db));
            lines.addAll(agenda.acknowledged());
            return lines;
        }
    }

    /** A transaction takes the lock at its first statement, so the checkpoint records a holder. */
    private void checkpointWithLock(Connection db) throws SQLException {
        db.setAutoCommit(false);
        Sql.select(db, "SELECT count(*) FROM accounts");
        member.compactAsync().join();
        db.setAutoCommit(true);
    }

    /** The connection stays open until the process is killed. */
    private void holdLock() throws SQLException {
        Connection db = DriverManager.getConnection(url);
        db.setAutoCommit(false);
        Sql.update(db, "DELETE FROM payments");
    }

    private void printAndStop() throws IOException, InterruptedException, SQLException {
        try (Connection db = DriverManager.getConnection(url)) {
            List<String> ofAgenda = agenda.read(member);
            DriverTables.changeAndChangeBack(db);
            DriverTables.dump(db).forEach(System.out::println);
            ofAgenda.forEach(System.out::println);
        } finally {
            PandoDriver.stop(url);
        }
    }
}

package dev.pando.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pando.Member;
import dev.pando.PandoClient;
import dev.pando.service.tools.RemoteService;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Arrays;
import java.util.StringJoiner;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;

/** Runs SQL in tests, checks its errors, and starts calls that are expected to block. */
final class Sql {
    // The SQLStates that tests expect.
    static final String CONNECTION_CLOSED = "08003";
    static final String CONNECTION_FAILURE = "08006";
    static final String OUTCOME_UNKNOWN = "08007";
    static final String SERIALIZATION_FAILURE = "40001";
    static final String NOT_ALLOWED = "42000";
    static final String CANCELLED = "57014";

    private Sql() {}

    /** Runs statements, and returns the rows of the last in the format of {@link #text}. */
    static String rows(Connection db, String... statements) throws SQLException {
        String rows = "";
        for (String sql : statements) {
            try (Statement statement = db.createStatement()) {
                boolean hasRows = statement.execute(sql);
                rows = hasRows ? text(statement.getResultSet()) : "";
            }
        }
        return rows;
    }

    /** Separates rows with spaces and columns with bars, as in {@code 1|a 2|b}. */
    static String text(ResultSet result) throws SQLException {
        StringJoiner rows = new StringJoiner(" ");
        while (result.next()) {
            StringJoiner row = new StringJoiner("|");
            for (int i = 1; i <= result.getMetaData().getColumnCount(); i++) {
                row.add(result.getString(i));
            }
            rows.add(row.toString());
        }
        return rows.toString();
    }

    static void failsWith(String state, ThrowingCallable call) {
        assertThatThrownBy(call)
                .isInstanceOfSatisfying(
                        SQLException.class,
                        e -> assertThat(e.getSQLState()).as("%s", e).isEqualTo(state));
    }

    static void failsWith(String state, Future<?> call) {
        failsWith(state, () -> {
            try {
                call.get();
            } catch (ExecutionException e) {
                throw e.getCause();
            }
        });
    }

    /** Runs a call on a new thread. */
    static <T> Future<T> elsewhere(Callable<T> call) {
        FutureTask<T> task = new FutureTask<>(call);
        new Thread(task).start();
        return task;
    }

    /** Like {@link #elsewhere}, but returns only once the call has ended, or waits with a timeout. */
    static <T> Future<T> untilItWaits(Callable<T> call) {
        return untilItWaitsAfter(() -> true, call);
    }

    /** Like {@link #untilItWaits}, on a thread that first makes another call. */
    static <T> Future<T> untilItWaitsAfter(Callable<?> first, Callable<T> call) {
        AtomicBoolean hasBegun = new AtomicBoolean();
        FutureTask<T> task = new FutureTask<>(() -> {
            first.call();
            hasBegun.set(true);
            return call.call();
        });
        Thread thread = new Thread(task);
        thread.start();
        BooleanSupplier isCallWaiting = () -> hasBegun.get() && thread.getState() == Thread.State.TIMED_WAITING;
        while (!task.isDone() && !isCallWaiting.getAsBoolean()) {
            Thread.onSpinWait();
        }
        return task;
    }

    /** Returns once some thread is in a step of a query on a snapshot. */
    static void awaitRunningQuery() {
        while (Thread.getAllStackTraces().values().stream()
                .flatMap(Arrays::stream)
                .noneMatch(frame -> frame.getClassName().endsWith(".SnapshotCursor"))) {
            Thread.onSpinWait();
        }
    }

    /** Returns once a member or a command waits for the lock. Keeps the holder's lease alive meanwhile. */
    static void awaitWaiter(Member member, Connection holder) throws SQLException {
        try (PandoClient client = PandoClient.connect(member.self().address())) {
            RemoteService service = new RemoteService(client, "jdbc");
            while (service.describe().writeLock().waiting() == 0) {
                rows(holder, "SELECT 1");
            }
        }
    }
}

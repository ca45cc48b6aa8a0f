package dev.pando.compatibility.programs;

import dev.pando.CommandRejectedException;
import dev.pando.RaftOptions;
import dev.pando.service.Command;
import dev.pando.service.Service;
import java.sql.SQLException;
import java.time.Instant;
import java.util.List;
import java.util.UUID;

/**
 * The sample transactional service of the compatibility checks, with one instance per store. Its state is a list of
 * lines, and a command returns the line that it leaves there once its deadlines have expired. Tickets have random
 * values, so a second run of a handler would return another line.
 */
final class TicketService {
    /** Identifies this JVM, so that work can be left to a leader in another process. */
    static final String PROCESS = UUID.randomUUID().toString();

    static final Service ON_HEAP = declare("heap");
    static final Service IN_ROCKSDB = declare("rocksdb");
    static final Service IN_SQLITE = declare("sqlite");
    static final List<Service> ALL = List.of(ON_HEAP, IN_ROCKSDB, IN_SQLITE);

    private static final Instant DISTANT_FUTURE = Instant.parse("2999-01-01T00:00:00Z");

    /** How many deadlines of one name are due together. */
    private static final int DEADLINES_PER_NAME = 3;

    record Issue(String name, String text) implements Command<String> {}

    record Revoke(String name) implements Command<String> {}

    record Schedule(String name, Due due) implements Command<String> {}

    /** Reads the schema in a command, so that a request key keeps what the migrations wrote at first. */
    record Inspect() implements Command<String> {}

    /** Issues a ticket and then throws, so the store must undo a write. */
    record Fail(Failure failure) implements Command<String> {}

    enum Due {
        NOW,

        /** Due at once, but the process that leads now leaves it to the next leader. */
        UNDER_NEXT_LEADER,
        NEVER
    }

    /** An exception's message is the constant's name. */
    enum Failure {
        DECLARED_ERROR,
        REJECTION,
        HANDLER_BUG
    }

    private TicketService() {}

    private static Service declare(String name) {
        return SampleService.declare(Service.named(name))
                .command("issue", Issue.class)
                .command("revoke", Revoke.class)
                .command("schedule", Schedule.class)
                .command("inspect", Inspect.class)
                .command("fail", Fail.class);
    }

    static RaftOptions registerAll(RaftOptions options, int lastMigration) {
        RaftOptions registered = register(options, ON_HEAP, TicketTables.onHeap());
        registered = register(registered, IN_ROCKSDB, TicketTables.inRocksDb());
        return register(registered, IN_SQLITE, new TicketDatabase(lastMigration));
    }

    private static <W, V> RaftOptions register(RaftOptions options, Service service, TicketStore<W, V> store) {
        return store.handlers(service)
                .onCommand(Issue.class, (tx, issue) -> store.issue(tx, issue.name(), issue.text()))
                .onCommand(Revoke.class, (tx, revoke) -> revoke(store, tx, revoke.name()))
                .onCommand(Schedule.class, (tx, schedule) -> schedule(store, tx, schedule))
                .onCommand(Inspect.class, (tx, inspect) -> store.schema(tx))
                .onCommand(Fail.class, (tx, fail) -> fail(store, tx, fail.failure()))
                .onQuery(SampleService.Dump.class, (tx, dump) -> store.dump(tx))
                .register(options);
    }

    private static <W> String revoke(TicketStore<W, ?> store, W tx, String name) throws SQLException {
        store.revoke(tx, name);
        return name + ": " + TicketOutcomes.ABSENT;
    }

    private static <W> String schedule(TicketStore<W, ?> store, W tx, Schedule schedule) throws SQLException {
        String name = schedule.name();
        if (schedule.due() == Due.NEVER) {
            store.schedule(tx, new TicketStore.Deadline(DISTANT_FUTURE, name, 0, ""));
            return pendingLine(name, DISTANT_FUTURE);
        }
        Instant now = Instant.now();
        String excludedProcess = schedule.due() == Due.UNDER_NEXT_LEADER ? PROCESS : "";
        for (int number = 0; number < DEADLINES_PER_NAME; number++) {
            store.schedule(tx, new TicketStore.Deadline(now, name, number, excludedProcess));
        }
        return expiredLine(name, DEADLINES_PER_NAME);
    }

    private static <W> String fail(TicketStore<W, ?> store, W tx, Failure failure) throws SQLException {
        String ticket = store.issue(tx, "undone", failure.name());
        throw switch (failure) {
            case DECLARED_ERROR -> new SampleService.Declined(ticket.hashCode());
            case REJECTION -> new CommandRejectedException(failure.name());
            case HANDLER_BUG -> new IllegalStateException(failure.name());
        };
    }

    static String pendingLine(String name, Instant due) {
        return pendingPrefix(name) + due;
    }

    static String pendingPrefix(String name) {
        return name + ": due at ";
    }

    static String expiredLine(String name, int count) {
        return name + ": expired " + count + " times";
    }

    /** Returns whether a line describes a deadline that is due, and has not expired yet. */
    static boolean isOverdue(String line) {
        return line.contains(pendingPrefix("")) && !line.endsWith(DISTANT_FUTURE.toString());
    }
}

package dev.pando.sqlite;

import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.sqlite.Function;

/**
 * Replaces the SQL functions whose results would differ between members, on the connection that writes. SQLite also
 * calls the replacements in defaults, triggers and views. Runs on the state machine thread.
 */
final class Functions {
    /** The functions that read the clock if a time value is missing or names the present. */
    static final List<String> OF_TIME =
            List.of("date", "time", "datetime", "julianday", "unixepoch", "strftime", "timediff");

    private static final List<String> OF_CLOCK = List.of("current_date", "current_time", "current_timestamp");
    static final List<String> OF_PROCESS = List.of(
            "total_changes",
            "sqlite_version",
            "sqlite_source_id",
            "sqlite_compileoption_get",
            "sqlite_compileoption_used");

    static final Set<String> PRESENT = Set.of("now", "subsec", "subsecond");
    static final Set<String> ZONE_MODIFIERS = Set.of("localtime", "utc");
    static final int ANY_ARGUMENTS = -1;
    static final int MAX_RANDOM_BYTES = 1 << 24;

    /** Another connection, which still has SQLite's own functions. */
    private final Link original;

    private final Supplier<Session> session;
    private Supplier<RandomGenerator> random = SplittableRandom::new;

    private interface Body {
        void run(Call call) throws SQLException;
    }

    Functions(Link link, Link original, Supplier<Session> session) {
        this.original = original;
        this.session = session;
        try {
            Function.create(link.connection, "random", new Call(Call::returnRandom), 0, 0);
            Function.create(link.connection, "randomblob", new Call(Call::returnRandomBlob), 1, 0);
            for (String name : OF_TIME) {
                Function.create(
                        link.connection,
                        name,
                        new Call(call -> call.returnTime(name)),
                        name.equals("timediff") ? 2 : ANY_ARGUMENTS,
                        Function.FLAG_DETERMINISTIC);
            }
            for (String name : OF_CLOCK) {
                Function.create(link.connection, name, new Call(call -> call.fail(readsClock(name))), 0, 0);
            }
            for (String name : OF_PROCESS) {
                String reason = name + "() differs between members. Use it only in a query.";
                Function.create(link.connection, name, new Call(call -> call.fail(reason)), ANY_ARGUMENTS, 0);
            }
        } catch (SQLException e) {
            throw link.links.failure(e);
        }
    }

    void useRandom(Supplier<RandomGenerator> source) {
        random = source;
    }

    /** Returns an argument as a time function compares it: as a C string, ignoring case. */
    static String wordOf(@Nullable Object argument) {
        return String.valueOf(argument).split("\0", 2)[0].toLowerCase(Locale.ROOT);
    }

    static @Nullable Object call(Link link, String name, @Nullable Object[] arguments) {
        String sql = "SELECT " + name + "(" + String.join(",", Collections.nCopies(arguments.length, "?")) + ")";
        return link.query(sql, row -> Optional.ofNullable(row.getObject(1)), arguments)
                .get(0)
                .orElse(null);
    }

    private static String readsClock(String what) {
        return what + " reads the host's clock, which differs between members. Put the time in the command, and pass it"
                + " as a parameter. That also holds for a column's default and for a trigger.";
    }

    /** Returns why a call of a time function would differ between members, or null. */
    private static @Nullable String objectionTo(String name, List<String> arguments) {
        int firstTime = name.equals("strftime") ? 1 : 0;
        int firstModifier = name.equals("timediff") ? 2 : firstTime + 1;
        if (arguments.size() == firstTime) {
            return readsClock(name + "() without a time");
        }
        for (int i = firstTime; i < arguments.size(); i++) {
            String word = arguments.get(i);
            if (i < firstModifier && PRESENT.contains(word)) {
                return readsClock(name + "('" + word + "')");
            }
            if (i >= firstModifier && ZONE_MODIFIERS.contains(word)) {
                return "The modifier '" + word + "' reads the host's time zone, which differs between members. Use an"
                        + " offset such as '+02:00', or convert the time in Java.";
            }
        }
        return null;
    }

    /** One replaced function. The driver lets only a subclass read the arguments and set the result. */
    private final class Call extends SqlFunction {
        private final Body body;

        Call(Body body) {
            this.body = body;
        }

        /** The driver would turn any exception into an error of the SQL, which rejects the command. */
        @Override
        protected void xFunc() throws SQLException {
            try {
                body.run(this);
            } catch (SQLException | RuntimeException | Error e) {
                session.get().failLocally(new IllegalStateException("An SQL function failed: " + e, e));
                throw e;
            }
        }

        void fail(String reason) throws SQLException {
            session.get().reject(reason);
            error(reason);
        }

        /** Like SQLite, never returns the one value for which {@code abs} fails. */
        void returnRandom() throws SQLException {
            result(Math.max(-Long.MAX_VALUE, random.get().nextLong()));
        }

        void returnRandomBlob() throws SQLException {
            long length = Math.max(1, value_long(0));
            if (length > MAX_RANDOM_BYTES) {
                fail("randomblob() returns at most " + MAX_RANDOM_BYTES + " bytes, but was asked for " + length + ".");
                return;
            }
            byte[] bytes = new byte[(int) length];
            random.get().nextBytes(bytes);
            result(bytes);
        }

        void returnTime(String name) throws SQLException {
            @Nullable Object[] arguments = new Object[args()];
            List<String> words = new ArrayList<>();
            for (int i = 0; i < arguments.length; i++) {
                arguments[i] = argument(i);
                words.add(wordOf(arguments[i]));
            }
            String objection = objectionTo(name, words);
            if (objection != null) {
                fail(objection);
                return;
            }
            returnValue(call(original, name, arguments));
        }
    }
}

package dev.pando.sqlite.internal.onstore;

import dev.pando.sqlite.internal.connection.Link;
import dev.pando.sqlite.internal.connection.SqlFunction;
import java.sql.SQLException;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Replaces the SQL functions whose results would differ between members, on the writing connection of an {@code
 * onStore} service. SQLite also calls the replacements in defaults, triggers and views. Runs on the state machine
 * thread.
 */
final class Functions {
    private static final List<String> OF_CLOCK = List.of("current_date", "current_time", "current_timestamp");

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
        new Call(Call::returnRandom).defineOn(link, "random", 0, 0);
        new Call(Call::returnRandomBlob).defineOn(link, "randomblob", 1, 0);
        for (String name : SqlFunction.OF_TIME) {
            Call time = new Call(call -> call.returnTime(name));
            time.defineOn(link, name, SqlFunction.arityOf(name), SqlFunction.FLAG_DETERMINISTIC);
        }
        for (String name : OF_CLOCK) {
            new Call(call -> call.fail(readsClock(name))).defineOn(link, name, 0, 0);
        }
        for (String name : SqlFunction.OF_PROCESS) {
            String reason = name + "() differs between members. Use it only in a query.";
            new Call(call -> call.fail(reason)).defineOn(link, name, SqlFunction.ANY_ARGUMENTS, 0);
        }
    }

    void useRandom(Supplier<RandomGenerator> source) {
        random = source;
    }

    private static String readsClock(String what) {
        return what + " reads the host's clock, which differs between members. Put the time in the command, and pass it"
                + " as a parameter. That also holds for a column's default and for a trigger.";
    }

    /** Returns why a call of a time function would differ between members, or null. */
    private static @Nullable String objectionTo(String name, List<String> arguments) {
        int firstTime = SqlFunction.firstTimeOf(name);
        int firstModifier = SqlFunction.firstModifierOf(name);
        if (arguments.size() == firstTime) {
            return readsClock(name + "() without a time");
        }
        for (int i = firstTime; i < arguments.size(); i++) {
            String word = arguments.get(i);
            if (i < firstModifier && SqlFunction.PRESENT.contains(word)) {
                return readsClock(name + "('" + word + "')");
            }
            if (i >= firstModifier && SqlFunction.ZONE_MODIFIERS.contains(word)) {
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
                fail(blobTooLong(length));
                return;
            }
            byte[] bytes = new byte[(int) length];
            random.get().nextBytes(bytes);
            result(bytes);
        }

        void returnTime(String name) throws SQLException {
            List<@Nullable Object> arguments = arguments();
            List<String> words = arguments.stream().map(SqlFunction::wordOf).toList();
            String objection = objectionTo(name, words);
            if (objection != null) {
                fail(objection);
                return;
            }
            returnValue(call(original, name, arguments.toArray()));
        }
    }
}

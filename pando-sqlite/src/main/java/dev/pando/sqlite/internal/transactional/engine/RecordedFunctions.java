package dev.pando.sqlite.internal.transactional.engine;

import dev.pando.sqlite.internal.changes.Inputs;
import dev.pando.sqlite.internal.connection.Extensions;
import dev.pando.sqlite.internal.connection.Link;
import dev.pando.sqlite.internal.connection.SqlFunction;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.sql.SQLException;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.sqlite.core.Codes;

/**
 * Replaces the SQL functions that read the clock, the host or the connection, so that a write gives the same rows on
 * every member. SQLite also calls the replacements in defaults, triggers and views. Runs on the state machine thread.
 */
public final class RecordedFunctions {
    private static final Map<String, String> CLOCK_KEYWORDS =
            Map.of("current_date", "date", "current_time", "time", "current_timestamp", "datetime");

    /** The time functions that have read the clock or the time zone since {@link #use}. */
    public final Set<String> unstableCalls = new HashSet<>();

    /** Another connection, which still has SQLite's own functions. */
    private final Link original;

    /** The value of each clock keyword in the current statement, which a default needs again for each row. */
    private final Map<String, @Nullable Object> clockValues = new HashMap<>();

    private long dateMs;
    private boolean hasReadClock;

    /** Null unless a write is running. */
    private @Nullable Inputs inputs;

    private Inputs unrecorded = Inputs.forReplay();

    private interface Body {
        @Nullable Object apply(List<@Nullable Object> arguments) throws SQLException;
    }

    RecordedFunctions(Link link, Link original, ChangeCounters counters) {
        this.original = original;
        define(link, "random", 0, arguments -> random());
        define(link, "randomblob", 1, arguments -> randomBlob(arguments.get(0)));
        define(link, "changes", 0, arguments -> recordNext(counters::visibleChanges));
        for (String name : SqlFunction.OF_PROCESS) {
            Body body = name.equals("total_changes")
                    ? arguments -> recordNext(counters::visibleTotal)
                    : (List<@Nullable Object> arguments) -> record(name, arguments);
            define(link, name, name.startsWith("sqlite_compileoption") ? 1 : 0, body);
        }
        for (String name : SqlFunction.OF_TIME) {
            timeFunction(name).defineOn(link, name, SqlFunction.arityOf(name), SqlFunction.FLAG_DETERMINISTIC);
        }
        for (String name : CommonDates.OF_ONE_VALUE) {
            plainTimeFunction(name).defineOn(link, name, 1, SqlFunction.FLAG_DETERMINISTIC);
        }
        CLOCK_KEYWORDS.forEach((keyword, name) -> define(link, keyword, 0, arguments -> clock(name)));
    }

    private static void define(Link link, String name, int arity, Body body) {
        SqlFunction function = new SqlFunction() {
            @Override
            protected void xFunc() throws SQLException {
                returnValue(body.apply(arguments()));
            }
        };
        function.defineOn(link, name, arity, 0);
    }

    /** Defines the application's functions and collations. Those that it declares replace Pando's. */
    void define(Link link, Extensions extensions) {
        extensions.defineOn(link);
        List<String> recorded = extensions.functions().entrySet().stream()
                .filter(function -> function.getValue().isRecorded())
                .map(Map.Entry::getKey)
                .toList();
        if (recorded.isEmpty()) {
            return;
        }
        Link application = link.links.openInMemory();
        extensions.defineOn(application);
        for (String name : recorded) {
            applicationFunction(application, name).defineOn(link, name, SqlFunction.ANY_ARGUMENTS, 0);
        }
    }

    private SqlFunction timeFunction(String name) {
        return new SqlFunction() {
            @Override
            protected void xFunc() throws SQLException {
                Object common = callIfCommon();
                returnValue(common != null ? common : time(name, arguments()));
            }

            private @Nullable Object callIfCommon() throws SQLException {
                Object[] arguments = new Object[args()];
                for (int i = 0; i < arguments.length; i++) {
                    switch (value_type(i)) {
                        case Codes.SQLITE_INTEGER -> arguments[i] = value_long(i);
                        case Codes.SQLITE_TEXT ->
                            arguments[i] = bytesAt(i); // the driver returns bytes faster than text
                        default -> {
                            return null;
                        }
                    }
                }
                return CommonDates.call(name, arguments);
            }
        };
    }

    /** A time function without modifiers. It saves two calls of the driver, which are most of a row's time. */
    private SqlFunction plainTimeFunction(String name) {
        return new SqlFunction() {
            @Override
            protected void xFunc() throws SQLException {
                Object common = CommonDates.call(name, bytesAt(0));
                returnValue(common != null ? common : time(name, arguments()));
            }
        };
    }

    /** Calls the application's function on another connection, because only that reveals the result. */
    private SqlFunction applicationFunction(Link application, String name) {
        return new SqlFunction() {
            @Override
            protected void xFunc() throws SQLException {
                @Nullable Object[] arguments = exactArguments().toArray();
                try {
                    returnValue(recordNext(() -> call(application, name, arguments)));
                } catch (UncheckedIOException e) {
                    Throwable ofFunction = Objects.requireNonNull(e.getCause()).getCause();
                    error(name + "() failed: " + (ofFunction == null ? e : ofFunction).getMessage());
                }
            }
        };
    }

    /** Prepares for a write. */
    public void use(long dateMs, Inputs ofWrite) {
        this.dateMs = dateMs;
        hasReadClock = false;
        inputs = ofWrite;
        unstableCalls.clear();
        clockValues.clear();
    }

    /** Returns whether a function has read the clock since {@link #use}. */
    public boolean hasReadClock() {
        return hasReadClock;
    }

    /** Prepares for a read, which records nothing, and takes no random bytes from any write. */
    public void useForRead(long dateMs, Inputs ofReads) {
        this.dateMs = dateMs;
        inputs = null;
        unrecorded = ofReads;
        clockValues.clear();
    }

    private byte[] randomBytes(int length) {
        return Objects.requireNonNullElse(inputs, unrecorded).randomBytes(length);
    }

    /** Like SQLite, never returns the one value for which {@code abs} fails. */
    private long random() {
        long value = ByteBuffer.wrap(randomBytes(Long.BYTES)).getLong();
        return Math.max(-Long.MAX_VALUE, value);
    }

    private byte[] randomBlob(@Nullable Object argument) throws SQLException {
        long length = argument instanceof Long integer
                ? integer
                : original.query("SELECT ?", row -> row.getLong(1), argument).get(0);
        if (length > SqlFunction.MAX_RANDOM_BYTES) {
            throw new SQLException(SqlFunction.blobTooLong(length));
        }
        return randomBytes((int) Math.max(1, length));
    }

    private @Nullable Object clock(String function) {
        return clockValues.computeIfAbsent(function, name -> callOriginal(name, now()));
    }

    private String now() {
        hasReadClock = true;
        return Instant.ofEpochMilli(dateMs).toString();
    }

    /** Calls a time function, with the statement's date in place of the clock. Records a result that needs the zone. */
    private @Nullable Object time(String name, List<@Nullable Object> arguments) {
        boolean isDifference = name.equals("timediff");
        int firstTime = SqlFunction.firstTimeOf(name);
        int firstModifier = SqlFunction.firstModifierOf(name);
        if (arguments.size() == firstTime) {
            arguments.add("now");
        }
        boolean readsZone = false;
        for (int i = firstTime; i < arguments.size(); i++) {
            String word = SqlFunction.wordOf(arguments.get(i));
            if (i >= firstModifier) {
                readsZone |= SqlFunction.ZONE_MODIFIERS.contains(word);
            } else if (SqlFunction.PRESENT.contains(word)) {
                unstableCalls.add(name);
                arguments.set(i, now());
                if (!word.equals("now") && !isDifference) {
                    arguments.add("subsec");
                }
            }
        }
        if (readsZone) {
            unstableCalls.add(name);
            return record(name, arguments);
        }
        return callOriginal(name, arguments.toArray());
    }

    /** Returns the leader's result of a call. A write records that result, and a replay finds it in the inputs. */
    private @Nullable Object record(String name, List<@Nullable Object> arguments) {
        if (inputs == null) {
            return callOriginal(name, arguments.toArray());
        }
        StringBuilder call = new StringBuilder(name);
        for (Object argument : arguments) {
            // The decimal form of a double depends on the JDK.
            String text = argument instanceof Double real ? Double.toHexString(real) : String.valueOf(argument);
            call.append(',').append(argument instanceof String ? "'" + text.replace("'", "''") + "'" : text);
        }
        return inputs.resultOf(call.toString(), () -> callOriginal(name, arguments.toArray()));
    }

    private @Nullable Object recordNext(Supplier<@Nullable Object> local) {
        return inputs == null ? local.get() : inputs.nextResult(local);
    }

    private @Nullable Object callOriginal(String name, @Nullable Object... arguments) {
        return SqlFunction.call(original, name, arguments);
    }
}

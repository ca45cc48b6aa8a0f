package dev.pando.sqlite.internal.connection;

import dev.pando.sqlite.internal.sql.SqlText;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.sqlite.Function;
import org.sqlite.core.Codes;

/**
 * An SQL function in Java that replaces one of SQLite's own. This class converts the arguments and the result, and
 * describes the functions that both modes must replace. Runs on the state machine thread.
 */
public abstract class SqlFunction extends Function {
    /** The time functions. They read the clock if a time value is missing or is one of {@link #PRESENT}. */
    public static final List<String> OF_TIME =
            List.of("date", "time", "datetime", "julianday", "unixepoch", "strftime", "timediff");

    /** The functions whose results depend on the connection or on the build of SQLite. */
    public static final List<String> OF_PROCESS = List.of(
            "total_changes",
            "sqlite_version",
            "sqlite_source_id",
            "sqlite_compileoption_get",
            "sqlite_compileoption_used");

    public static final Set<String> PRESENT = Set.of("now", "subsec", "subsecond");
    public static final Set<String> ZONE_MODIFIERS = Set.of("localtime", "utc");
    public static final int ANY_ARGUMENTS = -1;
    public static final int MAX_RANDOM_BYTES = 1 << 24;

    private static final byte[] NO_BYTES = {};

    public static int arityOf(String timeFunction) {
        return timeFunction.equals("timediff") ? 2 : ANY_ARGUMENTS;
    }

    /** Returns the position of the first argument that is a time value. Only a format can precede it. */
    public static int firstTimeOf(String timeFunction) {
        return timeFunction.equals("strftime") ? 1 : 0;
    }

    /** Returns the position after the time values, where modifiers such as {@code '+1 day'} begin. */
    public static int firstModifierOf(String timeFunction) {
        return timeFunction.equals("timediff") ? 2 : firstTimeOf(timeFunction) + 1;
    }

    /** Returns an argument as a time function compares it: as a C string, ignoring case. */
    public static String wordOf(@Nullable Object argument) {
        return String.valueOf(argument).split("\0", 2)[0].toLowerCase(Locale.ROOT);
    }

    public static @Nullable Object call(Link link, String name, @Nullable Object[] arguments) {
        String sql = "SELECT " + SqlText.quote(name) + "("
                + String.join(",", Collections.nCopies(arguments.length, "?")) + ")";
        return link.query(sql, row -> Optional.ofNullable(row.getObject(1)), arguments)
                .get(0)
                .orElse(null);
    }

    public static String blobTooLong(long wantedBytes) {
        return "randomblob() returns at most " + MAX_RANDOM_BYTES + " bytes, but was asked for " + wantedBytes + ".";
    }

    /** Returns the arguments of the running call, in a list that the caller may change. */
    protected final List<@Nullable Object> arguments() throws SQLException {
        List<@Nullable Object> arguments = new ArrayList<>();
        for (int i = 0; i < args(); i++) {
            arguments.add(argument(i));
        }
        return arguments;
    }

    /** Like {@link #arguments}, but a blob stays a blob. */
    protected final List<@Nullable Object> exactArguments() throws SQLException {
        List<@Nullable Object> arguments = new ArrayList<>();
        for (int i = 0; i < args(); i++) {
            arguments.add(value_type(i) == Codes.SQLITE_BLOB ? bytesAt(i) : argument(i));
        }
        return arguments;
    }

    /** Returns the bytes of a blob or a text. The driver returns null for an empty one. */
    protected final byte[] bytesAt(int position) throws SQLException {
        return Objects.requireNonNullElse(value_blob(position), NO_BYTES);
    }

    /** Defines this function on a connection. */
    public final void defineOn(Link link, String name, int arity, int flags) {
        try {
            create(link.connection, name, this, arity, flags);
        } catch (SQLException e) {
            throw link.links.failure(e);
        }
    }

    /** Converts a blob to text, as the time functions do. */
    private @Nullable Object argument(int position) throws SQLException {
        return switch (value_type(position)) {
            case Codes.SQLITE_NULL -> null;
            case Codes.SQLITE_INTEGER -> Long.valueOf(value_long(position));
            case Codes.SQLITE_FLOAT -> Double.valueOf(value_double(position));
            default -> value_text(position);
        };
    }

    protected final void returnValue(@Nullable Object value) throws SQLException {
        switch (value) {
            case null -> result();
            case Double real -> result(real.doubleValue());
            case byte[] bytes -> result(bytes);
            case Number integer -> result(integer.longValue());
            default -> result(value.toString());
        }
    }
}

package dev.pando.service.store;

import com.fasterxml.jackson.annotation.JsonIgnore;
import java.util.List;

/**
 * An administrator's request to look at a service's data.
 *
 * <p>The last part of a prefix may be incomplete, so {@code ann} also finds {@code anna}. SQLite's rows are in the
 * order of their row ids, or else of the primary key. In the result, a long value is an object with {@code truncated}
 * and {@code length}, and a blob has {@code base64} and {@code length}.
 *
 * @param text a table's name for {@link Kind#ROWS}, or the statement for {@link Kind#SQL}
 * @param prefix the first parts of the keys to list, as text
 * @param after the position at which to continue, with its direction; empty for the first page
 * @param limit the most rows to return
 */
public record Browse(Kind kind, String text, List<String> prefix, String after, int limit) {
    public static final int DEFAULT_LIMIT = 100;
    public static final int MAX_LIMIT = 1_000;

    /** How long a request may run. */
    public static final int TIMEOUT_SECONDS = 5;

    /** Marks a position before which to continue. A member of release 0.7 rejects a further component. */
    private static final String BACKWARD = "before:";

    public enum Kind {
        /** The names of the tables. */
        TABLES,
        ROWS,
        SQL,
        /** A plain SQLite file with the JDBC driver's database. Each page has one chunk of it, in Base64. */
        FILE
    }

    public Browse {
        if (limit < 1 || limit > MAX_LIMIT) {
            throw new IllegalArgumentException("The limit must be 1 to " + MAX_LIMIT + " rows, but was " + limit + ".");
        }
        prefix = List.copyOf(prefix);
    }

    public static Browse tables() {
        return new Browse(Kind.TABLES, "", List.of(), "", MAX_LIMIT);
    }

    /**
     * @param after the {@link RowPage#next} of a page, or empty
     * @param before the {@link RowPage#previous} of a page, or empty
     */
    public static Browse rows(String table, List<String> prefix, String after, String before, int limit) {
        if (!after.isEmpty() && !before.isEmpty()) {
            throw new IllegalArgumentException("Continue either after a position or before one, not both.");
        }
        return new Browse(Kind.ROWS, table, prefix, before.isEmpty() ? after : BACKWARD + before, limit);
    }

    @JsonIgnore
    public boolean isBackward() {
        return after.startsWith(BACKWARD);
    }

    public String position() {
        return isBackward() ? after.substring(BACKWARD.length()) : after;
    }

    public static Browse sql(String statement, int limit) {
        return new Browse(Kind.SQL, statement, List.of(), "", limit);
    }

    public static Browse file(String after) {
        return new Browse(Kind.FILE, "", List.of(), after, 1);
    }

    public static IllegalArgumentException noFile() {
        return new IllegalArgumentException("Only the JDBC driver's database can be exported. Take a backup instead.");
    }

    public IllegalArgumentException invalidPosition() {
        return new IllegalArgumentException(
                "The position after which to continue is invalid. Use the one that the previous page has returned.");
    }
}

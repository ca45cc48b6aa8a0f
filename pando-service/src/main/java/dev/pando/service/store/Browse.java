package dev.pando.service.store;

import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonInclude;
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
 * @param after the position at which to continue, with its direction; empty for the first page. For {@link Kind#SQL},
 *     it is the number of rows to skip.
 * @param limit the most rows to return
 * @param wholeValues whether to truncate values only in a row that exceeds {@link RowPage#MAX_WHOLE_ROW_LENGTH}. The
 *     JSON omits it if it is false, because a member of release 0.7 rejects it.
 */
public record Browse(
        Kind kind,
        String text,
        List<String> prefix,
        String after,
        int limit,
        @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean wholeValues) {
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

    private Browse(Kind kind, String text, List<String> prefix, String after, int limit) {
        this(kind, text, prefix, after, limit, /* wholeValues= */ false);
    }

    public Browse withWholeValues(boolean areWhole) {
        return new Browse(kind, text, prefix, after, limit, areWhole);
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

    /** Returns the position of a result that has no key, which is the number of rows before it. */
    public long offset() {
        if (!position().matches("[0-9]{0,15}")) {
            throw invalidPosition();
        }
        return position().isEmpty() ? 0 : Long.parseLong(position());
    }

    public static Browse sql(String statement, int limit) {
        return sql(statement, 0, limit);
    }

    /** @param offset how many rows of the result to skip. The statement runs again for each page. */
    public static Browse sql(String statement, long offset, int limit) {
        return new Browse(Kind.SQL, statement, List.of(), offset == 0 ? "" : Long.toString(offset), limit);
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

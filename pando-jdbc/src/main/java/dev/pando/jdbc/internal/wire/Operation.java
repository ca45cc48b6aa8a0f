package dev.pando.jdbc.internal.wire;

import java.util.List;

/**
 * What a client asks of its session. Each corresponds to a method of {@link dev.pando.sqlite.internal.jdbc.Backend}. The
 * position of a constant is its code on the wire. {@code docs/reference/wire-format.md} has the fields.
 */
public enum Operation {
    // Requests, each of which has one response.
    CONNECT,
    VALIDATE,
    COMPILE,
    QUERY,
    REPORT,
    DESCRIBE,
    WRITE,
    NEEDS_WRITE,
    WRITES_TEMPORARY,
    OPTIMIZE,
    LOCK,
    KEEP_LOCK,
    COMMIT,
    ROLLBACK,
    FETCH,

    // Notices, which have no response. They travel with the next request.
    BEGIN_CALL,
    BEGIN,
    SAVEPOINT,
    ROLLBACK_TO,
    RELEASE,
    SETTING,
    FOREIGN_KEYS,
    QUERY_ONLY,
    READ_ONLY,
    TUNE,
    COUNTERS,
    CLOSE_RESULT,
    IGNORE_RESULT;

    public static final List<Operation> ALL = List.of(values());

    /** The most entries of a batch in one {@link #WRITE}. */
    public static final int MAX_ENTRIES = 1_000;
}

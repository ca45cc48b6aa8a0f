package dev.pando.jdbc.internal.server;

import dev.pando.jdbc.internal.connection.StandInBackend;
import dev.pando.sqlite.internal.jdbc.ParsedSql;
import java.sql.SQLException;
import java.util.LinkedHashMap;
import java.util.SequencedMap;
import java.util.function.Predicate;

/** Classifies a session's SQL, because the member trusts no client to do that. It remembers the latest statements. */
final class ParsedStatements {
    private final SequencedMap<String, ParsedSql> recent = new LinkedHashMap<>();

    /** The length of the {@link #recent} statements' SQL, with an allowance for the objects around each. */
    private long recentChars;

    /** @throws SQLException if Pando does not allow the statement, or if it is of another kind than expected */
    ParsedSql parse(String sql, Predicate<ParsedSql> isExpected) throws SQLException {
        ParsedSql known = recent.get(sql);
        ParsedSql parsed = known != null ? known : classify(sql);
        if (parsed.objection() != null) {
            throw new SQLException(parsed.objection(), "0A000");
        }
        if (!isExpected.test(parsed)) {
            throw new SQLException(
                    "The client and the member classify this statement differently. Use the same version of Pando"
                            + " in both.",
                    "0A000");
        }
        return parsed;
    }

    private ParsedSql classify(String sql) {
        ParsedSql parsed = StandInBackend.classify(sql);
        recent.put(sql, parsed);
        recentChars += charsOf(sql);
        while (recentChars > StandInBackend.MAX_IDLE_SQL_CHARS) {
            recentChars -= charsOf(recent.pollFirstEntry().getKey());
        }
        return parsed;
    }

    private static long charsOf(String sql) {
        return 200L + sql.length();
    }
}

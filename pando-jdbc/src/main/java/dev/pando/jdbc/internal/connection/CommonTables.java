package dev.pando.jdbc.internal.connection;

import java.util.Collection;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Adds common table expressions to a query, where they hide the database's tables of the same names. Stateless. */
final class CommonTables {
    private static final Pattern WITH = Pattern.compile("(?i)^WITH\\b(\\s+RECURSIVE\\b)?");

    private CommonTables() {}

    /** @param definitions each like {@code name AS (SELECT 1)} */
    static String addTo(String select, Collection<String> definitions) {
        String added = String.join(", ", definitions);
        Matcher with = WITH.matcher(select);
        return with.find()
                ? with.group() + " " + added + "," + select.substring(with.end())
                : "WITH " + added + " " + select;
    }
}

package dev.pando.jdbc.internal.connection;

import dev.pando.sqlite.internal.jdbc.Rows;
import dev.pando.sqlite.internal.sql.SqlText;
import java.sql.SQLException;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;

/** Makes tables such as {@code pragma_foreign_keys} show the values of the application's connection. Stateless. */
final class PragmaTables {
    private static final String PREFIX = "pragma_";
    private static final Pattern MENTION = Pattern.compile(PREFIX, Pattern.CASE_INSENSITIVE);

    private PragmaTables() {}

    /** The values of one connection. */
    interface Values {
        /** Returns an empty value if the database itself reports the pragma. */
        Optional<Rows> of(String pragma) throws SQLException;
    }

    /** Returns a valid {@code SELECT} in which common table expressions replace the tables of those values. */
    static String replaceIn(String select, Values values) throws SQLException {
        if (!MENTION.matcher(select).find()) {
            return select;
        }
        List<SqlText.Token> tokens = SqlText.tokens(select);
        Map<String, String> definitions = new TreeMap<>();
        StringBuilder text = new StringBuilder(select);
        for (int i = tokens.size() - 1; i > 0; i--) { // backwards, so that the offsets stay valid
            String table = SqlText.nameOf(tokens.get(i).text()).toLowerCase(Locale.ROOT);
            Optional<Rows> value =
                    table.startsWith(PREFIX) ? values.of(table.substring(PREFIX.length())) : Optional.empty();
            if (value.isPresent()) {
                definitions.put(table, definitionOf(table, value.get()));
                text.replace(startOfReference(tokens, i), endOfReference(tokens, i), " " + table + " ");
            }
        }
        return definitions.isEmpty() ? select : CommonTables.addTo(text.toString(), definitions.values());
    }

    /** The empty second half gives the column its table in the result's metadata. */
    private static String definitionOf(String table, Rows value) {
        String column = value.columns().getFirst().name();
        return table + " (" + column + ") AS (SELECT "
                + value.values().getFirst().getFirst() + " UNION ALL SELECT * FROM main." + table + " WHERE 0)";
    }

    /** A common table expression has no schema. */
    private static int startOfReference(List<SqlText.Token> tokens, int name) {
        boolean hasSchema = tokens.get(name - 1).text().equals(".")
                && SqlText.nameOf(tokens.get(name - 2).text()).matches("MAIN|TEMP");
        return tokens.get(hasSchema ? name - 2 : name).start();
    }

    /** A common table expression has no arguments. */
    private static int endOfReference(List<SqlText.Token> tokens, int name) {
        StringBuilder arguments = new StringBuilder();
        for (int i = name + 1; i < Math.min(name + 4, tokens.size()); i++) {
            arguments.append(tokens.get(i).text());
            if (arguments.toString().matches("(?i)\\(('main')?\\)")) {
                return tokens.get(i).end();
            }
        }
        return tokens.get(name).end();
    }
}

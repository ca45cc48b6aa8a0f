package dev.pando.sqlite.internal.transactional;

import dev.pando.sqlite.internal.connection.Extensions;
import dev.pando.sqlite.internal.connection.Link;
import dev.pando.sqlite.internal.connection.SqlFunction;
import dev.pando.sqlite.internal.sql.SqlText;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;

/**
 * Finds the functions and collations that an imported schema needs, and that the application has not declared. SQLite
 * notices them only when it compiles a statement, one at a time. So this class compiles a read and each kind of write
 * for every table and view, and defines a placeholder for each name that it finds.
 */
final class MissingNames {
    private static final Pattern FUNCTION = Pattern.compile("(?:no such|unknown) function: (.+?)(?:\\(\\))?\\)$");
    private static final Pattern COLLATION = Pattern.compile("no such collation sequence: (.+)\\)$");
    private static final String TABLES = "SELECT name FROM sqlite_schema WHERE type IN ('table', 'view')"
            + " AND name NOT GLOB 'sqlite_*' AND sql NOT LIKE 'CREATE VIRTUAL%'";

    private final Link link;
    private final Set<String> functions = new TreeSet<>(String.CASE_INSENSITIVE_ORDER);
    private final Set<String> collations = new TreeSet<>(String.CASE_INSENSITIVE_ORDER);

    private MissingNames(Link link) {
        this.link = link;
    }

    /** @throws IllegalArgumentException naming all that are missing */
    static void requireNone(Link imported) {
        MissingNames missing = new MissingNames(imported);
        imported.query(TABLES, row -> row.getString(1)).forEach(missing::check);
        List<String> needs = new ArrayList<>();
        if (!missing.functions.isEmpty()) {
            needs.add("the functions " + missing.functions
                    + ", which Sqlite.function() or deterministicFunction() declares");
        }
        if (!missing.collations.isEmpty()) {
            needs.add("the collations " + missing.collations + ", which Sqlite.collation() declares");
        }
        if (!needs.isEmpty()) {
            throw new IllegalArgumentException("The database needs " + String.join(", and ", needs)
                    + ". Declare them, or drop what uses them from the copy. For the JDBC driver, PandoDriver has the"
                    + " same methods.");
        }
    }

    private void check(String name) {
        String table = SqlText.quote(name);
        boolean isReadable = compile("SELECT * FROM " + table);
        if (!isReadable) {
            return;
        }
        compile("INSERT INTO " + table + " DEFAULT VALUES");
        compile("DELETE FROM " + table);
        String columns = "SELECT name FROM pragma_table_info(?)";
        for (String column : link.query(columns, row -> SqlText.quote(row.getString(1)), name)) {
            compile("SELECT 1 FROM " + table + " ORDER BY " + column);
            compile("UPDATE " + table + " SET " + column + " = NULL");
        }
    }

    /** Returns false if a statement does not compile for another reason. */
    private boolean compile(String sql) {
        while (true) {
            try {
                link.connection.prepareStatement(sql).close();
                return true;
            } catch (SQLException e) {
                boolean isNew = definePlaceholderFor(String.valueOf(e.getMessage()));
                if (!isNew) {
                    return false;
                }
            }
        }
    }

    private boolean definePlaceholderFor(String error) {
        Extensions placeholder = Extensions.NONE;
        boolean isNew = false;
        for (String name : namesIn(error, FUNCTION)) {
            isNew = functions.add(name);
            placeholder = placeholder.withFunction(name, Placeholder::new, /* isDeterministic= */ true);
        }
        for (String name : namesIn(error, COLLATION)) {
            isNew = collations.add(name);
            placeholder = placeholder.withCollation(name, Comparator.naturalOrder());
        }
        placeholder.defineOn(link);
        return isNew;
    }

    private static List<String> namesIn(String error, Pattern pattern) {
        return pattern.matcher(error).results().map(match -> match.group(1)).toList();
    }

    private static final class Placeholder extends SqlFunction {
        @Override
        protected void xFunc() throws SQLException {
            error("The function is not declared.");
        }
    }
}

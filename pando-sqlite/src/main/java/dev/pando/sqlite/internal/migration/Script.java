package dev.pando.sqlite.internal.migration;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.pando.sqlite.internal.sql.Control;
import dev.pando.sqlite.internal.sql.SqlText;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.CRC32;

/**
 * A migration in SQL, as a schema tool or the {@code sqlite3} shell has written it. Immutable.
 *
 * <p>A transactional service drops a script's temporary tables at its end, and ignores {@code VACUUM}.
 */
public final class Script implements MigrationCode {
    private static final Set<String> ON = Set.of("ON", "1", "TRUE", "YES");

    /** The syntax of Flyway, Liquibase, MyBatis and goose. */
    private static final Pattern PLACEHOLDER = Pattern.compile("\\$\\{[^{}']+}");

    /** Declares that a script has no placeholders, with the name of Flyway's setting. It changes no checksum. */
    private static final String LITERAL_MARKER = "-- placeholderReplacement=false";

    public final String sql;

    /** Ignores comments, white space and the case of words. Positive. */
    public final long checksum;

    /** Whether the script may run with foreign keys on: it neither turns them off, nor drops or renames a table. */
    public final boolean allowsForeignKeys;

    public final boolean turnsForeignKeysOn;

    /** Throws an {@link IllegalArgumentException} if no service could run one of the statements. */
    public Script(String sql) {
        List<List<String>> statements = SqlText.statements(Objects.requireNonNull(sql, "sql"));
        if (sql.lines().noneMatch(line -> line.strip().equals(LITERAL_MARKER))) {
            statements.forEach(Script::requireNoPlaceholder);
        }
        CRC32 crc = new CRC32();
        for (List<String> tokens : statements) {
            requireSupported(tokens);
            crc.update(String.join(" ", tokens).getBytes(UTF_8));
        }
        this.sql = sql;
        checksum = crc.getValue() + 1;
        allowsForeignKeys =
                statements.stream().noneMatch(tokens -> setsForeignKeys(tokens, false) || mayRebuildTable(tokens));
        turnsForeignKeysOn = statements.stream().anyMatch(tokens -> setsForeignKeys(tokens, true));
    }

    /** Returns whether a checksum belongs to a script with statements, and not to an empty one or to code. */
    public static boolean identifies(long checksum) {
        return checksum > 1;
    }

    /** In a string, a placeholder is valid SQL, so its own text would become a password or a key. */
    private static void requireNoPlaceholder(List<String> tokens) {
        Matcher placeholder = PLACEHOLDER.matcher(String.join("", tokens));
        if (placeholder.find()) {
            throw new IllegalArgumentException("The script has the placeholder " + placeholder.group() + ", which Pando"
                    + " does not replace. Write the value itself, or bind it in a migration in Java. If that text is"
                    + " meant literally, add the line \"" + LITERAL_MARKER + "\" to the script.");
        }
    }

    private static void requireSupported(List<String> tokens) {
        boolean isUnsupported =
                Control.of(tokens).beginsOrEnds() || tokens.get(0).equals("ATTACH");
        if (isUnsupported && !isRedundant(tokens)) {
            throw new IllegalArgumentException("A script is one transaction on one database, so it cannot run "
                    + SqlText.excerpt(String.join(" ", tokens)) + ". Remove or correct that statement.");
        }
    }

    /** Schema tools put a script into a transaction, as Pando does anyway. */
    public static boolean isRedundant(List<String> tokens) {
        Control control = Control.of(tokens);
        return Control.isPlain(tokens) && (control == Control.BEGIN || control == Control.COMMIT);
    }

    private static boolean setsForeignKeys(List<String> tokens, boolean toOn) {
        int name = tokens.get(0).equals("PRAGMA") ? tokens.indexOf("FOREIGN_KEYS") : -1;
        return name > 0 && name + 2 < tokens.size() && ON.contains(Dump.nameOf(tokens.get(name + 2))) == toOn;
    }

    private static boolean mayRebuildTable(List<String> tokens) {
        return tokens.indexOf("TABLE") == 1 && (tokens.get(0).equals("DROP") || tokens.contains("RENAME"));
    }

    /** Returns the statements that a transactional service runs. */
    public List<String> statements() {
        return Dump.rewrite(SqlText.parts(sql).stream()
                .filter(part -> !isRedundant(part.tokens()))
                .toList());
    }

    @Override
    public void run(Connection connection) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            for (String text : statements()) {
                try {
                    statement.executeUpdate(text);
                } catch (SQLException e) {
                    throw located(e, text);
                }
            }
        }
    }

    /** Adds the start of the failed statement to an error. */
    public static SQLException located(SQLException error, String statement) {
        return new SQLException(error.getMessage() + " in " + SqlText.excerpt(statement), error);
    }
}

package dev.pando.jdbc.internal.connection;

import dev.pando.sqlite.internal.jdbc.ParsedSql;
import dev.pando.sqlite.internal.sql.SqlText;
import dev.pando.sqlite.internal.transactional.engine.SqlClassifier;
import java.sql.SQLException;
import java.util.List;
import java.util.regex.Pattern;
import org.sqlite.ExtendedCommand;

/**
 * Recognizes the statements that copy the database: {@code VACUUM INTO}, and sqlite-jdbc's {@code backup to} and {@code
 * restore from}. A handler cannot run them, so the {@link SqlClassifier} rejects them. Stateless.
 */
final class CopyStatements {
    static final String VACUUM = "VACUUM";
    private static final String BACKUP = "BACKUP";

    private static final Pattern EXTENDED_COMMAND = Pattern.compile("(?i)\\s*(backup|restore)\\b");

    private static final String NO_RESTORE = "Pando does not allow restore from, because it would replace the database"
            + " of only one member. Stop all members, and start them in empty directories with the option import,"
            + " which names the file.";

    private CopyStatements() {}

    /** A command of sqlite-jdbc is not SQL, and its file name may contain a semicolon. */
    static List<String> split(String script) {
        return EXTENDED_COMMAND.matcher(script).lookingAt() ? List.of(script) : SqlClassifier.split(script);
    }

    /** Classifies the first statement in some SQL for a connection of the driver. */
    static ParsedSql classify(String sql) {
        ParsedSql ofHandler = SqlClassifier.classify(sql);
        if (ofHandler.objection() == null) {
            return ofHandler;
        }
        String text = SqlClassifier.split(sql).getFirst();
        List<SqlText.Token> tokens = SqlText.tokens(text);
        return switch (tokens.getFirst().text()) {
            case VACUUM -> ofVacuum(text, tokens);
            case BACKUP -> ofBackup(sql.strip());
            case "RESTORE" -> ParsedSql.rejected(NO_RESTORE);
            default -> ofHandler;
        };
    }

    private static ParsedSql ofVacuum(String text, List<SqlText.Token> tokens) {
        int into = tokens.stream().map(SqlText.Token::text).toList().indexOf("INTO");
        if (into > 2) {
            return syntaxError(text);
        }
        String schema = into == 1 ? "main" : SqlText.nameOf(tokens.get(1).text().replace('\'', '"'));
        SqlText.Token last = tokens.getLast();
        int end = last.text().equals(";") ? last.start() : last.end();
        return copy(VACUUM, schema, text.substring(tokens.get(into).end(), end));
    }

    private static ParsedSql ofBackup(String command) {
        try {
            ExtendedCommand.BackupCommand backup = ExtendedCommand.BackupCommand.parse(command);
            return copy(BACKUP, backup.srcDB, "'" + backup.destFile.replace("'", "''") + "'");
        } catch (SQLException e) {
            return syntaxError(command);
        }
    }

    private static ParsedSql copy(String verb, String schema, String fileExpression) {
        if (!schema.equalsIgnoreCase("main")) {
            return ParsedSql.rejected("Pando can copy only the main database, and not " + schema + ".");
        }
        return ParsedSql.of(ParsedSql.Kind.COPY, "SELECT (" + fileExpression + ")", verb);
    }

    private static ParsedSql syntaxError(String text) {
        return ParsedSql.rejected("There is a syntax error in " + SqlText.excerpt(text)
                + ". Write VACUUM INTO 'file' or backup to 'file'.");
    }
}

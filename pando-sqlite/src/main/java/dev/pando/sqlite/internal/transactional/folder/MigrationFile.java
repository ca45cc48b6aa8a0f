package dev.pando.sqlite.internal.transactional.folder;

import dev.pando.core.encoding.Utf8Text;
import dev.pando.sqlite.internal.sql.SqlText;
import java.util.List;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Extracts the SQL from a migration's file: decodes the text, and leaves out any section that undoes the migration.
 * Stateless.
 */
final class MigrationFile {
    /** The start of a section for goose, sql-migrate, dbmate, Play, MyBatis or tern. */
    private static final Pattern TOOL_MARKER = Pattern.compile(
            "(?i)(?:#\\s*)?--+\\s*(?:\\+goose\\s+|\\+migrate\\s+|migrate:|!|//\\s*@|create above / )(up|down|undo|drop)s?\\b.*");

    /** Some tools take this for the start of a section, and others for a comment. */
    private static final Pattern PLAIN_MARKER = Pattern.compile("(?i)--[-=\\s]*(up|down)(?: migration)?[-=:\\s]*");

    /** The end of a statement for Drizzle, goose or sql-migrate. */
    private static final Pattern STATEMENT_END =
            Pattern.compile("(?i)[\\s\\uFEFF]*--(> statement-breakpoint|\\s*\\+(goose|migrate)\\s+StatementEnd)");

    /**
     * Matches a comment that fills a line as group 1, and consumes the text in which no such comment can begin. Any
     * line may start with a byte order mark, because files get concatenated.
     */
    private static final Pattern COMMENT_LINE = Pattern.compile(
            "(?m)^[ \\t\\uFEFF]*((?:#[ \\t]*)?--.*)|--.*|'[^']*'|\"[^\"]*\"|`[^`]*`|\\[[^\\]]*]|/\\*(?s:.*?)\\*/");

    /** Makes goose replace environment variables, also those without braces. */
    private static final Pattern SUBSTITUTION = Pattern.compile("(?im)^\\s*--\\s*\\+goose\\s+ENVSUB\\s+ON\\b");

    private static final String QUOTES = "'\"`[";

    private MigrationFile() {}

    /** Throws an {@link IllegalArgumentException} if the file could be misread. */
    static String sqlOf(byte[] content) {
        String text = Utf8Text.decode(content, "It");
        boolean hasLineFeeds = text.contains("\n"); // only a line feed ends a comment for SQLite
        String upSections = upSectionsOf(hasLineFeeds ? text : text.replace('\r', '\n'));
        if (SUBSTITUTION.matcher(text).find()) {
            throw new IllegalArgumentException("It has \"+goose ENVSUB ON\", but Pando replaces no placeholders. Write"
                    + " the values themselves, and remove that comment.");
        }
        return withSemicolons(upSections);
    }

    /** Text from a web page has such spaces. With them, {@code TEXT NOT NULL} is a type and no constraint. */
    static Optional<String> wordWithNoBreakSpace(String sql) {
        return SqlText.statements(sql).stream()
                .flatMap(List::stream)
                .filter(token -> token.contains("\u00a0") && !QUOTES.contains(token.substring(0, 1)))
                .findFirst();
    }

    /** A tool that splits a file at its own markers needs no semicolon there. */
    private static String withSemicolons(String text) {
        return COMMENT_LINE.matcher(text).replaceAll(match -> {
            boolean endsStatement = STATEMENT_END.matcher(match.group()).lookingAt();
            return endsStatement ? ";$0" : "$0";
        });
    }

    private static String upSectionsOf(String text) {
        List<MatchResult> comments = COMMENT_LINE
                .matcher(text)
                .results()
                .filter(match -> match.group(1) != null)
                .toList();
        boolean hasToolMarker = comments.stream()
                .anyMatch(comment -> TOOL_MARKER.matcher(comment.group(1)).matches());
        StringBuilder kept = new StringBuilder();
        boolean hasSections = hasToolMarker;
        boolean isUp = true;
        int start = 0;
        for (MatchResult comment : comments) {
            Matcher marker = (hasToolMarker ? TOOL_MARKER : PLAIN_MARKER).matcher(comment.group(1));
            if (!marker.matches()) {
                continue;
            }
            if (isUp) {
                kept.append(text, start, comment.start());
            }
            isUp = marker.group(1).equalsIgnoreCase("up");
            hasSections |= isUp;
            start = comment.end();
            if (!hasSections && !SqlText.statements(text.substring(start)).isEmpty()) {
                throw new IllegalArgumentException("The statements after \"" + comment.group(1) + "\" may undo it. To"
                        + " leave them out, begin the file with \"-- Up\". To run them, remove that comment.");
            }
        }
        if (isUp) {
            kept.append(text, start, text.length());
        }
        return kept.toString();
    }
}

package dev.pando.sqlite.internal.sql;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * Splits SQL into statements and tokens, as SQLite's tokenizer and {@code sqlite3_complete} do. Comments and white
 * space are dropped. A word is in upper case, and quoted text keeps its quotes.
 */
public final class SqlText {
    private static final char BYTE_ORDER_MARK = '\uFEFF';
    private static final int MAX_EXCERPT_CHARS = 120;

    private SqlText() {}

    /** A statement's tokens without the final semicolon, and its offsets in the SQL with that semicolon. */
    private record Statement(List<String> tokens, int start, int end) {}

    /** A token, and its offsets in the SQL. */
    public record Token(String text, int start, int end) {}

    /** A statement's text from its first token to any final semicolon, and its tokens without that semicolon. */
    public record Part(String text, List<String> tokens) {}

    /** A token with the parentheses that follow it, such as the call of a function. */
    public record Group(String name, String text) {}

    /** Returns the statements that are not empty. */
    public static List<Part> parts(String sql) {
        return split(sql).stream()
                .map(statement -> new Part(sql.substring(statement.start, statement.end), statement.tokens))
                .toList();
    }

    /** Returns whether the SQL ends outside any statement, quoted text or block comment. */
    public static boolean isComplete(String sql) {
        List<Statement> statements = split(sql + "\nNEXT");
        return !statements.isEmpty() && statements.getLast().start > sql.length();
    }

    /** Returns the groups of valid SQL at all depths, in the order in which they begin. */
    public static List<Group> groups(String sql) {
        List<Token> tokens = tokens(sql);
        Map<Integer, Group> byStart = new TreeMap<>();
        Deque<Token> open = new ArrayDeque<>();
        for (int i = 1; i < tokens.size(); i++) {
            Token token = tokens.get(i);
            if (token.text.equals("(")) {
                open.push(tokens.get(i - 1));
            } else if (token.text.equals(")")) {
                Token name = open.pop();
                byStart.put(name.start, new Group(nameOf(name.text), sql.substring(name.start, token.end)));
            }
        }
        return List.copyOf(byStart.values());
    }

    /** Returns the last token of a statement before any semicolon, in its original case. */
    public static String lastTokenAsWritten(String statement) {
        Token last = tokens(statement).reversed().stream()
                .filter(token -> !token.text.equals(";"))
                .findFirst()
                .orElseThrow();
        return statement.substring(last.start, last.end);
    }

    public static String quote(String name) {
        return '"' + name.replace("\"", "\"\"") + '"';
    }

    /** Returns the start of a statement for a message, on one line and in quotes. */
    public static String excerpt(String statement) {
        String line = statement.replaceAll("(?m)^[ \\t]*--.*", "").strip().replaceAll("\\s+", " ");
        return "\"" + (line.length() > MAX_EXCERPT_CHARS ? line.substring(0, MAX_EXCERPT_CHARS) + "..." : line) + "\"";
    }

    /** Returns the statements that are not empty, without their final semicolons. */
    public static List<List<String>> statements(String sql) {
        return split(sql).stream().map(Statement::tokens).toList();
    }

    /** Removes some statements, and leaves the text of the others unchanged. */
    public static String without(String sql, Predicate<List<String>> isRemoved) {
        StringBuilder kept = new StringBuilder();
        int start = 0;
        for (Statement statement : split(sql)) {
            if (!isRemoved.test(statement.tokens)) {
                kept.append(sql, start, statement.end);
            }
            start = statement.end;
        }
        return kept.append(sql, start, sql.length()).toString();
    }

    private static List<Statement> split(String sql) {
        List<Statement> statements = new ArrayList<>();
        List<String> current = new ArrayList<>();
        int start = 0;
        for (Token token : tokens(sql)) {
            if (current.isEmpty()) {
                start = token.start;
            }
            if (!token.text.equals(";") || isInTriggerBody(current)) {
                current.add(token.text);
            } else if (!current.isEmpty()) {
                statements.add(new Statement(current, start, token.end));
                current = new ArrayList<>();
            }
        }
        if (!current.isEmpty()) {
            statements.add(new Statement(current, start, sql.length()));
        }
        return statements;
    }

    /** A trigger ends only with {@code ; END}. */
    private static boolean isInTriggerBody(List<String> tokens) {
        int size = tokens.size();
        if (size > 1 && tokens.get(0).equals("EXPLAIN")) {
            return isInTriggerBody(tokens.subList(1, size));
        }
        if (size < 3 || !tokens.get(0).equals("CREATE")) {
            return false;
        }
        String kind = tokens.get(tokens.get(1).startsWith("TEMP") ? 2 : 1);
        return kind.equals("TRIGGER") && !tokens.subList(size - 2, size).equals(List.of(";", "END"));
    }

    public static List<Token> tokens(String sql) {
        List<Token> tokens = new ArrayList<>();
        int start = 0;
        while (start < sql.length()) {
            char first = sql.charAt(start);
            int end = start + 1;
            if (sql.startsWith("--", start)) {
                end = after(sql, "\n", start);
            } else if (sql.startsWith("/*", start)) {
                end = after(sql, "*/", start + 2);
            } else if ("'\"`[".indexOf(first) >= 0) { // a doubled quote becomes two tokens, which changes nothing
                end = after(sql, first == '[' ? "]" : String.valueOf(first), start + 1);
                tokens.add(new Token(sql.substring(start, end), start, end));
            } else if (first > ' ' && first != BYTE_ORDER_MARK) {
                end = isInWord(first) ? endOfWord(sql, start) : end;
                tokens.add(new Token(sql.substring(start, end).toUpperCase(Locale.ROOT), start, end));
            }
            start = end;
        }
        return tokens;
    }

    private static int after(String sql, String mark, int from) {
        int found = sql.indexOf(mark, from);
        return found < 0 ? sql.length() : found + mark.length();
    }

    private static int endOfWord(String sql, int start) {
        int end = start;
        while (end < sql.length() && isInWord(sql.charAt(end))) {
            end++;
        }
        return end;
    }

    private static boolean isInWord(char character) {
        return character > 127 || character == '_' || character == '$' || Character.isLetterOrDigit(character);
    }

    /** Returns the position of the name in {@code PRAGMA name} or {@code PRAGMA schema.name}. */
    public static int pragmaNamePosition(List<String> tokens) {
        return tokens.indexOf(".") == 2 ? 3 : 1;
    }

    /** Returns a token as a name in upper case, without the quotes of an identifier. */
    public static String nameOf(String token) {
        boolean isQuoted = token.length() > 1 && "\"`[".indexOf(token.charAt(0)) >= 0;
        return isQuoted ? token.substring(1, token.length() - 1).toUpperCase(Locale.ROOT) : token;
    }
}

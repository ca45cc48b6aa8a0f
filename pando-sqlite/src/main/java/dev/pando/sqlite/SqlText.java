package dev.pando.sqlite;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/**
 * Splits SQL into statements and tokens, as SQLite's tokenizer and {@code sqlite3_complete} do. Comments and white
 * space are dropped. A word is in upper case, and quoted text keeps its quotes.
 */
final class SqlText {
    private static final char BYTE_ORDER_MARK = '\uFEFF';

    private SqlText() {}

    /** Returns the statements that are not empty, without their final semicolons. */
    static List<List<String>> statements(String sql) {
        List<List<String>> statements = new ArrayList<>();
        List<String> current = new ArrayList<>();
        for (String token : tokens(sql)) {
            if (!token.equals(";") || isInTriggerBody(current)) {
                current.add(token);
            } else if (!current.isEmpty()) {
                statements.add(current);
                current = new ArrayList<>();
            }
        }
        if (!current.isEmpty()) {
            statements.add(current);
        }
        return statements;
    }

    /** A trigger ends only with {@code ; END}. */
    private static boolean isInTriggerBody(List<String> tokens) {
        int size = tokens.size();
        if (size < 3 || !tokens.get(0).equals("CREATE")) {
            return false;
        }
        String kind = tokens.get(tokens.get(1).startsWith("TEMP") ? 2 : 1);
        return kind.equals("TRIGGER") && !tokens.subList(size - 2, size).equals(List.of(";", "END"));
    }

    private static List<String> tokens(String sql) {
        List<String> tokens = new ArrayList<>();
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
                tokens.add(sql.substring(start, end));
            } else if (first > ' ' && first != BYTE_ORDER_MARK) {
                end = isInWord(first) ? endOfWord(sql, start) : end;
                tokens.add(sql.substring(start, end).toUpperCase(Locale.ROOT));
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

    /** Returns a token as a name in upper case, without the quotes of an identifier. */
    static String nameOf(String token) {
        boolean isQuoted = token.length() > 1 && "\"`[".indexOf(token.charAt(0)) >= 0;
        return isQuoted ? token.substring(1, token.length() - 1).toUpperCase(Locale.ROOT) : token;
    }
}

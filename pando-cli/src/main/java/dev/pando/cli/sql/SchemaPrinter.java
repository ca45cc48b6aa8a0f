package dev.pando.cli.sql;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pando.cli.support.TerminalText;
import java.io.PrintStream;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Prints a result's only column as statements, with their line breaks and indentation. */
final class SchemaPrinter implements ResultPrinter {
    private static final Pattern BETWEEN_TABS = Pattern.compile("[^\\t]+");

    private final PrintStream out;

    SchemaPrinter(PrintStream out) {
        this.out = out;
    }

    @Override
    public void begin(List<String> columns) {}

    @Override
    public void row(List<JsonNode> cells) {
        String statement = Cells.textOf(cells.getFirst()) + ";";
        statement.lines().map(SchemaPrinter::escaped).forEach(out::println);
    }

    private static String escaped(String line) {
        return BETWEEN_TABS
                .matcher(line)
                .replaceAll(text -> Matcher.quoteReplacement(TerminalText.escapeControls(text.group())));
    }
}

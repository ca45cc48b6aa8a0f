package dev.pando.cli.sql;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pando.cli.output.TextTable;
import dev.pando.cli.support.TerminalText;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.List;
import org.jline.utils.AttributedString;

/**
 * Prints a result in aligned columns, one page at a time. A column grows if a later page needs that. No value is cut, and
 * none can control a terminal.
 */
final class TablePrinter implements ResultPrinter {
    private static final int PAGE_ROWS = 1_000;
    private static final int PAGE_CHARS = 1 << 20;

    /** A wider value shifts the rest of its own row, instead of padding all other rows. */
    private static final int MAX_WIDTH = 60;

    private static final int GAP = 2;

    private final PrintStream out;
    private final List<List<String>> page = new ArrayList<>();
    private long pageChars;
    private int[] widths = {};

    TablePrinter(PrintStream out) {
        this.out = out;
    }

    @Override
    public void begin(List<String> columns) {
        widths = new int[columns.size()];
        add(columns.stream().map(TerminalText::escapeControls).toList());
    }

    @Override
    public void row(List<JsonNode> cells) {
        add(cells.stream().map(TablePrinter::textOf).toList());
    }

    /** Text that could pass for NULL, for nothing or for padding is shown as an SQL literal. */
    private static String textOf(JsonNode cell) {
        if (cell.isNull()) {
            return "NULL";
        }
        String text = TerminalText.escapeControls(Cells.textOf(cell));
        boolean isAmbiguous = text.isEmpty()
                || text.equalsIgnoreCase("NULL")
                || text.startsWith("'")
                || text.strip().length() < text.length();
        return isAmbiguous ? "'" + text.replace("'", "''") + "'" : text;
    }

    private void add(List<String> row) {
        page.add(row);
        for (int column = 0; column < widths.length; column++) {
            String cell = row.get(column);
            int width = widthOf(cell);
            if (width <= MAX_WIDTH) {
                widths[column] = Math.max(widths[column], width);
            }
            pageChars += cell.length();
        }
        if (page.size() >= PAGE_ROWS || pageChars >= PAGE_CHARS) {
            printPage();
        }
    }

    private void printPage() {
        for (List<String> row : page) {
            StringBuilder line = new StringBuilder(row.getFirst());
            for (int column = 1; column < widths.length; column++) {
                int padding = Math.max(0, widths[column - 1] - widthOf(row.get(column - 1)));
                line.repeat(' ', padding + GAP).append(row.get(column));
            }
            out.println(line);
        }
        page.clear();
        pageChars = 0;
    }

    /** Returns the terminal's columns that a text takes. */
    private static int widthOf(String text) {
        boolean isAscii = text.chars().allMatch(c -> c < 0x80);
        return isAscii ? text.length() : new AttributedString(text).columnLength();
    }

    @Override
    public void end(boolean hasMore) {
        printPage();
    }

    @Override
    public void abort() {
        printPage();
    }

    @Override
    public void changed(long rows) {
        out.println(TextTable.number(rows) + (rows == 1 ? " row changed" : " rows changed"));
    }
}

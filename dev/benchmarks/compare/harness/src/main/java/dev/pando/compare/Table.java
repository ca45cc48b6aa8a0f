package dev.pando.compare;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;

/** A Markdown table under a heading, and the number formats for its cells. NaN becomes an empty cell. */
public final class Table {
    private final String heading;
    private final List<String> columns;
    private final List<List<String>> rows = new ArrayList<>();

    public Table(String heading, List<String> columns) {
        this.heading = heading;
        this.columns = List.copyOf(columns);
    }

    Table(String heading, String... columns) {
        this(heading, List.of(columns));
    }

    /** Adds a row, unless all cells after the label are empty. */
    public Table row(String label, List<String> cells) {
        if (!cells.stream().allMatch(String::isEmpty)) {
            List<String> row = new ArrayList<>(List.of(label));
            row.addAll(cells);
            rows.add(row);
        }
        return this;
    }

    Table row(String label, String... cells) {
        return row(label, List.of(cells));
    }

    /** Returns the Markdown, which is empty if there are no rows. */
    public String text() {
        if (rows.isEmpty()) {
            return "";
        }
        StringBuilder text = new StringBuilder("## " + heading + "\n\n");
        text.append(line(columns)).append(line(Collections.nCopies(columns.size(), "---")));
        rows.forEach(row -> text.append(line(row)));
        return text.append('\n').toString();
    }

    private static String line(List<String> cells) {
        return ("| " + String.join(" | ", cells) + " |\n").replace("  ", " ");
    }

    /** Formats a value with a {@link java.util.Formatter} pattern. */
    static String format(String pattern, double value) {
        return Double.isNaN(value) ? "" : String.format(Locale.ROOT, pattern, value);
    }

    public static String whole(double value) {
        return format("%,.0f", value);
    }

    public static String ratio(double value) {
        return format("%.2f", value);
    }

    static String percent(double share) {
        return format("%.0f%%", share * 100);
    }

    static String micros(double micros) {
        return micros < 1000 ? format("%.0f µs", micros) : format("%,.1f ms", micros / 1000);
    }
}

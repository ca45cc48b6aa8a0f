package dev.pando.cli.sql;

import java.io.PrintStream;
import java.util.Locale;

/** The formats in which results are printed. */
enum Format {
    TABLE,
    CSV,
    JSON;

    ResultPrinter printerOn(PrintStream out) {
        return switch (this) {
            case TABLE -> new TablePrinter(out);
            case CSV -> new CsvPrinter(out);
            case JSON -> new JsonPrinter(out);
        };
    }

    /** Returns the name that {@code .mode} takes. */
    String label() {
        return name().toLowerCase(Locale.ROOT);
    }
}

package dev.pando.cli.sql;

import com.fasterxml.jackson.databind.JsonNode;
import de.siegmar.fastcsv.writer.CsvWriter;
import de.siegmar.fastcsv.writer.LineDelimiter;
import de.siegmar.fastcsv.writer.QuoteStrategy;
import java.io.IOException;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.regex.Pattern;

/** Prints a result as CSV with a header. NULL is an empty field, and all other values except numbers are quoted. */
final class CsvPrinter implements ResultPrinter {
    private static final Pattern NUMBER = Pattern.compile("-?\\d++(\\.\\d++)?(E-?\\d++)?");

    /**
     * The start of a text that a spreadsheet may evaluate. That includes the full-width signs, and any signs after white
     * space. It also includes those after apostrophes, so that a reader can always remove the added one.
     */
    private static final Pattern FORMULA =
            Pattern.compile("[\\t\\r\\n]|['\\s\\p{Z}\\p{Cc}\\p{Cf}]*+[-=+@\uff0d\uff1d\uff0b\uff20]");

    private final QuoteStrategy allText = new QuoteStrategy() {
        @Override
        public boolean quoteEmpty(int line, int field) {
            return true;
        }

        @Override
        public boolean quoteValue(int line, int field, String value) {
            return currentRow.isEmpty() || !currentRow.get(field).isNumber();
        }
    };

    private final CsvWriter writer;

    /** Empty while the header is written. */
    private List<JsonNode> currentRow = List.of();

    CsvPrinter(PrintStream out) {
        this.writer = CsvWriter.builder()
                .quoteStrategy(allText)
                .lineDelimiter(LineDelimiter.PLATFORM)
                .build(out);
    }

    @Override
    public void begin(List<String> columns) {
        writer.writeRecord(columns.stream().map(CsvPrinter::inert).toList());
    }

    @Override
    public void row(List<JsonNode> cells) {
        currentRow = cells;
        CsvWriter.CsvWriterRecord record = writer.writeRecord();
        for (JsonNode cell : cells) {
            record.writeField(cell.isNull() ? null : inert(Cells.textOf(cell)));
        }
        record.endRecord();
    }

    private static String inert(String text) {
        boolean isFormula =
                FORMULA.matcher(text).lookingAt() && !NUMBER.matcher(text).matches();
        return isFormula ? "'" + text : text;
    }

    @Override
    public void end(boolean hasMore) {
        try {
            writer.flush();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void abort() {
        end(/* hasMore= */ true);
    }
}

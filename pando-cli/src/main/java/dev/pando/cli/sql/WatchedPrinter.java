package dev.pando.cli.sql;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pando.cli.support.CliContext;
import java.util.List;

/**
 * Passes a result to another printer. It stops a result that the user has cancelled or that cannot be written, and
 * reports omitted rows. Closing it aborts a result that has not ended.
 */
final class WatchedPrinter implements ResultPrinter, AutoCloseable {
    /** Each check flushes the output. */
    private static final int ROWS_PER_CHECK = 1_000;

    private final ResultPrinter printer;
    private final CliContext environment;
    private final Cancellation cancellation;

    private boolean isUnfinished;
    private long rows;

    WatchedPrinter(ResultPrinter printer, CliContext environment, Cancellation cancellation) {
        this.printer = printer;
        this.environment = environment;
        this.cancellation = cancellation;
    }

    @Override
    public void begin(List<String> columns) {
        printer.begin(columns);
        isUnfinished = true;
    }

    @Override
    public void row(List<JsonNode> cells) {
        cancellation.check();
        printer.row(cells);
        rows++;
        if (rows % ROWS_PER_CHECK == 0) {
            requireOutput();
        }
    }

    @Override
    public void end(boolean hasMore) {
        isUnfinished = false;
        printer.end(hasMore);
        requireOutput();
        if (hasMore && !(printer instanceof JsonPrinter)) { // JSON has a field for that
            environment.err().println(SqlShell.PREFIX + "more rows follow; raise --limit, or narrow the statement");
        }
    }

    @Override
    public void changed(long count) {
        printer.changed(count);
        requireOutput();
    }

    private void requireOutput() {
        environment.requireOutput("the output is incomplete, but the changes committed so far remain in effect");
    }

    @Override
    public void close() {
        if (isUnfinished) {
            printer.abort();
        }
        environment.out().flush();
    }
}

package dev.pando.cli.service;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pando.cli.output.Json;
import dev.pando.cli.output.TextTable;
import dev.pando.cli.support.CliContext;
import dev.pando.cli.support.TerminalText;
import dev.pando.service.store.Browse;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The base of {@code pando rows} and {@code pando sql}, which print one bounded page of a service's data. */
public abstract class BrowseCommand extends ServiceCommand {
    private static final String OF_JSON = "With --json: one object with columns, rows (each an array), more (whether"
            + " further rows exist) and next (the value for --after, or null). A later page also has previous (the value for --before).";

    @Parameters(index = "0", paramLabel = "SERVICE", description = "The service's name.")
    private String serviceName = "";

    @Option(names = "--limit", paramLabel = "N", description = "The most rows to print, up to 1000. Default: 100.")
    int limit = Browse.DEFAULT_LIMIT;

    private BrowseCommand(CliContext environment) {
        super(environment);
    }

    abstract Browse request() throws IOException;

    @Override
    protected final void run() throws IOException {
        Browse request = request();
        JsonNode page = open(serviceName).browse(request, consistency);
        if (json) {
            print(page);
            return;
        }
        TextTable table = new TextTable(cellsOf(page.path("columns")));
        page.path("rows").forEach(row -> table.row(cellsOf(row)));
        environment.out().print(table);
        environment.out().flush();
        if (page.hasNonNull("previous")) {
            hint("for the earlier rows, use --before "
                    + TerminalText.escape(page.path("previous").asText()));
        }
        if (page.hasNonNull("next")) {
            hint("more rows follow; continue with --after "
                    + TerminalText.escape(page.path("next").asText()));
        } else if (page.path("more").asBoolean()) {
            hint("more rows follow; raise --limit, or narrow the statement");
        }
    }

    private static List<String> cellsOf(JsonNode row) {
        List<String> cells = new ArrayList<>();
        row.forEach(cell -> cells.add(TerminalText.escapeControls(cell.isTextual() ? cell.asText() : Json.line(cell))));
        return cells;
    }

    @Command(
            name = "rows",
            description = {
                "Prints the rows of a service's table, in the order of their keys. Without TABLE, lists the tables."
                        + " Needs the role admin on the service.",
                OF_JSON
            })
    public static final class Rows extends BrowseCommand {
        @Parameters(index = "1", arity = "0..1", paramLabel = "TABLE", description = "The table's name.")
        private @Nullable String table;

        @Parameters(
                index = "2..*",
                paramLabel = "KEY",
                description = "Print only the rows whose keys start with these parts. A last text may be incomplete.")
        private List<String> prefix = List.of();

        @Option(names = "--after", paramLabel = "POSITION", description = "Continue where an earlier page has ended.")
        private String after = "";

        @Option(names = "--before", paramLabel = "POSITION", description = "Print the page before a later one.")
        private String before = "";

        public Rows(CliContext environment) {
            super(environment);
        }

        @Override
        Browse request() {
            return table == null ? Browse.tables() : Browse.rows(table, prefix, after, before, limit);
        }
    }

    @Command(
            name = "sql",
            description = {
                "Runs one read-only SQL statement on a SQLite service, for at most 5 s. Needs the role admin on the"
                        + " service.",
                OF_JSON
            })
    public static final class Sql extends BrowseCommand {
        @Parameters(
                index = "1",
                paramLabel = "STATEMENT",
                description = "The statement, in quotes, or - for standard input.")
        private String statement = "";

        public Sql(CliContext environment) {
            super(environment);
        }

        @Override
        Browse request() throws IOException {
            return Browse.sql(textOf(statement), limit);
        }
    }
}

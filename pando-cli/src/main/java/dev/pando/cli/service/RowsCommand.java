package dev.pando.cli.service;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pando.cli.output.Json;
import dev.pando.cli.output.TextTable;
import dev.pando.cli.support.CliContext;
import dev.pando.cli.support.TerminalText;
import dev.pando.service.store.Browse;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Prints one bounded page of a service's data. */
@Command(
        name = "rows",
        description = {
            "Prints the rows of a service's table, in the order of their keys. Without TABLE, lists the tables."
                    + " Needs the role admin on the service.",
            "With --json: one object with columns, rows (each an array), more (whether further rows exist) and next"
                    + " (the value for --after, or null). A later page also has previous (the value for --before)."
        })
public final class RowsCommand extends ServiceCommand {
    @Parameters(index = "0", paramLabel = "SERVICE", description = "The service's name.")
    private String serviceName = "";

    @Parameters(index = "1", arity = "0..1", paramLabel = "TABLE", description = "The table's name.")
    private @Nullable String table;

    @Parameters(
            index = "2..*",
            paramLabel = "KEY",
            description = "Print only the rows whose keys start with these parts. A last text may be incomplete.")
    private List<String> prefix = List.of();

    @Option(names = "--limit", paramLabel = "N", description = "The most rows to print, up to 1000. Default: 100.")
    private int limit = Browse.DEFAULT_LIMIT;

    @Option(names = "--after", paramLabel = "POSITION", description = "Continue where an earlier page has ended.")
    private String after = "";

    @Option(names = "--before", paramLabel = "POSITION", description = "Print the page before a later one.")
    private String before = "";

    public RowsCommand(CliContext environment) {
        super(environment);
    }

    @Override
    protected void run() {
        Browse request = table == null ? Browse.tables() : Browse.rows(table, prefix, after, before, limit);
        JsonNode page = open(serviceName).browse(request, consistency);
        if (json) {
            print(page);
            return;
        }
        TextTable text = new TextTable(cellsOf(page.path("columns")));
        page.path("rows").forEach(row -> text.row(cellsOf(row)));
        environment.out().print(text);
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
}

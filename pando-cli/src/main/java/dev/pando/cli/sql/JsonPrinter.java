package dev.pando.cli.sql;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import dev.pando.cli.output.Json;
import java.io.PrintStream;
import java.util.List;

/** Prints a result as one line of JSON, with the fields of {@code pando rows}. */
final class JsonPrinter implements ResultPrinter {
    private final PrintStream out;

    /** Precedes the next row. */
    private String separator = "";

    JsonPrinter(PrintStream out) {
        this.out = out;
    }

    @Override
    public void begin(List<String> columns) {
        out.print("{\"columns\":" + arrayOf(columns.stream().map(Cells::of).toList()) + ",\"rows\":[");
    }

    @Override
    public void row(List<JsonNode> cells) {
        out.print(separator + arrayOf(cells));
        separator = ",";
    }

    @Override
    public void end(boolean hasMore) {
        out.println("],\"more\":" + hasMore + ",\"next\":null}");
    }

    /** Leaves the object open, so that no parser takes it for a whole result. */
    @Override
    public void abort() {
        out.println();
    }

    @Override
    public void changed(long rows) {
        out.println(Json.line(Json.object().put("changed", rows)));
    }

    private static String arrayOf(List<JsonNode> cells) {
        return Json.line(JsonNodeFactory.instance.arrayNode().addAll(cells));
    }
}

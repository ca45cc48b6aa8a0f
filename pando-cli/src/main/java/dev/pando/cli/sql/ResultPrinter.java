package dev.pando.cli.sql;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;

/** Prints the result of one statement while its rows arrive, in bounded memory. One thread uses it. */
interface ResultPrinter {
    void begin(List<String> columns);

    /** @param cells in the form of {@link Cells} */
    void row(List<JsonNode> cells);

    /** @param hasMore whether a limit has left out further rows */
    default void end(boolean hasMore) {}

    /** Called instead of {@link #end} if the statement fails after {@link #begin}. */
    default void abort() {}

    /** Called instead of all other methods for a statement that changes rows and returns none. */
    default void changed(long rows) {}
}

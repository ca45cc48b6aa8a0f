package dev.pando.compatibility.programs;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Derives the state of the {@link TicketService}s from the outcomes that their callers have received. */
public final class TicketOutcomes {
    /** Starts the outcome of a successful command. The line of the item that it has changed follows. */
    static final String RETURNED = "returned ";

    /** The value of an item that a command has removed. */
    static final String ABSENT = "absent";

    private TicketOutcomes() {}

    /** Returns the sorted lines of the state after these outcomes, and after the expiry of each due deadline. */
    public static List<String> stateAfter(List<String> outcomes) {
        Map<String, String> linesByName = new TreeMap<>();
        for (String outcome : outcomes) {
            if (outcome.startsWith(RETURNED)) {
                String line = outcome.substring(RETURNED.length());
                linesByName.put(line.substring(0, line.indexOf(':')), line);
            }
        }
        return linesByName.values().stream()
                .filter(line -> !line.endsWith(": " + ABSENT))
                .sorted()
                .toList();
    }
}

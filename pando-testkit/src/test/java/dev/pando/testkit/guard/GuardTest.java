package dev.pando.testkit.guard;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.testkit.guard.CountedCluster.Route;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Guards the cost of entries with counts that do not depend on the host or its load. One run detects extra work that a
 * benchmark could distinguish from noise only after many.
 *
 * <p>The counts do not cover {@code ThreadEventLoop}, TCP, segment preallocation or elapsed time.
 */
@Tag("extended")
final class GuardTest {
    /**
     * The expected cost of 1,000 entries of 256 bytes, summed over three members. A KB is 1,000 bytes, and "heap"
     * counts allocations. After an intended change in cost, copy the table that the test prints here.
     */
    private static final String STATED = """
            in flight     syncs    writes   disk KB   packets   wire KB     tasks  wake-ups   heap KB
                    1    3000.0    6000.1   13659.2    4079.9    1010.6   17674.3    6592.6   21268.4
                   16     187.9     375.7    1694.6     259.1     670.8    1174.6     476.8    3918.5
                  256      12.4      24.6     948.5      18.0     617.6      80.9      33.7    2534.2
                 4096      13.5      24.3     952.7      21.1     617.9      86.9      31.0    2537.3
            """;

    private static final int ENTRIES = 16_000;

    /** The highest allowed ratio to the table. One extra operation per batch exceeds it. */
    private static final double MAX_RATIO = 1.02;

    /** The lowest allowed ratio. Below it, the table must be updated so that it guards the improvement. */
    private static final double MIN_RATIO = 0.9;

    @Test
    void costOfEntriesMatchesTheTable() {
        assertCosts(Route.LEADER, STATED);
    }

    /** Measures each row of a table like {@link #STATED}. */
    static void assertCosts(Route route, String table) {
        List<String> stated = table.lines().toList();
        List<String> measured = new ArrayList<>(stated.subList(0, 1));
        List<String> differences = new ArrayList<>();
        for (String row : stated.subList(1, stated.size())) {
            String now = measure(route, Integer.parseInt(cells(row)[0]));
            measured.add(now);
            differences.addAll(differences(row, now));
        }
        assertThat(differences)
                .as("the cost of 1,000 entries, which is now%n%n%s%n", String.join("\n", measured))
                .isEmpty();
    }

    private static List<String> differences(String stated, String measured) {
        String[] columns = STATED.lines().findFirst().orElseThrow().split(" {2,}", -1);
        String[] bounds = cells(stated);
        String[] costs = cells(measured);
        List<String> differences = new ArrayList<>();
        for (int i = 1; i < bounds.length; i++) {
            double ratio = Double.parseDouble(costs[i]) / Double.parseDouble(bounds[i]);
            if (ratio > MAX_RATIO || ratio < MIN_RATIO) {
                differences.add(bounds[0] + " in flight, " + columns[i] + ": " + costs[i] + ", not " + bounds[i]);
            }
        }
        return differences;
    }

    private static String[] cells(String row) {
        return row.strip().split(" +", -1);
    }

    /** Measures one row of the table. */
    private static String measure(Route route, int inFlight) {
        CountedCluster cluster = new CountedCluster(route);
        cluster.runCommands(1, 1); // opens the session
        int entries = route == Route.LEADER ? ENTRIES : Math.min(ENTRIES, 2_000 * inFlight);
        double[] before = cluster.tally().soFar();
        cluster.runCommands(entries, inFlight);
        double[] after = cluster.tally().soFar();
        StringBuilder row = new StringBuilder(String.format(Locale.ROOT, "%9d", inFlight));
        for (int i = 0; i < after.length; i++) {
            row.append(String.format(Locale.ROOT, "%10.1f", (after[i] - before[i]) * 1_000 / entries));
        }
        return row.toString();
    }
}

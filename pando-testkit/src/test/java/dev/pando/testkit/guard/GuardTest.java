package dev.pando.testkit.guard;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.testkit.guard.CountedCluster.Route;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.junit.jupiter.api.Test;

/**
 * What entries cost, in things that can be counted: these are the same on every machine, however busy it is. So a change that
 * has members do more than before is found at once, which a benchmark tells from chance only after many runs.
 */
final class GuardTest {
    /**
     * For 1,000 entries of 256 bytes, on all three members together; KB are 1,000 bytes, on the heap those allocated. Where a
     * change is worth more, or has made something cheaper, what the test shows takes the place of this table, and of that in
     * docs/performance.md.
     */
    private static final String STATED = """
            in flight     syncs    writes   disk KB   packets   wire KB     tasks  wake-ups   heap KB
                    1    3000.0    3000.0   13439.5    4082.0     980.6   17676.8    6592.8   16282.8
                   16     375.0     375.0    2460.2     503.3     661.8    2574.1    1008.0    3829.7
                  256      25.7      25.7    1004.0      51.0     620.6     184.4      64.8    2165.6
                 4096      15.4      15.4     959.7      30.6     618.8     110.4      38.7    2092.4
            """;

    private static final int ENTRIES = 16_000;

    /** Of what is stated there may be this much: anything that is done once more for each batch takes more than that. */
    private static final double MOST = 1.02;

    /** Where there is less than this the table has to be renewed, since it would not hold what was won. */
    private static final double LEAST = 0.9;

    @Test
    void entriesCostWhatIsStated() {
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
                .as("what 1,000 entries cost, which is now%n%n%s%n", String.join("\n", measured))
                .isEmpty();
    }

    private static List<String> differences(String stated, String measured) {
        String[] columns = STATED.lines().findFirst().orElseThrow().split(" {2,}", -1);
        String[] bounds = cells(stated);
        String[] costs = cells(measured);
        List<String> differences = new ArrayList<>();
        for (int i = 1; i < bounds.length; i++) {
            double ratio = Double.parseDouble(costs[i]) / Double.parseDouble(bounds[i]);
            if (ratio > MOST || ratio < LEAST) {
                differences.add(bounds[0] + " in flight, " + columns[i] + ": " + costs[i] + ", not " + bounds[i]);
            }
        }
        return differences;
    }

    private static String[] cells(String row) {
        return row.strip().split(" +", -1);
    }

    /** A row of the table. */
    private static String measure(Route route, int inFlight) {
        CountedCluster cluster = new CountedCluster(route);
        cluster.carry(1, 1); // opens the session
        int entries = route == Route.LEADER ? ENTRIES : Math.min(ENTRIES, 2_000 * inFlight);
        double[] before = cluster.tally().soFar();
        cluster.carry(entries, inFlight);
        double[] after = cluster.tally().soFar();
        StringBuilder row = new StringBuilder(String.format(Locale.ROOT, "%9d", inFlight));
        for (int i = 0; i < after.length; i++) {
            row.append(String.format(Locale.ROOT, "%10.1f", (after[i] - before[i]) * 1_000 / entries));
        }
        return row.toString();
    }
}

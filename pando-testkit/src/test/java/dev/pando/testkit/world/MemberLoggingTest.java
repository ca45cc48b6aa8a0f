package dev.pando.testkit.world;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.runtime.bootstrap.MemberBootstrap;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Members identify themselves in each log line, and log only what an operator needs. */
@Tag("extended")
final class MemberLoggingTest {
    private static final int MINUTE_MS = 60_000;

    private final MemberLogCapture lines = new MemberLogCapture();
    private final SimulatedCluster cluster = SimulatedCluster.of(3, 1);

    MemberLoggingTest() throws ReflectiveOperationException {}

    @AfterEach
    void reset() throws ReflectiveOperationException {
        lines.close();
    }

    @Test
    void eachLineNamesTheMemberGroupAndTerm() {
        cluster.leader().crash();
        cluster.runFor(MINUTE_MS);
        assertThat(lines.take())
                .hasSizeGreaterThan(10)
                .allMatch(line -> line.matches(".*\\. member=[0-9a-f]{8} group=0 term=[0-9]+"));
    }

    @Test
    void healthyClusterLogsNothing() {
        lines.take();
        for (int i = 0; i < 600; i++) {
            cluster.await(SimulatedCluster.append(cluster.machines().get(i % 3), "payload " + i));
            cluster.runFor(1_000);
        }
        assertThat(lines.take()).isEmpty();
    }

    /**
     * The leader logs the unresponsive member once. Both remaining members log the missing connection after 0, 1, 3, 7,
     * 15, 31 and 63 minutes.
     */
    @Test
    @Tag("slow")
    void unreachableMemberIsLoggedAtDoublingIntervals() {
        SimulatedMachine gone = cluster.othersThan(cluster.leader()).get(0);
        lines.take();
        gone.crash();
        cluster.runFor(120 * MINUTE_MS);
        List<String> logged = lines.take();
        assertThat(logged)
                .filteredOn(line -> line.contains("is not responding"))
                .hasSize(1);
        assertThat(logged)
                .filteredOn(line -> line.contains("No connection to member"))
                .hasSize(2 * 7);
        assertThat(logged).hasSize(1 + 2 * 7);
    }

    @Test
    void storageMessageAtStartNamesTheMember() throws IOException {
        SimulatedMachine machine = cluster.leader();
        String id = SimulatedCluster.member(machine).self().id().brief();
        machine.crash();
        Path vote = machine.disk().files().keySet().stream()
                .filter(path -> path.endsWith("vote"))
                .findFirst()
                .orElseThrow();
        machine.disk().flip(vote, 20, 1);
        lines.take();

        cluster.up(machine, MemberBootstrap.Intent.RESUME);

        assertThat(lines.take().get(0))
                .contains("1 of 4 copies of the term and vote")
                .endsWith(". member=" + id + " group=0 term=?");
    }
}

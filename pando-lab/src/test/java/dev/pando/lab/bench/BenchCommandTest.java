package dev.pando.lab.bench;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pando.ClosedException;
import dev.pando.cli.Cli;
import dev.pando.cli.FakeCluster;
import dev.pando.cli.output.Json;
import dev.pando.cli.support.PandoFacade;
import dev.pando.testsupport.RealClock;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs short benchmarks on real members. Checks the reported metrics and the clean-up, but not the speed. */
@Tag("slow")
@Tag("real-clock")
@Timeout(480) // a run starts many JVMs, one after another
final class BenchCommandTest {
    private static final String ELECTION_TIMEOUT = "--election-timeout=" + RealClock.ELECTION_TIMEOUT.toMillis() + "ms";

    /** A closed loop starts no operation during a stall, so a measurement must outlast the stall. */
    private static final String OUTLASTING_A_STALL = " --seconds 4";

    private final Cli cli = new Cli(PandoFacade.PANDO);

    @TempDir
    @SuppressWarnings("NullAway.Init")
    private Path folder;

    private JsonNode run(String arguments) throws Exception {
        List<String> all = new ArrayList<>(List.of(arguments.split(" ")));
        all.addAll(List.of(ELECTION_TIMEOUT, "--json", "--dir", folder.toString()));
        assertThat(cli.run(all.toArray(String[]::new))).as(cli.err()).isZero();
        assertThatNothingIsLeft();
        return Json.parse(cli.out());
    }

    private void assertThatNothingIsLeft() throws IOException {
        try (Stream<Path> left = Files.list(folder)) {
            assertThat(left).isEmpty();
        }
        assertThat(ProcessHandle.current()
                        .descendants()
                        .map(process -> process.info().commandLine().orElse(""))
                        .filter(command -> command.contains(folder.toString())))
                .isEmpty();
    }

    private static void assertValidMetrics(JsonNode interval) {
        assertThat(interval.path("failed").asInt(-1)).isZero();
        assertThat(interval.path("operations").asInt()).isPositive();
        assertThat(interval.path("seconds").asDouble()).isPositive();
        assertThat(interval.path("perSecond").asDouble()).isPositive();
        assertThat(interval.path("cpuUsPerOperation").asDouble()).isPositive();
        assertThat(interval.path("allocatedBytesPerOperation").asDouble()).isPositive();
        double before = 0;
        for (String percentile : List.of("p50Us", "p90Us", "p99Us", "p999Us", "maxUs")) {
            assertThat(interval.path(percentile).asDouble()).isGreaterThanOrEqualTo(before);
            before = interval.path(percentile).asDouble();
        }
    }

    @Test
    void closedLoopAppendRunReportsItsSettingsAndMetrics() throws Exception {
        JsonNode run = run("bench --in-flight 16 --warm-up 1" + OUTLASTING_A_STALL);
        assertValidMetrics(run);
        assertThat(run.path("syncsPerOperation").asDouble()).isPositive();
        assertThat(run.path("processes").asBoolean(true)).isFalse();
        assertThat(run.path("tls").asBoolean(true)).isFalse();
        assertThat(run.has("clients")).isFalse();
        assertThat(run.path("operation").asText()).isEqualTo("append");
        assertThat(run.path("at").asText()).isEqualTo("leader");
        assertThat(run.path("members").asInt()).isEqualTo(3);
        assertThat(run.path("inFlight").asInt()).isEqualTo(16);
        assertThat(run.has("rate")).isFalse();
        assertThat(run.path("mostOnDiskBytes").asLong()).isGreaterThan(32 << 20); // at least one log segment
    }

    @Test
    void mapIsReadAtAFollowerInASeparateProcessAtAFixedRate() throws Exception {
        JsonNode run = run("bench --processes --members 2 --operation read --reads lease --at follower --rate 50"
                + " --keys 10 --seconds 1 --warm-up 0");
        assertValidMetrics(run);
        assertThat(run.path("reads").asText()).isEqualTo("lease");
        assertThat(run.path("at").asText()).isEqualTo("follower");
        assertThat(run.path("rate").asInt()).isEqualTo(50);
        assertThat(run.has("inFlight")).isFalse();
    }

    @Test
    void clientsLoadMembersInSeparateProcesses() throws Exception {
        JsonNode run = run("bench --processes --tls --clients 2 --in-flight 1 --warm-up 0" + OUTLASTING_A_STALL);
        assertValidMetrics(run);
        assertThat(run.path("tls").asBoolean()).isTrue();
        assertThat(run.path("processes").asBoolean()).isTrue();
        assertThat(run.path("clients").asInt()).isEqualTo(2);
        assertThat(run.path("members").asInt()).isEqualTo(3);
        assertThat(run.path("syncsPerOperation").asDouble()).isGreaterThan(1); // at least a majority syncs
        assertThat(run.path("mostOnDiskBytes").asLong()).isGreaterThan(32 << 20);
    }

    @Test
    void failedRunLeavesNoFilesOrProcesses() throws Exception {
        FakeCluster unreachable = new FakeCluster();
        unreachable.connectFailure = new ClosedException("This machine has no network.");
        Cli failing = new Cli(unreachable);
        assertThat(failing.run("bench", "--processes", "--members", "1", "--dir", folder.toString()))
                .isEqualTo(1);
        assertThat(failing.err()).isEqualTo("pando bench: This machine has no network.\n");
        assertThatNothingIsLeft();
    }

    @Test
    void severalLoadsGiveATableWithARowEach() throws Exception {
        String line = "bench --members 2 --at follower --operation put --in-flight 1,4 --seconds 1 --warm-up 0 ";

        assertThat(cli.run((line + ELECTION_TIMEOUT).split(" "))).as(cli.err()).isZero();
        assertThat(cli.out().lines().toList())
                .satisfiesExactly(
                        header -> assertThat(header).startsWith("load  ").contains("per second"),
                        one -> assertThat(one).startsWith("1 in flight  "),
                        four -> assertThat(four).startsWith("4 in flight  "));
    }

    @Test
    void snapshotBenchmarkMeasuresLatencyImpactAndRestoreTime() throws Exception {
        JsonNode run = run("bench snapshots --members 2 --entries 2000 --rounds 1 --rate 200");
        assertValidMetrics(run.path("without"));
        assertValidMetrics(run.path("during"));
        assertThat(run.path("snapshotBytes").asLong()).isPositive();
        assertThat(run.path("restoreSeconds").asDouble()).isPositive();
        assertThat(run.path("p99Ratio").asDouble()).isPositive();
    }

    /** The second half of the transfer takes four seconds, so that a stall cannot delay the kill beyond its end. */
    @Test
    void joinerKilledHalfwayResumesItsSnapshotTransfer() throws Exception {
        JsonNode run =
                run("bench join --members 1 --snapshot 16 --snapshot-rate 2MiB --heap 64MiB --rate 100 --seconds 1");
        assertValidMetrics(run.path("before"));
        assertValidMetrics(run.path("during"));
        assertThat(run.path("snapshotBytes").asLong()).isGreaterThan(16 << 20);
        assertThat(run.path("receivedAtKill").asLong()).isGreaterThan(8 << 20);
        assertThat(run.path("leastAfterwards").asLong()).isPositive();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "bench --members 0              | --members must be 1 to 9, not 0",
                "bench --in-flight 0            | --in-flight must be 1 to 65536, not 0",
                "bench --in-flight 1 --rate 1   | --in-flight and --rate are mutually exclusive; specify only one",
                "bench --rate 0                 | --rate must be 1 to 10000000, not 0",
                "bench --payload 600000         | --payload must be 0 to half of --max-entry, not 600000",
                "bench --clients 2              | --clients requires --processes",
                "bench --processes --clients 0  | --clients must be 1 to 1000, not 0",
                "bench --processes --clients 1  | --in-flight 4096 needs more --clients: the limit per client is 1024",
                "bench --processes --election-timeout 1ms | The election timeout",
                "bench --keys 0                 | --keys must be 1 to 10000000, not 0",
                "bench --seconds 0              | --seconds must be 1 to 86400, not 0",
                "bench --warm-up -1             | --warm-up must be 0 to 86400, not -1",
                "bench --operation delete       | --operation",
                "bench --reads eventual         | 'eventual' is not one of linearizable, lease or local",
                "bench --dir no/such/folder     | --dir no/such/folder is not a directory",
                "bench snapshots --entries 0    | --entries must be 1 to 100000000, not 0",
                "bench snapshots --rounds 0     | --rounds must be 1 to 1000, not 0",
                "bench snapshots --rate 0       | --rate must be 1 or more, not 0",
                "bench join --snapshot 0        | --snapshot must be 1 to 1048576, not 0",
                "bench join --heap 1MiB         | --heap must be 32MiB or more, not 1048576",
                "bench join --snapshot-rate 1   | --snapshot-rate must be 256KiB or more, not 1"
            })
    void invalidOptionsAreUsageErrors(String arguments, String message) {
        assertThat(cli.run(arguments.split(" "))).isEqualTo(2);
        assertThat(cli.err()).contains(message);
    }
}

package dev.pando.lab.chaos;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pando.cli.Cli;
import dev.pando.cli.output.Json;
import dev.pando.cli.support.PandoFacade;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Injects faults into real processes for a few seconds. A fault lasts up to ten election timeouts, so the runs keep the
 * default timeout. A run must survive any number of elections anyway.
 */
@Tag("real-clock")
@Timeout(480) // a run starts many JVMs, one after another
@Tag("extended")
final class ChaosCommandTest {
    private final Cli cli = new Cli(PandoFacade.PANDO);

    @TempDir
    @SuppressWarnings("NullAway.Init")
    private Path folder;

    @Test
    @Tag("slow")
    void mapStaysLinearizableDuringKillsAndCaRotation() throws Exception {
        Path history = folder.resolve("history");
        int exitCode = cli.run(
                "chaos",
                "--minutes",
                "0.05",
                "--seed",
                "7", // a CA rotation comes first
                "--network",
                "relay",
                "--faults",
                "kill,pause,authority",
                "--tls",
                "--json",
                "--history",
                history.toString());

        assertThat(exitCode).as(cli.err()).isZero();
        JsonNode result = Json.parse(cli.out());
        assertThat(result.path("network").asText()).isEqualTo("loopback, with a relay before each member, with TLS");
        assertThat(result.path("faults").path("authority").asInt()).isPositive();
        assertPassed(result);
        assertThat(Files.readAllLines(history))
                .hasSize(result.path("operations").asInt());
    }

    /** Each member gets its own network namespace and disk. */
    @Test
    @Tag("slow")
    void mapSurvivesChurnPartitionsAndFullDisks() throws Exception {
        assumeTrue(NamespaceSandbox.isPossible(), "Full disks need namespaces, which require root, unshare and ip.");

        int exitCode = cli.run(
                "chaos",
                "--minutes",
                "0.05",
                "--seed",
                "11", // a full disk comes first
                "--network",
                "namespaces",
                "--faults",
                "partition,membership,replace,full-disk,clock-jump",
                "--json");

        assertThat(exitCode).as(cli.err()).isZero();
        JsonNode result = Json.parse(cli.out());
        assertPassed(result);
        assertThat(result.path("network").asText()).startsWith("network namespaces");
        assertThat(result.path("faults").path("full-disk").asInt()).isPositive();
    }

    @Test
    @Tag("slow")
    void appendsAreReadInOrderExactlyOnceDespiteKillsAndPartitionsByRelays() throws Exception {
        Path history = folder.resolve("history");
        int exitCode = cli.run(
                "chaos",
                "--workload=log",
                "--minutes=0.05",
                "--network=relay",
                "--faults=kill,partition,slow",
                "--seed=2821", // the leader is killed first, and a partition overlaps with that
                "--json",
                "--history=" + history);

        assertThat(exitCode).as(cli.err()).isZero();
        JsonNode result = Json.parse(cli.out());
        assertPassed(result);
        assertThat(result.path("network").asText()).isEqualTo("loopback, with a relay before each member");
        assertThat(result.path("faults").path("kill").asInt()).isPositive();
        assertThat(result.path("faults").path("partition").asInt()).isPositive();
        assertThat(Files.readAllLines(history))
                .map(line -> Json.parse(line).path("op").asText())
                .hasSize(result.path("operations").asInt())
                .containsOnly("append");
    }

    @Test
    @Tag("slow")
    void aShardedMapSurvivesTheLossOfAHostsDisk() {
        int exitCode = cli.run(
                "chaos",
                "--shards=4",
                "--operations-per-second=20",
                "--minutes=0.05",
                "--network=relay",
                "--faults=replace,membership,kill",
                "--seed=3", // a lost disk comes first
                "--json");

        assertThat(exitCode).as(cli.err()).isZero();
        JsonNode result = Json.parse(cli.out());
        assertPassed(result);
        assertThat(result.path("shards").asInt()).isEqualTo(4);
        assertThat(result.path("faults").path("replace").asInt()).isPositive();
    }

    @Test
    @Tag("slow")
    void movesEndAlthoughTheControllerIsKilled() {
        int exitCode = cli.run(
                "chaos",
                "--shards=24",
                "--operations-per-second=72",
                "--minutes=0.05",
                "--network=relay",
                "--faults=controller-kill",
                "--seed=1",
                "--json");

        assertThat(exitCode).as(cli.err()).isZero();
        JsonNode result = Json.parse(cli.out());
        assertPassed(result);
        assertThat(result.path("faults").path("controller-kill").asInt())
                .as(cli.err())
                .isPositive();
    }

    private static void assertPassed(JsonNode result) {
        assertThat(result.path("violations").asInt(-1)).isZero();
        assertThat(result.path("members").asInt()).isEqualTo(3);
        assertThat(result.path("operations").asInt())
                .isEqualTo(result.path("ok").asInt()
                        + result.path("failed").asInt()
                        + result.path("unknown").asInt())
                .isPositive();
        assertThat(result.path("availability").isNumber()).isTrue();
        assertThat(result.path("seconds").asDouble()).isPositive();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "--minutes 0         | --minutes must be 0.05 to 1440, not 0",
                "--minutes 2000      | --minutes must be 0.05 to 1440, not 2000",
                "--minutes x         | 'x' is not a number such as 30 or 2.5",
                "--members 2         | --members must be 3 to 5, not 2",
                "--members 6         | --members must be 3 to 5, not 6",
                "--witnesses 2       | --witnesses must be 0 to 1 with 3 members, not 2",
                "--witnesses 1 --shards 2 | hosts cannot be witnesses; remove --witnesses or --shards",
                "--clients 0         | --clients must be 1 to 100, not 0",
                "--workload queue    | --workload must be map or log, not 'queue'",
                "--workload log --minutes 60 | --workload log supports at most 1000000 appends, not 1080000",
                "--workload log --reads local | --reads applies only to --workload map",
                "--shards 0          | --shards must be 1 to 256, not 0",
                "--shards 257        | --shards must be 1 to 256, not 257",
                "--shards 4 --workload log | --shards applies only to --workload map",
                "--shards 4 --keys 3 | --keys must be at least --shards, 4, not 3",
                "--shards 200        | --operations-per-second must be at least 600 for 200 shards, not 300",
                "--faults kill,interrupted-move | --faults interrupted-move requires --shards",
                "--faults controller-kill | --faults controller-kill requires --shards",
                "--keys 0            | --keys must be 1 to 10000, not 0",
                "--operations-per-second 5 | --operations-per-second must be 20 to 10000, not 5",
                "--faults kill,boom  | unknown fault 'boom'; expected one of: kill, pause, restart, membership, replace, partition, slow, full-disk, clock-jump, authority",
                "--reads eventual    | 'eventual' is not one of linearizable, lease or local",
                "--election-timeout 1ms | The election timeout must be 50 ms to 1 min, but was 1 ms",
                "--network pigeons   | --network must be namespaces, relay or auto, not 'pigeons'"
            })
    void invalidOptionsAreUsageErrors(String options, String message) {
        List<String> arguments = new ArrayList<>(List.of("chaos"));
        arguments.addAll(List.of(options.split(" ")));

        assertThat(cli.run(arguments.toArray(String[]::new))).isEqualTo(2);
        assertThat(cli.err()).contains(message);
    }

    @Test
    void historyFileInAMissingDirectoryIsRejected() {
        String nowhere = folder.resolve("no/such/folder").toString();

        assertThat(cli.run("chaos", "--network", "relay", "--history", nowhere)).isEqualTo(1);
        assertThat(cli.err()).contains("--history " + nowhere + ": the directory does not exist");
    }
}

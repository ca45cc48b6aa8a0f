package dev.pando.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pando.CompactionPolicy;
import dev.pando.InvalidDataException;
import dev.pando.Member;
import dev.pando.NoLeaderException;
import dev.pando.RaftOptions;
import dev.pando.RemovedException;
import dev.pando.StartException;
import dev.pando.StorageFailedException;
import dev.pando.cli.output.Json;
import dev.pando.storage.store.CorruptLogException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("extended")
final class MemberCommandTest {
    private final FakeCluster cluster = new FakeCluster();
    private final Cli cli = new Cli(cluster);

    @Test
    void memberReportsItsStartAndClosesAtTheEndOfStandardInput() {
        assertThat(cli.run("start", "--listen", ":10240", "--data", "/d/1", "--exit-with-stdin"))
                .isZero();

        assertThat(cluster.calls).containsExactly("start :10240");
        assertThat(cli.out())
                .isEqualTo(
                        "member 1a2b3c4d listens on 127.0.0.1:10240, cluster 00000000000000c100000000000000c2, data"
                                + " in /d/1\nmember 1a2b3c4d closed; restart it with `pando resume` and the same data directory and flags\n");
    }

    @Test
    void runNeedsOnlyThePeers() {
        assertThat(cli.run("run", "--peers", "b, A,c:7", "--exit-with-stdin")).isZero();

        assertThat(cluster.calls).containsExactly("run [a:10240, b:10240, c:7] on null from null plus 0");
        assertThat(cli.out())
                .contains("data in " + Path.of("pando-data", "10240").toAbsolutePath() + "\n")
                .endsWith("closed; restart it with the same command\n");
    }

    @Test
    void runPassesOnAnAddressAndABackup() {
        String line = "run --peers a --listen :7 --data /d --restore /b --advance-index 5 --exit-with-stdin";

        assertThat(cli.run(line.split(" ", -1))).isZero();

        assertThat(cluster.calls).containsExactly("run [a:10240] on :7 from /b plus 5");
        assertThat(cli.out()).contains("data in /d\n");
    }

    @Test
    void runRejectsAnInvalidListAsAUsageError() {
        assertThat(cli.run("run", "--peers", "a,a")).isEqualTo(2);
        assertThat(cli.err()).contains("a:10240 is listed twice");
        assertThat(cli.run("run")).isEqualTo(2);
        assertThat(cli.err()).contains("--peers");
        assertThat(cluster.calls).isEmpty();
    }

    @Test
    void jsonReportsUpAndClosedEvents() {
        assertThat(cli.run("resume", "--listen", ":1", "--data", "/d/1", "--json", "--exit-with-stdin"))
                .isZero();

        assertThat(cluster.calls).containsExactly("resume :1");
        String rest = "\"member\":\"1a2b3c4d000000000000000000000001\",\"address\":\"127.0.0.1:10240\","
                + "\"cluster\":\"00000000000000c100000000000000c2\",\"data\":\"/d/1\"}\n";
        assertThat(cli.out()).isEqualTo("{\"event\":\"up\"," + rest + "{\"event\":\"closed\"," + rest);
    }

    @Test
    void eachLineOfStandardInputTriggersAResourceUsageEvent() {
        cluster.opener = this::openedWith;
        cli.in("\nand now?\n".getBytes(UTF_8));
        assertThat(cli.run("start", "--listen", ":1", "--data", "/d/1", "--json", "--exit-with-stdin"))
                .isZero();

        assertThat(cli.out().lines().map(Json::parse))
                .extracting(line -> line.path("event").asText())
                .containsExactly("up", "usage", "usage", "closed");
        JsonNode usage = Json.parse(cli.out().lines().toList().get(2));
        assertThat(usage.path("cpuNs").asDouble()).isPositive();
        assertThat(usage.path("allocatedBytes").asDouble()).isPositive();
        assertThat(usage.path("syncs").asDouble()).isEqualTo(7);
    }

    @Test
    void joinPassesAllViaAddressesToTheLibrary() {
        assertThat(cli.run("join", "--listen", ":1", "--data", "/d", "--via", "a:1,b:2", "--exit-with-stdin"))
                .isZero();

        assertThat(cluster.calls).containsExactly("join :1 via [a:1, b:2]");
    }

    private final List<RaftOptions> given = new ArrayList<>();

    private Member openedWith(RaftOptions options) {
        given.add(options);
        return FakeMember.running();
    }

    @Test
    void replicaFlagJoinsAsAReadReplica() {
        cluster.opener = this::openedWith;
        assertThat(cli.run("join", "--listen", ":1", "--data", "/d", "--via", "a:1", "--replica", "--exit-with-stdin"))
                .isZero();

        assertThat(given).hasSize(1).allMatch(RaftOptions::isReadReplica);
        assertThat(given.get(0).replaces()).isNull();
    }

    @Test
    void mapStorageAndLimitFlagsReachTheLibrary() {
        cluster.opener = this::openedWith;
        String[] args = {
            "start",
            "--listen",
            ":1",
            "--data",
            "/d",
            "--map",
            "settings",
            "--compact-after",
            "1MiB",
            "--segment",
            "64KiB",
            "--snapshot-rate",
            "4MiB",
            "--accept-mixed-log",
            "--max-protocol-level",
            "6",
            "--max-connections",
            "50",
            "--scrub-rate",
            "2MiB",
            "--exit-with-stdin"
        };
        assertThat(cli.run(args)).isZero();

        RaftOptions options = given.get(0);
        assertThat(options.machines()).hasSize(1);
        assertThat(options.machines().get(0).type().name()).isEqualTo("settings");
        assertThat(options.segmentBytes()).isEqualTo(64 << 10);
        assertThat(options.snapshotBytesPerSecond()).isEqualTo(4 << 20);
        assertThat(options.acceptsMixedLog()).isTrue();
        assertThat(options.rehearsesFailover()).isTrue();
        assertThat(options.maxProtocolLevel()).isEqualTo(6);
        assertThat(options.maxConnections()).isEqualTo(50);
        assertThat(options.scrubBytesPerSecond()).isEqualTo(2 << 20);
        CompactionPolicy policy = options.compaction();
        assertThat(policy.isDue(new CompactionPolicy.Situation((1 << 20) - 1, 1, 0, Duration.ZERO)))
                .isFalse();
        assertThat(policy.isDue(new CompactionPolicy.Situation(1 << 20, 1, 0, Duration.ZERO)))
                .isTrue();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "--priority 101       | 101",
                "--max-connections 0 | The maximum number of connections must be at least 1",
                "--max-protocol-level 5 | The maximum protocol level must be at least 6",
                "--compact-after 1MiB | --compact-after requires --map",
                "--map m --compact-after 0 | The compaction threshold must be at least 1 byte, but was 0",
                "--segment 1KiB       | The segment size must be 8 KiB to 1 GiB, but was 1024 bytes",
                "--snapshot-rate 1KiB | The snapshot transfer rate must be at least 256 KiB/s"
            })
    void invalidMemberOptionIsAUsageError(String option, String message) {
        List<String> arguments = new ArrayList<>(List.of("start", "--listen", ":1", "--data", "/d"));
        arguments.addAll(List.of(option.split(" ")));

        assertThat(cli.run(arguments.toArray(String[]::new))).isEqualTo(2);
        assertThat(cli.err()).contains(message);
        assertThat(cluster.calls).isEmpty();
    }

    @Test
    void replaceLooksUpTheLostMemberAndToleratesAFailedLookupOnRestart(@TempDir Path dir) throws IOException {
        cluster.opener = this::openedWith;
        String[] args = {
            "replace", "5e6f", "--listen", ":1", "--data", dir.toString(), "--via", "a:1,b:2", "--exit-with-stdin"
        };
        assertThat(cli.run(args)).isZero();
        assertThat(cluster.calls).containsExactly("connect [a:1, b:2] for PT10S", "join :1 via [a:1, b:2]");
        assertThat(given.get(0).replaces()).isEqualTo(FakeCluster.OTHER);

        Files.writeString(dir.resolve("identity"), "that knows whom it replaces");
        assertThat(cli.run(args)).isZero();
        assertThat(given.get(1).replaces()).isEqualTo(FakeCluster.OTHER);
        args[1] = "abcd"; // a member that was already removed
        assertThat(cli.run(args)).isZero();
        cluster.connectFailure = new NoLeaderException("No response.");
        assertThat(cli.run(args)).isZero();
        assertThat(given.subList(2, 4)).allMatch(options -> options.replaces() == null);
    }

    @Test
    void replacingAnUnknownMemberIsAUsageError(@TempDir Path dir) {
        assertThat(cli.run("replace", "abcd", "--listen", ":1", "--data", dir.toString(), "--via", "a:1"))
                .isEqualTo(2);
        assertThat(cluster.calls).containsExactly("connect [a:1] for PT10S");
        assertThat(cli.err()).startsWith("pando replace: no member matches 'abcd'; nothing was changed.");
    }

    @Test
    void optionsReachTheLibrary() {
        cluster.opener = this::openedWith;

        assertThat(cli.run(
                        "start",
                        "--listen=:1",
                        "--data=/d",
                        "--advertise=example.org:7",
                        "--insecure",
                        "--election-timeout=250ms",
                        "--max-entry=4MiB",
                        "--exit-with-stdin"))
                .isZero();

        assertThat(given).hasSize(1);
        RaftOptions options = given.get(0);
        assertThat(options.dataDir()).isEqualTo(Path.of("/d"));
        assertThat(options.advertise()).isEqualTo("example.org:7");
        assertThat(options.isInsecure()).isTrue();
        assertThat(options.electionTimeoutMs()).isEqualTo(250);
        assertThat(options.maxEntryBytes()).isEqualTo(4 << 20);
        assertThat(Duration.ofMillis(options.electionTimeoutMs())).isEqualTo(Duration.ofMillis(250));
    }

    @Test
    void memberThatLeftReportsThatItCannotBeResumed() {
        cluster.opener = options -> {
            Member member = FakeMember.running();
            member.leave();
            return member;
        };

        assertThat(cli.run("start", "--listen", ":1", "--data", "/d")).isZero();

        assertThat(cli.out()).endsWith("member 1a2b3c4d left the cluster; its data directory cannot be resumed\n");
    }

    @Test
    void eachCauseOfAStopHasItsOwnExitCode() {
        assertThat(runStoppedBy(new RemovedException("This member was removed; join as a new one.")))
                .isEqualTo(5);
        assertThat(cli.err()).isEqualTo("pando start: This member was removed; join as a new one.\n");

        assertThat(runStoppedBy(new StorageFailedException("The disk failed; see to it, then resume.")))
                .isEqualTo(6);
        assertThat(cli.err()).isEqualTo("pando start: The disk failed; see to it, then resume.\n");

        CorruptLogException corruption = new CorruptLogException(Path.of("1.log"), 4096, 7, "it is corrupt.");
        assertThat(runStoppedBy(new StorageFailedException("It is damaged.", corruption)))
                .isEqualTo(7);

        assertThat(runStoppedBy(new IllegalStateException("invariant"))).isEqualTo(1);
        assertThat(cli.err())
                .isEqualTo("pando start: unexpected error: java.lang.IllegalStateException: invariant; run the command"
                        + " again with --verbose for a stack trace\n");
    }

    @Test
    void startFailureIsOneLineWithoutAStackTrace() {
        assertThat(runWithStartFailure(new StartException("Port 10240 is in use; give another.")))
                .isEqualTo(1);
        assertThat(cli.err()).isEqualTo("pando start: Port 10240 is in use; give another.\n");

        assertThat(runWithStartFailure(new InvalidDataException("/d has no member in it.")))
                .isEqualTo(1);
        assertThat(runWithStartFailure(new IllegalArgumentException("'x' is no address.")))
                .isEqualTo(2);
    }

    @Test
    void verbosePrintsTheStackTrace() {
        cluster.opener = options -> {
            throw new StartException("Port 10240 is in use; give another.");
        };

        assertThat(cli.run("start", "--listen", ":1", "--data", "/d", "--verbose"))
                .isEqualTo(1);

        assertThat(cli.err()).contains("Port 10240 is in use; give another.\n", "\tat dev.pando.cli.");
    }

    private int runStoppedBy(RuntimeException cause) {
        cluster.opener = options -> {
            Member member = FakeMember.running();
            member.closed().completeExceptionally(cause);
            return member;
        };
        return cli.run("start", "--listen", ":1", "--data", "/d");
    }

    private int runWithStartFailure(RuntimeException cause) {
        cluster.opener = options -> {
            throw cause;
        };
        return cli.run("start", "--listen", ":1", "--data", "/d");
    }
}

package dev.pando.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.Member;
import dev.pando.PandoClient;
import dev.pando.Raft;
import dev.pando.RaftOptions;
import dev.pando.cli.output.Json;
import dev.pando.cli.support.PandoFacade;
import dev.pando.recipes.ReplicatedMap;
import dev.pando.testsupport.RealClock;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** {@code pando compact} and the retention flags, against real members. */
@Tag("real-clock")
@Tag("extended")
final class CompactCommandTest {
    private static final String SEGMENT = "--segment=64KiB";

    @TempDir
    Path dir;

    private final Cli cli = new Cli(PandoFacade.PANDO);

    private void append(String via, String lines) {
        assertThat(cli.in(lines.getBytes(UTF_8)).run("append", "--via", via, "-"))
                .as(cli::err)
                .isZero();
    }

    @Test
    void aBackupOfACompactedRawLogRestores() throws Exception {
        String backup = dir.resolve("backup").toString();
        String first;
        try (MemberInProcess member = MemberInProcess.run("start", dir.resolve("a"), SEGMENT, "--retain-age=7d");
                PandoClient writer = PandoClient.connect(member.address())) {
            String via = member.address();
            // The writer stays open: a late entry that ends its session would share the segment and keep it.
            long upTo = writer.append("old".getBytes(UTF_8)).index();
            first = Long.toString(upTo + 1);
            assertThat(cli.run("compact", "--via", via)).isEqualTo(2);
            assertThat(cli.err()).contains("deletes entries permanently", "--up-to");

            assertThat(cli.run("compact", "--via", via, "--up-to=" + upTo)).isZero();
            assertThat(cli.out()).contains("(" + via + "): the log starts at index " + first + " ");
            append(via, "new\n");
            assertThat(cli.run("tail", "--via", via, "--from=1")).isEqualTo(1);
            assertThat(cli.err()).contains("the first available index is " + first);
            assertThat(cli.run("backup", "--via", via, backup)).isZero();
        }
        try (MemberInProcess restored = MemberInProcess.run("start", dir.resolve("b"), SEGMENT, "--restore", backup)) {
            assertThat(cli.run("tail", "--via", restored.address(), "--from", first))
                    .isZero();
            assertThat(cli.out()).isEqualTo("new\n");
        }
    }

    @Test
    void aMapIsCompactedOnEveryMemberThatIsUp() {
        RaftOptions options =
                ReplicatedMap.register(Raft.options().ephemeral().electionTimeout(RealClock.ELECTION_TIMEOUT), "m");
        try (Member a = options.start("127.0.0.1:0");
                Member b = options.join("127.0.0.1:0", List.of(a.self().address()))) {
            String via = a.self().address();
            ReplicatedMap.of(a, "m").put("key", new byte[] {1});
            ReplicatedMap.of(b, "m").put("key", new byte[] {2});
            assertThat(ReplicatedMap.of(a, "m").get("key")).isPresent();
            assertThat(cli.run("compact", "--via", via, "--up-to=3")).isEqualTo(2);

            assertThat(cli.run("compact", "--via", via, "--json")).as(cli::err).isZero();
            assertThat(cli.out().lines().map(Json::parse))
                    .allMatch(line -> line.path("snapshotIndex").asLong() > 0)
                    .extracting(line -> line.path("address").asText())
                    .containsExactlyInAnyOrder(via, b.self().address());

            assertThat(cli.run("compact", "--via", via, "--member", via)).isZero();
            assertThat(cli.out()).hasLineCount(1).contains(via);
        }
    }

    @Test
    void aMemberThatIsDownIsReportedAndTheOthersAreCompacted() {
        RaftOptions options = Raft.options().segmentBytes(64 << 10);
        try (Member a = options.dataDir(dir.resolve("a")).start("127.0.0.1:0")) {
            String via = a.self().address();
            Member replica = options.dataDir(dir.resolve("b")).readReplica().join("127.0.0.1:0", List.of(via));
            replica.close();
            long upTo = a.log().append(new byte[1]).index();

            assertThat(cli.run("compact", "--via", via, "--up-to=" + upTo)).isEqualTo(4);
            assertThat(cli.out()).contains(a.self() + ": the log starts at", replica.self() + ": failed: ");
            assertThat(cli.err()).contains("compaction failed on 1 of 2 members");
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "--retain-size=1KiB | --priority=0 | at least 64 KiB",
                "--retain-age=0 | --priority=0 | --retain-age must be at least 1s",
                "--retain-size=1GiB | --map=m | --retain-size applies only to a raw log",
            })
    void aWrongLimitIsAUsageError(String limit, String other, String message) {
        assertThat(cli.run("start", "--listen=127.0.0.1:0", "--data=" + dir, "--exit-with-stdin", limit, other))
                .isEqualTo(2);
        assertThat(cli.err()).contains(message);
    }
}

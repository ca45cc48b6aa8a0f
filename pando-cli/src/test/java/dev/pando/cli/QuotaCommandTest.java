package dev.pando.cli;

import static dev.pando.cli.ExpectedExitCodes.QUOTA_EXCEEDED;
import static dev.pando.cli.ExpectedExitCodes.USAGE;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.PandoClient;
import dev.pando.QuotaExceededException;
import dev.pando.cli.support.PandoFacade;
import dev.pando.recipes.ReplicatedMap;
import dev.pando.recipes.ShardedMap;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests {@code pando quota} against real servers. A quota is a map's size limit. Once a map has grown, its server sets
 * a default quota from {@code --map-memory}, which an operator can override.
 */
@Tag("slow")
@Tag("real-clock")
class QuotaCommandTest {
    /** Another thread sets the default quota. Storing this many values takes far longer than that thread can stall. */
    private static final int MAX_VALUES = 300_000;

    private final Cli cli = new Cli(PandoFacade.PANDO);

    @TempDir
    Path dir;

    private String quota(MemberInProcess server, String... arguments) {
        String[] all = Stream.concat(Stream.of("quota", "--via", server.address()), Stream.of(arguments))
                .toArray(String[]::new);
        assertThat(cli.run(all)).as(cli.err()).isZero();
        return cli.out().strip();
    }

    /** Returns how many values of 1 KiB were stored before the first rejection. */
    private static int fill(BiConsumer<String, byte[]> put) {
        for (int stored = 0; stored < MAX_VALUES; stored++) {
            try {
                put.accept("key" + stored, new byte[1024]);
            } catch (QuotaExceededException e) {
                return stored;
            }
        }
        throw new AssertionError("No write was rejected.");
    }

    @Test
    void memberSetsADefaultThatTheOperatorOverridesAndRestores() throws Exception {
        try (MemberInProcess member = MemberInProcess.run("start", dir, "--map", "m", "--map-memory", "16k");
                PandoClient client = PandoClient.connect(member.address())) {
            String[] put = {"put", "--via", member.address(), "k", "x".repeat(2_000)};
            assertThat(quota(member)).isEqualTo("0 B used, no limit (default)");

            int storedKibibytes = fill(ReplicatedMap.of(client, "m")::put);
            assertThat(storedKibibytes).isGreaterThan(10); // most of the 16 KiB
            assertThat(cli.run(put)).isEqualTo(QUOTA_EXCEEDED);
            assertThat(cli.err()).contains("pando quota");

            assertThat(quota(member, "1.5 GB")).endsWith("used, limit 1.5 GiB");
            assertThat(cli.run(put)).isZero();
            assertThat(quota(member, "64")).endsWith("limit 64 B");
            assertThat(cli.err()).contains("cannot grow");
            assertThat(quota(member, "unlimited", "--json")).endsWith("\"quotaBytes\":null,\"default\":false}");
            assertThat(quota(member, "--reset")).endsWith("limit 16.0 KiB (default)");
        }
    }

    @Test
    void shardsShareTheHostsBudgetAndAnOperatorsLimit() throws Exception {
        try (MemberInProcess host = MemberInProcess.run("host", dir, "--map", "m", "--map-memory", "32k");
                PandoClient client = PandoClient.connect(host.address())) {
            int shards = 2;
            int replicas = 1;
            client.groups().create(ShardedMap.groups("m", shards), replicas);
            try (ShardedMap map = ShardedMap.of(client, "m", shards)) {
                assertThat(fill(map::put)).isGreaterThan(4);
            }

            assertThat(quota(host, "2m").lines())
                    .hasSize(shards)
                    .allMatch(line -> line.matches("m-\\d-of-2: .* limit 1.0 MiB"));
        }
    }

    @Test
    void fullMapLeavesASecondMapItsShare() throws Exception {
        Path policy = Files.writeString(dir.resolve("policy"), "grant anonymous write *");
        String[] flags = {"--maps=a,b", "--map-memory=1m", "--access-file=" + policy};
        try (MemberInProcess member = MemberInProcess.run("start", dir.resolve("data"), flags);
                PandoClient client = PandoClient.connect(member.address())) {
            fill(ReplicatedMap.of(client, "a")::put);

            assertThat(fill(ReplicatedMap.of(client, "b")::put)).isGreaterThan(64); // most of 128 KiB
        }
    }

    @Test
    void invalidArgumentsAreUsageErrors() throws Exception {
        try (MemberInProcess member = MemberInProcess.run("start", dir, "--map", "m")) {
            assertThat(cli.run("quota", "--via", member.address(), "0")).isEqualTo(USAGE);
            assertThat(cli.err()).contains("unlimited");
            assertThat(cli.run("quota", "--via", member.address(), "1m", "--reset"))
                    .isEqualTo(USAGE);
            assertThat(cli.err()).contains("not both");
        }
    }
}

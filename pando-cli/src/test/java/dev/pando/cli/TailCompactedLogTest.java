package dev.pando.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.Member;
import dev.pando.Raft;
import dev.pando.cli.output.Json;
import dev.pando.cli.support.PandoFacade;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs {@code tail} against a real member whose log no longer starts at index 1. */
@Tag("real-clock")
@Tag("extended")
final class TailCompactedLogTest {
    private final Cli cli = new Cli(PandoFacade.PANDO);

    @Test
    void startsAtTheFirstAvailableEntryByDefault(@TempDir Path data) throws Exception {
        try (Member member = Raft.options().dataDir(data).segmentBytes(1 << 16).start("127.0.0.1:0")) {
            String via = member.self().address();
            NavigableMap<Long, String> appended = new TreeMap<>();
            for (int i = 0; i < 30; i++) {
                String line = i + "x".repeat(10_000);
                appended.put(member.log().append(line.getBytes(UTF_8)).index(), line);
            }
            member.log().compact(appended.lastKey() - 3, List.of());
            long first = member.status().vitals().storage().firstIndex();
            assertThat(first).isBetween(appended.firstKey() + 1, appended.lastKey() - 3);
            List<String> retained = List.copyOf(appended.tailMap(first).values());

            assertThat(tail(via)).isEqualTo(retained);
            assertThat(tail(via, "--from", "0")).isEqualTo(retained);
            assertThat(tail(via, "-n", "1000")).isEqualTo(retained);
            assertThat(tail(via, "-n", "1", "--from", "1"))
                    .containsExactly(appended.lastEntry().getValue());
            assertThat(Json.parse(tail(via, "--json").get(0)).path("index").asLong())
                    .isEqualTo(first);
            for (Map.Entry<String, String> more :
                    Map.of("--json", "--follow", "-n", "1000").entrySet()) {
                assertThat(cli.run("tail", "--via", via, "--from", "2", more.getKey(), more.getValue()))
                        .isEqualTo(1);
                assertThat(cli.out()).isEmpty();
                assertThat(cli.err()).contains("entry 2 was compacted; the first available index is " + first + ".");
            }

            try (CommandInBackground follower = new CommandInBackground("tail", "-fn1", "--via", via)) {
                assertThat(follower.nextLine()).isEqualTo(appended.lastEntry().getValue());
                member.log().append("late".getBytes(UTF_8));
                assertThat(follower.nextLine()).isEqualTo("late");
            }
        }
    }

    private List<String> tail(String via, String... more) {
        int exitCode = cli.run(
                Stream.concat(Stream.of("tail", "--via", via), Stream.of(more)).toArray(String[]::new));
        assertThat(exitCode).as(cli.err()).isZero();
        return cli.out().lines().toList();
    }
}

package dev.pando.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.Member;
import dev.pando.Raft;
import dev.pando.RaftOptions;
import dev.pando.cli.support.PandoFacade;
import dev.pando.recipes.ReplicatedMap;
import dev.pando.testsupport.RealClock;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs {@code watch} against real members. */
@Tag("real-clock")
@Tag("extended")
final class WatchCommandTest {
    private static final byte[] VALUE = "v".getBytes(UTF_8);

    private final Member seed = options().start("127.0.0.1:0");
    private final String via = seed.self().address();
    private final ReplicatedMap map = ReplicatedMap.of(seed, "m");
    private final Cli cli = new Cli(PandoFacade.PANDO);

    private static RaftOptions options() {
        return ReplicatedMap.register(Raft.options().ephemeral().electionTimeout(RealClock.ELECTION_TIMEOUT), "m");
    }

    @AfterEach
    void stop() {
        seed.close();
    }

    @Test
    void printsOneKeysChangesFromNowUntilInterrupted() throws Exception {
        long before = map.put("k", VALUE);
        try (CommandInBackground watch = new CommandInBackground("watch", "k", "--via", via)) {
            assertThat(watch.nextErrorLine()).isEqualTo("watching for changes after version " + before);
            map.put("k2", VALUE);
            long put = map.put("k", "two\nlines".getBytes(UTF_8));
            long deleted = map.transaction().remove("k").commit().version();
            assertThat(cli.run("put", "k", "brief", "--ttl", "1ms", "--via", via))
                    .isZero();

            assertThat(watch.nextLine()).isEqualTo(put + "\tput\tk\ttwo\\u000alines");
            assertThat(watch.nextLine()).isEqualTo(deleted + "\tdelete\tk");
            assertThat(watch.nextLine()).isEqualTo(cli.out().strip() + "\tput\tk\tbrief");
            assertThat(watch.nextLine()).matches("\\d+\texpire\tk");
            watch.interrupt();
            assertThat(watch.exitCode()).isZero();
        }
    }

    @Test
    void resumesAfterAVersionAndEndsWhenItsReaderLeaves() throws Exception {
        long seen = map.put("a", VALUE);
        long missed = map.transaction().remove("a").put("b", VALUE).commit().version();
        try (CommandInBackground watch = new CommandInBackground("watch", "--after=" + seen, "--json", "--via", via)) {
            assertThat(List.of(watch.nextLine(), watch.nextLine()))
                    .containsExactly(
                            "{\"key\":\"a\",\"version\":" + missed + ",\"event\":\"delete\"}",
                            "{\"key\":\"b\",\"version\":" + missed + ",\"value\":\"v\",\"event\":\"put\"}");

            watch.closeOutput();
            map.put("c", VALUE);

            assertThat(watch.exitCode()).isZero();
        }
    }

    @Test
    void aPrefixWatchOutlivesTheLeaderThatItWasGiven() throws Exception {
        try (Member second = options().join("127.0.0.1:0", List.of(via));
                Member third = options().join("127.0.0.1:0", List.of(via));
                CommandInBackground watch = new CommandInBackground("watch", "--prefix", "app/", "--via", via)) {
            assertThat(watch.nextErrorLine()).startsWith("watching");
            long first = map.put("app/1", VALUE);
            assertThat(watch.nextLine()).isEqualTo(first + "\tput\tapp/1\tv");

            seed.close();
            ReplicatedMap.of(second, "m").put("other", VALUE);
            assertThat(cli.run("put", "app/2", "w", "--via", third.self().address()))
                    .as(cli.err())
                    .isZero();

            assertThat(watch.nextLine()).isEqualTo(cli.out().strip() + "\tput\tapp/2\tw");
        }
    }

    @Test
    void aVersionBehindTheHistoryIsAnError() {
        for (int i = 0; i < 10; i++) {
            map.put("big", new byte[1_000_000]);
        }

        assertThat(cli.run("watch", "--after", "0", "--via", via)).isEqualTo(1);

        assertThat(cli.out()).isEmpty();
        assertThat(cli.err()).contains("the changes after version 0 are no longer available", "without --after");
    }
}

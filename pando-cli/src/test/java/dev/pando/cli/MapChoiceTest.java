package dev.pando.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.Member;
import dev.pando.Raft;
import dev.pando.RaftOptions;
import dev.pando.cli.support.PandoFacade;
import dev.pando.recipes.ReplicatedMap;
import dev.pando.recipes.ReplicatedQueue;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** How the map commands find their map on real members. */
@Tag("real-clock")
@Tag("extended")
final class MapChoiceTest {
    private final Cli cli = new Cli(PandoFacade.PANDO);

    private static RaftOptions withMaps(String... names) {
        RaftOptions options = Raft.options().ephemeral();
        for (String name : names) {
            options = ReplicatedMap.register(options, name);
        }
        return options;
    }

    /** Returns once the member has applied the retirement, which a linearizable read waits for. */
    private static void retire(Member member, String name) {
        member.retire(name);
        assertThat(ReplicatedQueue.of(member, "jobs").size()).isZero();
    }

    @Test
    void aRawLogHasNoMap() {
        try (Member member = withMaps().start("127.0.0.1:0")) {
            assertThat(cli.run("put", "k", "v", "--via", member.self().address()))
                    .isEqualTo(1);

            assertThat(cli.err())
                    .isEqualTo("pando put: the cluster has no map; its log is raw, so use `pando append` and"
                            + " `pando tail`, or start a new cluster with --map NAME\n");
        }
    }

    @Test
    void severalMapsNeedAName() {
        try (Member member =
                ReplicatedQueue.register(withMaps("a", "map"), "jobs").start("127.0.0.1:0")) {
            String via = member.self().address();
            ReplicatedMap.of(member, "a").put("k", "of a".getBytes(UTF_8));
            ReplicatedMap.of(member, "map").put("k", "of map".getBytes(UTF_8));

            assertThat(cli.run("get", "k", "--via", via)).isEqualTo(2);
            assertThat(cli.err()).isEqualTo("pando get: the cluster has 2 maps; give --map with 'a' or 'map'\n");
            assertThat(cli.run("get", "k", "--via", via, "--map", "b")).isEqualTo(1);
            assertThat(cli.err()).isEqualTo("pando get: the cluster has no map 'b'; give --map with 'a' or 'map'\n");
            assertThat(cli.run("get", "k", "--via", via, "--map", "jobs")).isEqualTo(1);
            assertThat(cli.err()).contains("the state machine 'jobs' (pando/queue) is not a usable map; give --map");
            assertThat(cli.in("get k\nget k --map a".getBytes(UTF_8)).run("shell", "--via", via))
                    .isZero();
            assertThat(cli.out()).isEqualTo("of map\nof a\n");

            retire(member, "map");
            assertThat(cli.run("get", "k", "--via", via)).as(cli.err()).isZero();
            assertThat(cli.out()).isEqualTo("of a\n");

            retire(member, "a");
            assertThat(cli.run("list", "--via", via)).isEqualTo(1);
            assertThat(cli.err())
                    .contains("has no map; it runs 'a' (retired), 'jobs' (pando/queue), 'map' (retired). Register");
        }
    }
}

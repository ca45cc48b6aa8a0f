package dev.pando.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.NotDoneException;
import dev.pando.OutcomeUnknownException;
import org.junit.jupiter.api.Test;

final class TransferCommandTest {
    private final FakeCluster cluster = new FakeCluster();
    private final Cli cli = new Cli(cluster);

    @Test
    void leadershipIsTransferredToTheNamedVoter() {
        assertThat(cli.run("transfer", "5e6f", "--via", "h:1")).isZero();

        assertThat(cluster.transferred).containsExactly(FakeCluster.OTHER);
        assertThat(cli.out()).isEqualTo("5e6f7a8b (127.0.0.1:10241) is the leader in term 2\n");
    }

    @Test
    void withoutATargetLeadershipIsTransferredToAnotherVoter() {
        assertThat(cli.run("transfer", "--via", "h:1", "--json")).isZero();

        assertThat(cli.out()).isEqualTo("{\"term\":2,\"leader\":\"5e6f7a8b000000000000000000000002\"}\n");
    }

    @Test
    void unknownTargetIsRejected() {
        assertThat(cli.run("transfer", "7777", "--via", "h:1")).isEqualTo(2);

        assertThat(cluster.transferred).isEmpty();
        assertThat(cli.err()).contains("no member matches '7777'; nothing was changed. The cluster has 1a2b");
    }

    @Test
    void errorsStateWhetherTheTransferMayHaveTakenEffect() {
        cluster.failure = new NotDoneException("Member 5e6f7a8b did not take over within 1000 ms.");
        assertThat(cli.run("transfer", "--via", "h:1")).isEqualTo(1);
        assertThat(cli.err())
                .isEqualTo("pando transfer: Member 5e6f7a8b did not take over within 1000 ms."
                        + " The operation did not take effect:"
                        + " `pando members --via h:1` shows the current members and their states.\n");

        cluster.failure = new OutcomeUnknownException("The answer was lost.");
        assertThat(cli.run("transfer", "5e6f", "--via", "h:1")).isEqualTo(3);
        assertThat(cli.err()).contains("The operation may have taken effect, or may still do so: `pando members");
        assertThat(cli.out()).isEmpty();
    }
}

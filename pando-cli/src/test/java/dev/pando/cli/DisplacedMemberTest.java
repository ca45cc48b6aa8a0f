package dev.pando.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.InvalidDataException;
import dev.pando.Member;
import dev.pando.Raft;
import dev.pando.RaftOptions;
import dev.pando.cli.support.PandoFacade;
import dev.pando.testsupport.RealClock;
import dev.pando.testsupport.ReservedPorts;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/**
 * {@code pando recover} makes a new cluster from one member's data, and gives up the other members. If one of those
 * returns, it is displaced: it must stop, but the offline commands must still read its data.
 */
@Tag("real-clock")
@Tag("slow")
final class DisplacedMemberTest {
    @RegisterExtension
    final ReservedPorts ports = new ReservedPorts();

    @TempDir
    Path dir;

    private final Cli cli = new Cli(PandoFacade.PANDO);

    private RaftOptions options(String name) {
        return Raft.options()
                .electionTimeout(RealClock.ELECTION_TIMEOUT)
                .segmentBytes(64 << 10)
                .dataDir(dir.resolve(name));
    }

    @Test
    void planNamesTheMemberWhoseDataCanStillBeDumped() {
        String survivor = ports.address();
        String lost = ports.address();
        try (Member first = options("a").start(survivor);
                Member second = options("b").join(lost, List.of(first.self().address()))) {
            second.log().append("precious".getBytes(UTF_8));
        }

        // Recover a, as if b were lost.
        assertThat(cli.run("recover", "--data", dir.resolve("a").toString(), "--yes"))
                .isZero();
        assertThat(cli.out()).contains("gives up member", lost);
        String displacedData = dir.resolve("b").toString();

        // b returns and stops. The plan to recover b as well warns that this gives up a's new cluster.
        try (Member recovered = options("a").resume(survivor)) {
            assertThat(options("b").resume(lost).closed())
                    .failsWithin(RealClock.TIMEOUT)
                    .withThrowableThat()
                    .havingCause()
                    .isInstanceOf(InvalidDataException.class)
                    .withMessageContainingAll("pando join --via", "Do not start it with the old --peers")
                    .withMessageNotContaining("pando run");

            assertThat(cli.run("recover", "--data", displacedData)).isZero();
            assertThat(cli.out())
                    .contains("gives up cluster " + recovered.status().cluster());
        }

        // b's data is intact.
        assertThat(cli.run("dump", displacedData)).isZero();
        assertThat(cli.out()).contains("precious");
        cli.run("verify", displacedData);
        assertThat(cli.out()).contains("was replaced by cluster").doesNotContain("corrupt");
    }
}

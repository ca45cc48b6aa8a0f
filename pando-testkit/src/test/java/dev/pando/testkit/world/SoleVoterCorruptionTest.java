package dev.pando.testkit.world;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.runtime.bootstrap.MemberBootstrap;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/**
 * The last write of a cluster's only voter is corrupted after a crash. No peer has a copy of it, and it looks like a
 * torn write. An idle sole voter therefore records that its last write is durable, so that a restart can tell.
 */
final class SoleVoterCorruptionTest {
    private static final String PAYLOAD = "the last acknowledged write";

    private final SimulatedCluster cluster = SimulatedCluster.of(1, /* seed= */ 1);
    private final SimulatedMachine voter = cluster.leader();

    private void corruptLastWrite() throws IOException {
        for (Map.Entry<Path, byte[]> file : voter.disk().files().entrySet()) {
            int at = new String(file.getValue(), ISO_8859_1).indexOf(PAYLOAD);
            if (at >= 0) {
                voter.disk().flip(file.getKey(), at, 0xff);
            }
        }
    }

    @Test
    void voterThatHadBeenIdleReportsTheCorruption() throws IOException {
        cluster.await(SimulatedCluster.append(voter, PAYLOAD));
        cluster.runFor(1_500); // the log counts as idle after 1 s without a write
        voter.crash();
        corruptLastWrite();

        Throwable failure = voter.start(MemberBootstrap.Intent.RESUME, List.of());

        assertThat(failure).hasMessageContaining("corrupt");
    }
}

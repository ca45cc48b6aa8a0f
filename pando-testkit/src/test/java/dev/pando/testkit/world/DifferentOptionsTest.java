package dev.pando.testkit.world;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.runtime.bootstrap.MemberBootstrap;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** A member with incompatible options is rejected with an error that names them, and the other members continue. */
final class DifferentOptionsTest {
    private final SimulatedCluster cluster = SimulatedCluster.of(3, 1);
    private final SimulatedMachine other = cluster.othersThan(cluster.leader()).get(0);

    @Test
    void memberWithAnotherElectionTimeoutIsRejectedAndReportsTheDifference() {
        other.kill();
        other.tune(options -> options.electionTimeout(Duration.ofSeconds(2)));
        cluster.up(other, MemberBootstrap.Intent.RESUME);
        SimulatedMachine leader = cluster.leader();
        cluster.await(SimulatedCluster.append(leader, "without it"));
        cluster.runFor(10_000);
        assertThat(SimulatedCluster.member(other).status().obstacle())
                .startsWith("This member knows of no leader. Member ")
                .endsWith(" rejects this member: All members must use the same options. The maximum entry size"
                        + " (maxEntryBytes) is 1048576 bytes on the accepting member and 1048576 on the"
                        + " connecting member; the election timeout is 1000 ms and 2000 ms respectively. In the CLI,"
                        + " set --max-entry and --election-timeout. This member is the connecting one, with 1048576"
                        + " bytes and 2000 ms.");
        assertThat(cluster.leader()).isEqualTo(leader);

        other.kill();
        other.tune(options -> options);
        cluster.up(other, MemberBootstrap.Intent.RESUME);
        cluster.await(SimulatedCluster.append(other, "with it"));
        assertThat(SimulatedCluster.member(other).status().obstacle()).isEmpty();
    }
}

package dev.pando.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pando.ClosedException;
import dev.pando.InterruptedOperationException;
import dev.pando.Member;
import dev.pando.NoLeaderException;
import dev.pando.NotDoneException;
import dev.pando.PandoClient;
import dev.pando.Raft;
import dev.pando.RaftOptions;
import dev.pando.testsupport.RealClock;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** {@link Member#awaitReady} and the reads of the leader's attributes, on a member that has no leader. */
@Tag("real-clock")
@Tag("slow")
final class LeaderlessWaitsTest {
    private static final RaftOptions OPTIONS = Raft.options().electionTimeout(Duration.ofMillis(500));

    private static void isolate(TestCluster cluster, Member member) {
        cluster.partition(member);
        CompletableFuture<Void> leaderless = new CompletableFuture<>();
        member.onTerm(term -> {
            if (term.leader().isEmpty()) {
                leaderless.complete(null);
            }
        });
        leaderless.join();
    }

    @Test
    void waitsNameTheReasonAtTheirTimeoutAndEndWithTheMember() {
        try (TestCluster cluster = TestCluster.start(2, OPTIONS.appendTimeout(Duration.ofSeconds(1)))) {
            Member member = cluster.awaitLeader();
            isolate(cluster, member);

            assertThatThrownBy(member::leaderAttributes)
                    .isInstanceOf(NoLeaderException.class)
                    .hasMessageContaining("within 1000 ms. This member knows of no leader.");
            assertThatThrownBy(() -> member.awaitReady(Duration.ofMillis(20)))
                    .isInstanceOf(NotDoneException.class)
                    .hasMessageContaining("within 20 ms (NO_QUORUM). This member knows of no leader.");
            Thread.currentThread().interrupt();
            assertThatThrownBy(() -> member.awaitReady(RealClock.TIMEOUT))
                    .isInstanceOf(InterruptedOperationException.class);
            assertThat(Thread.interrupted()).isTrue();

            cluster.heal();
            member.awaitReady(Duration.ofSeconds(Long.MAX_VALUE));

            cluster.stop(member);
            assertThatThrownBy(() -> member.awaitReady(RealClock.TIMEOUT)).isInstanceOf(ClosedException.class);
            assertThatThrownBy(member::leaderAttributes).isInstanceOf(ClosedException.class);
        }
    }

    @Test
    void clientOfAnIsolatedMemberFindsTheNewLeader() {
        try (TestCluster cluster = TestCluster.start(OPTIONS.attribute("side", "majority"))) {
            Member member = cluster.member(0);
            PandoClient client = cluster.newClient();
            client.append(new byte[1]);
            member.setAttribute("side", "minority");

            isolate(cluster, member);

            assertThat(client.leaderAttributes()).isEqualTo(Map.of("side", "majority"));
        }
    }
}

package dev.pando.testkit.world;

import static dev.pando.testkit.world.SimulatedCluster.member;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.Appended;
import dev.pando.Raft;
import dev.pando.Readiness;
import dev.pando.Status;
import dev.pando.client.ThreadlessClient;
import dev.pando.transport.Packet;
import dev.pando.transport.testing.NetworkTap;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What members report while pings and heartbeats queue behind large frames. */
@Tag("extended")
final class SlowLinkHealthTest {
    private static final int BYTES_PER_SECOND = 100 << 10;

    /** Ten election timeouts on such a link. */
    private static final byte[] LARGE = new byte[1 << 20];

    private final SimulatedCluster cluster =
            SimulatedCluster.of(3, 1, Raft.options().segmentBytes(256 << 10));
    private final SimulatedMachine leader = cluster.leader();
    private final SimulatedMachine follower = cluster.othersThan(leader).get(0);

    @BeforeEach
    void openSessions() {
        cluster.await(SimulatedCluster.append(leader, "opens a session"));
        cluster.await(SimulatedCluster.append(follower, "opens a session"));
        cluster.runFor(1_000);
    }

    /** Runs until the condition holds, and returns each change of the observed value. */
    private <T> List<T> changesUntil(BooleanSupplier isDone, Supplier<T> observed) {
        List<T> changes = new ArrayList<>();
        cluster.runUntil(
                () -> {
                    T value = observed.get();
                    if (changes.isEmpty() || !changes.get(changes.size() - 1).equals(value)) {
                        changes.add(value);
                    }
                    return isDone.getAsBoolean();
                },
                120_000,
                "the transfer has ended");
        return changes;
    }

    private Readiness.State followersReadiness() {
        return member(follower).readiness().state();
    }

    private String followersState() {
        return member(leader).status().members().stream()
                .filter(member -> member.id().equals(member(follower).self().id()))
                .map(Status.MemberStatus::state)
                .findAny()
                .orElseThrow();
    }

    private boolean hasFollowerCaughtUp() {
        return member(follower).status().appliedIndex()
                == member(leader).status().lastIndex();
    }

    @Test
    void aFollowerStaysReadyWhileItForwardsALargeAppend() {
        cluster.limitBandwidth(follower, BYTES_PER_SECOND);
        long before = member(leader).status().lastIndex();

        CompletableFuture<Appended> unused = member(follower).log().appendAsync(LARGE);

        assertThat(changesUntil(() -> member(leader).status().lastIndex() > before, this::followersReadiness))
                .containsExactly(Readiness.State.READY);
    }

    @Test
    void aFollowerThatIsReceivingALargeEntryIsNotStalled() {
        cluster.limitBandwidth(follower, BYTES_PER_SECOND);
        cluster.await(member(leader).log().appendAsync(LARGE));

        assertThat(changesUntil(this::hasFollowerCaughtUp, this::followersState))
                .contains("catching-up")
                .isSubsetOf("ok", "catching-up");
    }

    @Test
    void theOldCommitIndexOfAQueuedRequestDoesNotMakeAFollowerReady() {
        cluster.limitBandwidth(follower, BYTES_PER_SECOND);
        for (int i = 0; i < 60; i++) {
            cluster.await(member(leader).log().appendAsync(new byte[50 << 10]));
        }
        cluster.runUntil(() -> followersReadiness() == Readiness.State.CATCHING_UP, 20_000, "it is behind");
        long nearTheEnd = member(leader).status().lastIndex() - 10;

        assertThat(changesUntil(() -> member(follower).status().appliedIndex() >= nearTheEnd, this::followersReadiness))
                .containsExactly(Readiness.State.CATCHING_UP);
    }

    @Test
    void aClientStaysWithAFollowerThatIsForwardingItsLargeAppend() {
        List<ThreadlessClient> clients = new ArrayList<>();
        SimulatedMachine host = cluster.machine();
        host.startClient((loop, transport) ->
                clients.add(new ThreadlessClient(loop, transport, new SeededRandom(1), List.of(follower.address()))));
        cluster.await(clients.get(0).append(new byte[1]));
        cluster.limitBandwidth(leader, 500 << 10); // 2 s each way; a client fails over after 5 s without a response
        List<String> contacted = new ArrayList<>();
        cluster.network().tap(new NetworkTap() {
            @Override
            public long sent(String from, String to, Packet packet) {
                if (from.equals(host.host()) && !contacted.contains(to)) {
                    contacted.add(to);
                }
                return 0;
            }

            @Override
            public void arrived(long number) {}
        });

        cluster.await(clients.get(0).append(LARGE));

        assertThat(contacted).containsExactly(follower.host());
    }
}

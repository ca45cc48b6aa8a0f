package dev.pando.testkit.world;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.InvalidDataException;
import dev.pando.Raft;
import dev.pando.RaftException;
import dev.pando.core.membership.MemberId;
import dev.pando.runtime.bootstrap.MemberBootstrap;
import dev.pando.storage.directory.Admission;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** A member whose directory was rolled back to an earlier copy lacks acknowledged entries, and must stop. */
final class RestoredDirectoryTest implements SimulatedMachine.Owner {
    private final SimulatedCluster cluster = SimulatedCluster.of(2, 1);
    private final SimulatedMachine leader = cluster.leader();
    private final SimulatedMachine restored = cluster.machine(this);
    private @Nullable Throwable stopCause;

    @Override
    public void stopped(SimulatedMachine machine, @Nullable Throwable cause) {
        stopCause = cause;
    }

    /** Adds a third member, and rolls its directory back by ten entries. */
    private MemberId restore() throws IOException {
        cluster.up(restored, MemberBootstrap.Intent.JOIN, leader);
        MemberId id = SimulatedCluster.member(restored).self().id();
        cluster.await(SimulatedCluster.append(restored, "kept"));
        restored.crash();
        SavedDirectory saved = SavedDirectory.of(restored);
        cluster.up(restored, MemberBootstrap.Intent.RESUME);
        for (int i = 0; i < 10; i++) {
            cluster.await(SimulatedCluster.append(restored, "lost " + i));
        }
        cluster.runFor(1_000); // until the member has stored and acknowledged the entries
        restored.crash();
        saved.putOn(restored);
        return id;
    }

    @Test
    void rolledBackMemberStopsAndMustBeReplaced() throws IOException {
        MemberId id = restore();
        assertThat(restored.start(MemberBootstrap.Intent.RESUME, List.of())).isNull();
        cluster.runUntil(() -> restored.member() == null, 20_000, "the member stops");
        assertThat(stopCause)
                .isInstanceOf(InvalidDataException.class)
                .hasMessageContaining("Member " + id + " has acknowledged entries up to")
                .hasMessageContaining("Its data was restored from an earlier copy");

        restored.kill();
        RaftException rejection = restored.start(MemberBootstrap.Intent.RESUME, List.of());
        assertThat(rejection)
                .isInstanceOf(InvalidDataException.class)
                .hasMessageContaining("lacks entries that it had acknowledged");

        restored.disk().wipe();
        restored.start(MemberBootstrap.Intent.JOIN, new Admission(List.of(leader.address()), false, id));
        cluster.runUntil(restored::isReady, 20_000, "the replacement is ready");
        assertThat(SimulatedCluster.member(leader).roster().voters())
                .hasSize(3)
                .contains(SimulatedCluster.member(restored).self());
    }

    /**
     * Three of four voters acknowledge an entry, but one of them has lost it before the third stores it. The long
     * election timeout keeps the leader from stepping down meanwhile.
     */
    @Test
    void rolledBackMemberDoesNotCountTowardsTheQuorum() throws IOException {
        SimulatedCluster four = SimulatedCluster.of(
                4, 1, Raft.options().segmentBytes(64 << 10).electionTimeout(Duration.ofSeconds(10)));
        four.runFor(30_000); // until the cluster appends no more entries of its own
        SimulatedMachine leading = four.leader();
        List<SimulatedMachine> followers = four.othersThan(leading);
        SimulatedMachine rolledBack = followers.get(0);
        SavedDirectory saved = SavedDirectory.of(rolledBack);
        long committed =
                four.await(SimulatedCluster.append(leading, "committed")).index();
        followers.get(1).kill();
        followers.get(2).kill();
        var pending = SimulatedCluster.append(leading, "needs three");
        four.runUntil(() -> matchIndex(leading, rolledBack) > committed, 20_000, "a second voter acknowledges");

        rolledBack.kill();
        saved.putOn(rolledBack);
        assertThat(rolledBack.start(MemberBootstrap.Intent.RESUME, List.of())).isNull();
        four.runUntil(() -> rolledBack.member() == null, 20_000, "the member stops");
        followers.get(1).start(MemberBootstrap.Intent.RESUME, List.of());
        four.runUntil(() -> matchIndex(leading, followers.get(1)) > committed, 20_000, "a third voter acknowledges");

        assertThat(SimulatedCluster.member(leading).status().commitIndex()).isEqualTo(committed);
        assertThat(pending).isNotDone();
        followers.get(2).start(MemberBootstrap.Intent.RESUME, List.of());
        assertThat(four.await(pending).index()).isGreaterThan(committed);
    }

    private static long matchIndex(SimulatedMachine leader, SimulatedMachine follower) {
        return SimulatedCluster.member(leader).status().members().stream()
                .filter(member -> member.address().equals(follower.address()))
                .findFirst()
                .orElseThrow()
                .matchIndex();
    }

    @Test
    void crashedMemberIsNotMistakenForARolledBackOne() {
        cluster.up(restored, MemberBootstrap.Intent.JOIN, leader);
        for (int i = 0; i < 20; i++) {
            cluster.await(SimulatedCluster.append(restored, "kept " + i));
            restored.crash();
            cluster.up(restored, MemberBootstrap.Intent.RESUME);
        }
        cluster.runFor(10_000);
        assertThat(restored.member()).isNotNull();
        assertThat(stopCause).isNull();
    }
}

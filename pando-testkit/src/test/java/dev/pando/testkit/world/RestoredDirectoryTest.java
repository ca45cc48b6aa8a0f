package dev.pando.testkit.world;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.InvalidDataException;
import dev.pando.RaftException;
import dev.pando.core.membership.MemberId;
import dev.pando.runtime.bootstrap.MemberBootstrap;
import dev.pando.storage.directory.Admission;
import java.io.IOException;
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

    @Test
    void rolledBackMemberDoesNotCountTowardsTheQuorum() throws IOException {
        restore();
        SimulatedMachine other = cluster.othersThan(leader, restored).get(0);
        restored.start(MemberBootstrap.Intent.RESUME, List.of());
        cluster.runUntil(() -> restored.member() == null, 20_000, "the member stops");
        other.crash();
        var pending = SimulatedCluster.append(leader, "needs two");
        cluster.runFor(3_000);
        assertThat(pending).isNotDone();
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

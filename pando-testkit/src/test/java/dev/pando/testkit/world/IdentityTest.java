package dev.pando.testkit.world;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.InvalidDataException;
import dev.pando.core.membership.MemberId;
import dev.pando.runtime.bootstrap.MemberBootstrap;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A member's identity depends only on its data directory. */
final class IdentityTest {
    private final SimulatedCluster cluster = SimulatedCluster.of(3, 1);
    private final SimulatedMachine first = cluster.machines().get(0);
    private final SimulatedMachine last = cluster.machines().get(2);

    @Test
    void s9_memberThatWasAskedToLeaveCannotRejoinWithItsOldData() {
        cluster.await(SimulatedCluster.member(last).leaveForOperator());
        last.kill();
        assertThat(last.start(MemberBootstrap.Intent.JOIN, List.of(first.address())))
                .isInstanceOf(InvalidDataException.class)
                .hasMessageContaining("was removed from its cluster");
        assertThat(SimulatedCluster.member(first).roster().voters()).hasSize(2);
    }

    @Test
    void s5_memberWithAWipedDiskGetsANewId() {
        MemberId before = SimulatedCluster.member(last).self().id();
        last.kill();
        last.disk().wipe();
        last.start(MemberBootstrap.Intent.JOIN, List.of(first.address()));
        assertThat(SimulatedCluster.member(last).self().id()).isNotEqualTo(before);
    }
}

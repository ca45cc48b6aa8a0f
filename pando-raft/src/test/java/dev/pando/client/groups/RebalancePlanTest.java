package dev.pando.client.groups;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNoException;

import dev.pando.RebalanceReport.Action;
import dev.pando.RebalanceReport.Step;
import dev.pando.client.groups.RebalancePlan.PlannedStep;
import dev.pando.core.membership.ClusterId;
import dev.pando.core.membership.MemberId;
import dev.pando.core.membership.Server;
import dev.pando.internal.UnknownAddress;
import dev.pando.transport.HostPacket;
import dev.pando.transport.HostPacket.Role;
import dev.pando.transport.HostPacket.RosterEntry;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Plans a rebalance of one group, whose leader lists a second member that no host reports. */
final class RebalancePlanTest {
    private static final Server LEADER = new Server(new MemberId(1, 1), "a:1");
    private static final MemberId OTHER = new MemberId(2, 2);

    @Test
    void aLearnerThatHasLostItsAddressIsRemoved() {
        Server displaced = UnknownAddress.of(OTHER);

        Survey survey = surveyWith(new RosterEntry(displaced, Role.LEARNER));
        RebalancePlan plan = new RebalancePlan(survey, List.of(), false);

        assertThat(survey.listing().hosts()).hasSize(1);
        assertThatNoException().isThrownBy(() -> survey.requireAllHosts(List.of()));
        assertThat(plan.replicaSteps())
                .extracting(PlannedStep::step)
                .containsExactly(new Step(Action.REMOVE, "g", displaced.address(), ""));
        assertThat(plan.troubled()).isEmpty();
    }

    @Test
    void membersThatMayReturnAreKept() {
        for (RosterEntry other : List.of(
                new RosterEntry(new Server(OTHER, "b:1"), Role.LEARNER),
                new RosterEntry(UnknownAddress.of(OTHER), Role.VOTER),
                new RosterEntry(UnknownAddress.of(OTHER), Role.READ_REPLICA))) {
            RebalancePlan plan = new RebalancePlan(surveyWith(other), List.of(), false);

            assertThat(plan.replicaSteps()).isEmpty();
            assertThat(plan.troubled()).hasSize(1);
        }
    }

    private static Survey surveyWith(RosterEntry other) {
        HostPacket.Replica replica = new HostPacket.Replica(
                "g",
                HostPacket.State.RUNNING,
                "",
                new ClusterId(3, 3),
                LEADER.id(),
                false,
                1,
                5,
                LEADER.id(),
                List.of(new RosterEntry(LEADER, Role.VOTER), other),
                1);
        return new Survey(
                List.of("a:1"), Map.of("a:1", new Survey.Response("a:1", List.of(), List.of(replica))), Map.of());
    }
}

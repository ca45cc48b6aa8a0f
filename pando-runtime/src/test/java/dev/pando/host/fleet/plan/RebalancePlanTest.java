package dev.pando.host.fleet.plan;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.AccessStatus;
import dev.pando.Alarm;
import dev.pando.RebalanceReport;
import dev.pando.RebalanceReport.Action;
import dev.pando.RebalanceReport.Step;
import dev.pando.core.membership.ClusterId;
import dev.pando.core.membership.MemberId;
import dev.pando.core.membership.Server;
import dev.pando.host.fleet.metadata.Goal;
import dev.pando.host.fleet.metadata.Metadata;
import dev.pando.host.fleet.metadata.Origin;
import dev.pando.host.fleet.protocol.CallerScope;
import dev.pando.host.fleet.protocol.HostDetails;
import dev.pando.host.fleet.protocol.HostInfo;
import dev.pando.host.fleet.protocol.Hosts;
import dev.pando.host.fleet.protocol.Provenance;
import dev.pando.host.fleet.protocol.Request;
import dev.pando.host.fleet.survey.Census;
import dev.pando.host.fleet.survey.Survey;
import dev.pando.host.fleet.survey.Surveyor;
import dev.pando.internal.UnknownAddress;
import dev.pando.transport.HostPacket;
import dev.pando.transport.HostPacket.Role;
import dev.pando.transport.HostPacket.RosterEntry;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Plans a rebalance of one group, whose leader lists a second member that no host reports. */
final class RebalancePlanTest {
    private static final Server LEADER = new Server(new MemberId(1, 1), "a:1");
    private static final MemberId OTHER = new MemberId(2, 2);
    private static final Goal REBALANCE = Goal.moves(Goal.Kind.REBALANCE, List.of(), 1);

    @Test
    void aLearnerThatHasLostItsAddressIsRemoved() {
        Server displaced = UnknownAddress.of(OTHER);

        Survey survey = surveyWith(new RosterEntry(displaced, Role.LEARNER));

        assertThat(survey.listing(List.of()).hosts()).hasSize(1);
        assertThat(new RebalancePlan(REBALANCE, survey, Map.of()).dryRun())
                .isEqualTo(
                        new RebalanceReport(List.of(new Step(Action.REMOVE, "g", displaced.address(), "")), List.of()));
    }

    @Test
    void membersThatMayReturnAreKept() {
        for (RosterEntry other : List.of(
                new RosterEntry(new Server(OTHER, "b:1"), Role.LEARNER),
                new RosterEntry(UnknownAddress.of(OTHER), Role.VOTER),
                new RosterEntry(UnknownAddress.of(OTHER), Role.READ_REPLICA))) {
            Plan plan = new RebalancePlan(REBALANCE, surveyWith(other), Map.of()).next(task -> true);

            assertThat(plan.tasks()).isEmpty();
            assertThat(plan.warnings()).hasSize(1);
        }
    }

    @Test
    void groupInADisputeIsNotMoved() {
        Alarm dispute = new Alarm(Alarm.Kind.DISPUTED, List.of(LEADER.id(), OTHER), "", "");
        Map<MemberId, Request.Notice> notices = Map.of(LEADER.id(), new Request.Notice("ok", List.of(dispute)));
        Survey survey = surveyWith(new RosterEntry(new Server(OTHER, "b:1"), Role.VOTER), notices);

        Plan plan =
                new RebalancePlan(Goal.moves(Goal.Kind.DRAIN, List.of("b:1"), 1), survey, Map.of()).next(task -> true);

        assertThat(plan.tasks()).isEmpty();
        assertThat(plan.warnings()).anyMatch(warning -> warning.contains("Settle the alarm first"));
    }

    private static HostInfo standaloneHost(String address) {
        HostDetails details = new HostDetails(
                true,
                0,
                false,
                Origin.NONE,
                Optional.empty(),
                "",
                false,
                false,
                0,
                AccessStatus.OFF,
                CallerScope.ADMINISTERS_FLEET);
        Provenance provenance = new Provenance(0, false, false, List.of(), Optional.empty(), "");
        return new HostInfo(
                address,
                new MemberId(9, 9),
                /* electionTimeoutMs= */ 1,
                Metadata.EMPTY.lineage(),
                /* isEnrolled= */ false,
                /* problem= */ "",
                /* hasQuorum= */ false,
                List.of(),
                /* zone= */ "",
                /* condition= */ "ok",
                /* replicas= */ 1,
                /* freeSlots= */ 9,
                Optional.of(details),
                Optional.of(provenance),
                Optional.empty());
    }

    private static Survey surveyWith(RosterEntry other) {
        return surveyWith(other, Map.of());
    }

    private static Survey surveyWith(RosterEntry other, Map<MemberId, Request.Notice> notices) {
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
        HostPacket.ReplicaPage page = new HostPacket.ReplicaPage("a:1", List.of(), List.of(replica), true);
        Hosts host = new Hosts() {
            @Override
            public <T> CompletableFuture<T> call(String address, Request<T> request) {
                return completedFuture(request.responseType()
                        .cast(
                                request instanceof Request.Describe
                                        ? standaloneHost(address)
                                        : new Request.Inspection(page, Optional.of(notices), Optional.empty())));
            }
        };
        return Surveyor.survey(Census.take(host, List.of("a:1"), found -> false).join(), null, Set.of())
                .join();
    }
}

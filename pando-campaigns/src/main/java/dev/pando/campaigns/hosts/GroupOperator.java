package dev.pando.campaigns.hosts;

import dev.pando.core.membership.MemberId;
import dev.pando.core.membership.Server;
import dev.pando.internal.UnknownAddress;
import dev.pando.runtime.local.LocalMember;
import dev.pando.testkit.history.MemberHistory;
import dev.pando.testkit.situation.Situation;
import dev.pando.testkit.world.SeededRandom;
import java.util.function.BiConsumer;

/** The operator of standalone hosts, who also starts, joins, removes and deletes replicas. */
public final class GroupOperator extends ReplicaOperator {
    private final ManualPlacement placement;
    private final SeededRandom random;

    public GroupOperator(
            ManualPlacement placement,
            SimulatedHosts hosts,
            HostSupervisor supervisor,
            BiConsumer<SimulatedHost, Step> onStep) {
        super(placement, hosts, supervisor, onStep);
        this.placement = placement;
        this.random = hosts.world().newRandom("operator of " + name);
    }

    @Override
    public void step() {
        hosts.reached().reachedIf(placement.takeFinishedMove(), Situation.REPLICA_MOVED);
        super.step();
    }

    @Override
    void whenAbsent(SimulatedHost host) {
        boolean isFirst = placement.wanted().get(0) == host;
        if (placement.isDeleting()) {
            if (isFirst) {
                placement.noteDeleted(random);
            }
        } else if (placement.live() == null) {
            if (isFirst) {
                track(host, Step.START, host.runtime().start(name, /* evenIfLeft= */ true));
            }
        } else if (placement.wanted().contains(host) && serverAt(host) == null) {
            track(host, Step.JOIN, host.runtime().join(name, via(host)));
        }
    }

    @Override
    void whenRunning(SimulatedHost host, LocalMember member) {
        if (!placement.configuration().isVoter(member.self().id())) {
            return; // a removed replica must find that out by itself
        } else if (!placement.wanted().contains(host)) {
            if (!placement.removesByForce() && placement.hasWantedVoters()) {
                track(host, Step.LEAVE, member.leaveAsync());
            }
        } else if (placement.isDeleting() && placement.hasOnlyWantedVoters()) {
            track(host, Step.DELETE, host.runtime().delete(name));
        } else {
            removeOneFor(host, member);
        }
    }

    /** Returns whether the host has a removed replica that knows no member which could tell it so. */
    @Override
    boolean isOrphan(SimulatedHost host) {
        MemberId id = host.lastMember(name);
        GroupHistory group = id == null ? null : hosts.historyOf(id);
        MemberHistory member =
                id == null || group == null ? null : group.history().member(id);
        if (group == null || member == null || !placement.isEstablished(host)) {
            return false;
        }
        if (group != placement.live()) {
            return true;
        }
        if (group.configuration().contains(member.id())) {
            return false;
        }
        Call last = lastRequest(host);
        return member.isUp()
                ? member.core().acquaintances().stream()
                        .noneMatch(server -> group.configuration().contains(server.id()))
                : last != null && last.step() == Step.STOP && !placement.isClosed(host);
    }

    private void removeOneFor(SimulatedHost asked, LocalMember member) {
        for (SimulatedHost host : hosts.all()) {
            Server server = serverAt(host);
            if (server != null && host != asked && mustBeRemoved(host, server)) {
                track(asked, Step.REMOVE, member.removeAsync(server.id()));
                return;
            }
        }
        // The learner of an interrupted join loses its address to the next join from that host.
        placement.configuration().learners().stream()
                .filter(learner -> UnknownAddress.is(learner.address()))
                .findFirst()
                .ifPresent(learner -> track(asked, Step.REMOVE, member.removeAsync(learner.id())));
    }

    /** A join that is rolled back can leave a learner in the configuration. */
    private boolean mustBeRemoved(SimulatedHost host, Server server) {
        if (placement.wanted().contains(host)) {
            return isAvailable(host) && host.state(name) == null;
        }
        boolean canLeave = !placement.removesByForce()
                && !placement.isHarmed(host)
                && placement.configuration().isVoter(server.id());
        return !canLeave && placement.hasWantedVoters();
    }
}

package dev.pando.host.runtime;

import dev.pando.HostStatus;
import dev.pando.HostedGroup.State;
import dev.pando.Member;
import dev.pando.Status;
import dev.pando.Vitals;
import dev.pando.internal.format.MemberState;
import dev.pando.runtime.local.LocalMember;
import dev.pando.runtime.local.ReplicaView;
import dev.pando.storage.journal.Journal;
import dev.pando.transport.Transport;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;

/**
 * Computes one {@link HostStatus} on the caller's thread. It reads each member's published status once, so idle groups
 * stay idle.
 */
final class HostSummary {
    private final List<ReplicaView> views;
    private final List<Running> running = new ArrayList<>();
    private HostStatus.Totals totals;

    private record Running(LocalMember member, Status status) {
        Vitals vitals() {
            return status.vitals();
        }

        boolean leads() {
            return status.self().equals(status.leader().orElse(null));
        }

        boolean isHalted() {
            return status.machines().filter(all -> all.haltedIndex() != 0).isPresent();
        }

        boolean isDegraded() {
            return leads()
                    && status.members().stream()
                            .anyMatch(each -> MemberState.of(each.state()).isImpaired());
        }

        /** One or two voters never have a spare. */
        boolean lacksSpare() {
            return leads()
                    && status.canCommit()
                    && status.spareVoters() == 0
                    && member.roster().voters().size() >= 3;
        }

        long lag() {
            return leads()
                    ? status.members().stream()
                            .mapToLong(Status.MemberStatus::lag)
                            .reduce(0, Math::max)
                    : 0;
        }
    }

    private HostSummary(List<ReplicaView> views, MemberTotals.Snapshot members) {
        this.views = views;
        this.totals = members.ofStopped();
        IdentityHashMap<Member, Status> statuses = new IdentityHashMap<>();
        for (Member member : members.live()) {
            Status status = member.status();
            statuses.put(member, status);
            totals = MemberTotals.plus(totals, status.vitals());
        }
        for (ReplicaView view : views) {
            LocalMember member = view.member();
            if (member != null) {
                running.add(new Running(member, statuses.computeIfAbsent(member, Member::status)));
            }
        }
    }

    static HostStatus of(HostResources host, ReplicaTable replicas) {
        HostSummary summary = new HostSummary(replicas.viewsAfter("").toList(), host.totals.snapshot());
        Transport.Traffic traffic = host.environment.transport().traffic();
        return new HostStatus(
                summary.replicas(host.hostOptions.maxGroups()),
                summary.conditions(),
                summary.worst(),
                summary.totals,
                summary.storage(host.watchdog.isDiskStalled(), host.journal.counts()),
                new Vitals.Network(traffic.connections(), traffic.sentBytes(), traffic.receivedBytes()),
                host.mux.connectedHosts(),
                host.fleet.recoveryState(summary.views),
                host.access.status());
    }

    private HostStatus.Replicas replicas(int limit) {
        return new HostStatus.Replicas(
                in(State.STARTING), in(State.RUNNING), in(State.STOPPED), in(State.FAILED), limit);
    }

    private HostStatus.Conditions conditions() {
        return new HostStatus.Conditions(
                count(Running::leads),
                count(each -> each.member.isQuiescent()),
                count(each -> each.status.leader().isEmpty()),
                count(each -> !each.status.canCommit()),
                count(each -> !each.member.readiness().isReady()),
                count(Running::isHalted),
                count(each -> each.vitals().divergedMachines() > 0),
                count(Running::isDegraded),
                count(Running::lacksSpare),
                count(each -> each.vitals().partlyComparedMachines() > 0),
                count(each -> !each.status.ownFailures().isEmpty()));
    }

    private HostStatus.Worst worst() {
        return new HostStatus.Worst(
                max(Running::lag),
                max(each -> each.vitals().waiting().unapplied()),
                max(each -> each.vitals().appends().commit().p99Micros()),
                max(each -> each.vitals().writes().sync().p99Micros()));
    }

    private HostStatus.Storage storage(boolean isStalled, Journal.Counts journal) {
        return new HostStatus.Storage(
                sum(each -> each.vitals().storage().logBytes()),
                sum(each -> each.vitals().storage().snapshotBytes()),
                isStalled,
                journal.commits(),
                journal.bytes(),
                journal.checkpoints());
    }

    private int in(State state) {
        return (int) views.stream().filter(view -> view.state() == state).count();
    }

    private int count(Predicate<Running> condition) {
        return (int) running.stream().filter(condition).count();
    }

    private long max(ToLongFunction<Running> value) {
        return running.stream().mapToLong(value).reduce(0, Math::max);
    }

    private long sum(ToLongFunction<Running> value) {
        return running.stream().mapToLong(value).sum();
    }
}

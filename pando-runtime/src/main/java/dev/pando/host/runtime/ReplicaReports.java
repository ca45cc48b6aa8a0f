package dev.pando.host.runtime;

import dev.pando.AccessRole;
import dev.pando.Alarm;
import dev.pando.HostedGroup;
import dev.pando.Peer;
import dev.pando.Readiness;
import dev.pando.Roster;
import dev.pando.Status;
import dev.pando.access.HostCaller;
import dev.pando.access.Permission;
import dev.pando.core.membership.ClusterId;
import dev.pando.core.membership.MemberId;
import dev.pando.host.fleet.metadata.GroupRecord;
import dev.pando.host.fleet.metadata.Metadata;
import dev.pando.host.fleet.protocol.Ownership;
import dev.pando.host.fleet.protocol.Request;
import dev.pando.internal.Failures;
import dev.pando.internal.argument.GroupNames;
import dev.pando.internal.format.MemberState;
import dev.pando.runtime.local.LocalMember;
import dev.pando.runtime.local.ReplicaView;
import dev.pando.storage.host.HostConflict;
import dev.pando.transport.HostPacket;
import dev.pando.transport.HostPacket.ReplicaPage;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Describes a host's replicas to clients. It reads only what the members have published, so idle groups stay idle.
 * Thread-safe.
 */
record ReplicaReports(HostResources host, ReplicaTable replicas) {
    /** Ends a page early, so that large rosters do not make it exceed a frame. */
    private static final int MAX_PAGE_ROSTER_ENTRIES = 2_048;

    private static final String ALARM_WITHHELD =
            "Results have differed between replicas. The details need the role 'read'.";

    /** Returns whether this host has a replica of a group, its cluster if it runs, and the other hosts to ask. */
    HostPacket.Located locate(String group) {
        ReplicaView view = GroupNames.isValid(group) ? replicas.view(group) : null;
        LocalMember member = view == null ? null : view.member();
        boolean hasReplica = view != null;
        if (view == null || member == null) {
            return new HostPacket.Located(ClusterId.UNKNOWN, hasReplica, otherHosts(Stream.empty()));
        }
        Stream<String> inRoster = GroupRecord.membersOf(member.roster()).stream()
                .map(entry -> entry.server().address());
        return new HostPacket.Located(view.cluster(), hasReplica, otherHosts(inRoster));
    }

    /**
     * Like {@link #locate}, for a standalone host. It adds the clusters that a recovery of the group has replaced, so
     * that the client avoids them. A host in a fleet takes those from its metadata.
     */
    Request.Location locateWithoutFleet(String group) {
        Optional<Ownership> ownership = replicas.fenceOf(group)
                .map(fence -> new Ownership(
                        Metadata.EMPTY.lineage(),
                        0,
                        fence.ancestry().predecessors(),
                        fence.standing().explain(group)));
        Optional<HostConflict> conflict =
                ownership.isPresent() ? host.directory.recoveryRecords().conflict() : Optional.empty();
        return new Request.Location(locate(group), false, Optional.empty(), ownership, conflict);
    }

    /**
     * Returns one page of the replicas whose names sort after {@code group}.
     *
     * @param names the groups to list, sorted, which the caller is known to see; empty for all groups that it may see
     */
    ReplicaPage pageAfter(String group, List<String> names, HostCaller caller) {
        host.diskBudget.measureFreeSpace();
        List<HostPacket.Replica> page = new ArrayList<>();
        int rosterEntries = 0;
        Iterator<ReplicaView> views = viewsAfter(group, names, caller).iterator();
        while (views.hasNext() && page.size() < ReplicaPage.MAX_REPLICAS && rosterEntries < MAX_PAGE_ROSTER_ENTRIES) {
            HostPacket.Replica report = report(views.next(), caller);
            page.add(report);
            rosterEntries += report.roster().size();
        }
        return new ReplicaPage(host.address, otherHosts(Stream.empty()), page, !views.hasNext());
    }

    /** Returns a page of replicas, with their ongoing failures, their alarms and the states that bear on those. */
    Request.Inspection inspect(Request.Inspect request, HostCaller caller) {
        ReplicaPage page = pageAfter(request.after(), request.groups(), caller);
        Map<MemberId, Request.Notice> notices = new TreeMap<>();
        Map<MemberId, List<String>> failures = new TreeMap<>();
        for (HostPacket.Replica replica : page.replicas()) {
            ReplicaView view = replicas.view(replica.group());
            LocalMember member = view == null ? null : view.member();
            if (member != null) {
                boolean mayRead = caller.may(Permission.onWholeGroup(AccessRole.READ, replica.group()));
                Status status = member.briefStatus();
                noticeOf(status, mayRead).ifPresent(notice -> notices.put(status.self(), notice));
                List<String> labels = status.ownFailures().stream()
                        .map(failure -> failure.kind().label())
                        .toList();
                if (!labels.isEmpty()) {
                    failures.put(status.self(), labels);
                }
            }
        }
        return new Request.Inspection(
                page, Optional.of(notices), failures.isEmpty() ? Optional.empty() : Optional.of(failures));
    }

    private static Optional<Request.Notice> noticeOf(Status status, boolean mayRead) {
        String state = status.members().stream()
                .filter(member -> member.id().equals(status.self()))
                .map(Status.MemberStatus::state)
                .filter(own -> MemberState.HALTED.matches(own) || MemberState.REPLAYING.matches(own))
                .findAny()
                .orElse("");
        List<Alarm> alarms = status.alarms().stream()
                .map(alarm ->
                        mayRead ? alarm : new Alarm(alarm.kind(), alarm.members(), ALARM_WITHHELD, alarm.command()))
                .toList();
        return state.isEmpty() && alarms.isEmpty() ? Optional.empty() : Optional.of(new Request.Notice(state, alarms));
    }

    private Stream<ReplicaView> viewsAfter(String group, List<String> names, HostCaller caller) {
        if (names.isEmpty()) {
            return replicas.viewsAfter(group).filter(view -> caller.sees(view.group()));
        }
        return names.stream()
                .filter(name -> name.compareTo(group) > 0)
                .map(replicas::view)
                .filter(Objects::nonNull);
    }

    boolean isKnownHost(String address) {
        return address.equals(host.address) || otherHosts(Stream.empty()).contains(address);
    }

    /** Returns the given addresses, followed by those of the other hosts that this one knows. */
    private List<String> otherHosts(Stream<String> first) {
        // Connections count only without a fleet, because a host of another fleet may still dial this address.
        Collection<String> fleet = host.fleet.hosts();
        Collection<String> neighbours = fleet.isEmpty() ? host.mux.connectedHosts() : fleet;
        return Stream.concat(first, neighbours.stream())
                .filter(address -> !address.equals(host.address))
                .distinct()
                .limit(HostPacket.MAX_HOSTS)
                .toList();
    }

    private HostPacket.Replica report(ReplicaView view, HostCaller caller) {
        HostPacket.State state = HostPacket.State.valueOf(view.state().name());
        LocalMember member = view.member();
        if (member == null) {
            boolean wantsNoVote = view.state() != HostedGroup.State.STARTING && wantsNoVote(view.group());
            return new HostPacket.Replica(
                    view.group(),
                    state,
                    view.problem(),
                    view.cluster(),
                    view.id(),
                    wantsNoVote,
                    /* term= */ 0,
                    /* commitIndex= */ 0,
                    /* leader= */ null,
                    /* roster= */ List.of(),
                    view.launch());
        }
        String problem = problemFor(caller, view.group(), member);
        if (problem.isEmpty() && host.diskBudget.isFull()) {
            problem = Failures.DISK_FULL; // the member has not noticed yet
        }
        Status status = member.briefStatus();
        Roster roster = member.roster();
        return new HostPacket.Replica(
                view.group(),
                state,
                problem,
                view.cluster(),
                view.id(),
                !roster.replicas().isEmpty() && wantsNoVote(view.group()),
                status.term(),
                status.commitIndex(),
                hasLostLeader(member) ? null : status.leader().orElse(null),
                GroupRecord.membersOf(roster),
                view.launch());
    }

    /** A member without a vote never campaigns, so its status keeps naming a leader that is gone. */
    private static boolean hasLostLeader(LocalMember member) {
        MemberId self = member.self().id();
        boolean isVoter = member.roster().voters().stream().map(Peer::id).anyMatch(self::equals);
        return !isVoter && member.readiness().state() == Readiness.State.NO_QUORUM;
    }

    /** Returns why a running replica is unhealthy; empty if it is healthy. */
    static String problemOf(LocalMember member) {
        return problemOf(member.readiness());
    }

    /** Hides the cause of a halt from a caller that may not read the group, because the cause can quote a command. */
    private static String problemFor(HostCaller caller, String group, LocalMember member) {
        Readiness readiness = member.readiness();
        if (readiness.state() == Readiness.State.HALTED
                && !caller.may(Permission.onWholeGroup(AccessRole.READ, group))) {
            return "A state machine has halted. Seeing the cause needs the role 'read' on " + group + "/*.";
        }
        return problemOf(readiness);
    }

    private static String problemOf(Readiness readiness) {
        return switch (readiness.state()) {
            case HALTED, DISK_UNWRITABLE, STUCK -> readiness.reason();
            default -> "";
        };
    }

    /**
     * Returns whether the application has configured a read replica. The member's own options cannot tell, because the
     * target of a move also joins as a read replica.
     */
    private boolean wantsNoVote(String group) {
        try {
            return replicas.optionsOf(group).isReadReplica();
        } catch (RuntimeException e) {
            return true; // the answer with which a rebalance leaves the replica alone
        }
    }
}

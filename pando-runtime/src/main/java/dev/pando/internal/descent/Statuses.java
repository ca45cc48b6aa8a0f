package dev.pando.internal.descent;

import dev.pando.core.membership.ClusterId;
import dev.pando.core.membership.MemberId;
import dev.pando.internal.format.Roles;
import dev.pando.status.PeerReport;
import dev.pando.transport.Packet;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/** The statuses that an {@link AddressSweep} has collected, and what they show about each cluster. Not thread-safe. */
public final class Statuses {
    private final List<Packet.StatusReply> found = new ArrayList<>();

    public void add(Packet.StatusReply status) {
        found.add(status);
    }

    /** Returns whether a member has responded as part of a cluster. */
    public boolean hasMember(ClusterId cluster, MemberId member) {
        return from(cluster).anyMatch(status -> status.self().equals(member));
    }

    public boolean canCommit(ClusterId cluster) {
        return from(cluster).anyMatch(Packet.StatusReply::canCommit);
    }

    /** Returns whether a majority of the voters in the latest configuration has responded. It may lack a leader yet. */
    public boolean hasMajority(ClusterId cluster) {
        List<MemberId> voters = latestVoters(cluster);
        long responding = from(cluster)
                .map(Packet.StatusReply::self)
                .distinct()
                .filter(voters::contains)
                .count();
        return responding > voters.size() / 2;
    }

    boolean hasQuorum(ClusterId cluster) {
        return canCommit(cluster) || hasMajority(cluster);
    }

    /** Returns whether a cluster has sent a status, and no status shows a quorum. */
    boolean lacksQuorum(ClusterId cluster) {
        return from(cluster).findAny().isPresent() && !hasQuorum(cluster);
    }

    /** Returns whether a member of a cluster has a conflict with a rival on record. */
    boolean reportsConflict(ClusterId cluster, ClusterId rival) {
        return from(cluster).anyMatch(status -> reportsConflict(status, rival));
    }

    /** Returns whether the sender has a conflict with a rival on record, even a dismissed one. */
    public static boolean reportsConflict(Packet.StatusReply status, ClusterId rival) {
        return PeerReport.of(status).get(PeerReport.CONFLICTS).stream()
                .anyMatch(conflict -> conflict.rival().equals(rival));
    }

    private List<MemberId> latestVoters(ClusterId cluster) {
        List<Packet.MemberStatus> latestMembers = from(cluster)
                .max(Comparator.comparingLong(Packet.StatusReply::configurationIndex))
                .map(Packet.StatusReply::members)
                .orElse(List.of());
        return latestMembers.stream()
                .filter(member -> Roles.isVoter(member.role()))
                .map(Packet.MemberStatus::id)
                .toList();
    }

    private Stream<Packet.StatusReply> from(ClusterId cluster) {
        return found.stream().filter(status -> status.cluster().equals(cluster));
    }
}

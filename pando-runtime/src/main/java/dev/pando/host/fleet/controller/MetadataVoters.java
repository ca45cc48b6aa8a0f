package dev.pando.host.fleet.controller;

import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.pando.Status;
import dev.pando.core.membership.Change;
import dev.pando.core.membership.MemberId;
import dev.pando.core.membership.Reconfiguration;
import dev.pando.host.fleet.metadata.HostConditions;
import dev.pando.host.fleet.metadata.HostRecord;
import dev.pando.host.fleet.metadata.MetadataGroup;
import dev.pando.internal.UnknownAddress;
import dev.pando.internal.format.Roles;
import dev.pando.internal.loop.SingleFlight;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the voters of the fleet's metadata group. Every host has a replica of that group, but only one, three or five
 * of them vote. This class promotes and demotes replicas so that the voters are on healthy hosts that are not drained,
 * spread over the zones. It also removes the replicas of hosts that have left the fleet.
 *
 * <p>The controller calls it on the fleet's event loop, on each tick and before each round of an operation.
 */
final class MetadataVoters {
    /** For how many election timeouts a member may be impaired before it counts as lost. That allows for a restart. */
    private static final int GRACE_ELECTIONS = 10;

    private final Mandate mandate;
    private final SingleFlight change;

    /** Since when each member has been in a bad condition. */
    private final Map<MemberId, Long> impairedNanos = new HashMap<>();

    /** How suitable a member is as a voter, best first. */
    private enum Rank {
        PREFERRED,
        /** The member's host is drained, or the fleet does not list it. */
        LEAVING,
        /** The member has no address, or has been impaired for too long. */
        LOST
    }

    private record Candidate(
            MemberId id, String zone, Rank rank, boolean isImpaired, boolean isVoter, boolean isLeader) {}

    MetadataVoters(Mandate mandate) {
        this.mandate = mandate;
        this.change = new SingleFlight(this::change);
    }

    /** Reconfigures the group if necessary. The future holds false if that has failed. */
    CompletableFuture<Boolean> adjust() {
        return change.run();
    }

    private CompletableFuture<?> change() {
        Status status = mandate.group().member().status();
        if (!mandate.isValid()) {
            return completedFuture(true);
        }
        trackImpairments(status.members());
        List<Change> changes = planChanges(status.members());
        if (changes.isEmpty()) {
            return completedFuture(true);
        }
        Reconfiguration reconfiguration = new Reconfiguration(status.rosterIndex(), changes, /* isForced= */ false);
        return mandate.async().onLoop(mandate.group().member().reconfigureAsync(reconfiguration));
    }

    private void trackImpairments(List<Status.MemberStatus> members) {
        Set<MemberId> impaired = new HashSet<>();
        for (Status.MemberStatus member : members) {
            if (isImpaired(member)) {
                impaired.add(member.id());
                if (!UnknownAddress.is(member.address())) {
                    impairedNanos.putIfAbsent(member.id(), mandate.nowNanos());
                }
            }
        }
        impairedNanos.keySet().retainAll(impaired);
    }

    /** Returns whether a member is unreachable, unhealthy or out of disk space. */
    private static boolean isImpaired(Status.MemberStatus member) {
        return !MetadataGroup.conditionOf(member).equals(HostConditions.OK);
    }

    private List<Change> planChanges(List<Status.MemberStatus> members) {
        List<Candidate> candidates = new ArrayList<>();
        Set<MemberId> removable = new TreeSet<>();
        for (Status.MemberStatus member : members) {
            HostRecord host = mandate.state().hosts().get(member.address());
            Candidate candidate = describe(member, host);
            if (candidate.rank == Rank.LOST && host == null) {
                removable.add(member.id());
            }
            boolean mayBePromoted = host != null && host.isEnrolled() && !candidate.isImpaired;
            if (candidate.isVoter || mayBePromoted) {
                candidates.add(candidate);
            }
        }
        List<Candidate> chosen = choose(candidates, voterCount(candidates.size()));
        chosen.forEach(voter -> removable.remove(voter.id));

        List<Change> changes = new ArrayList<>();
        removable.forEach(id -> changes.add(new Change.Remove(id)));
        for (Candidate candidate : candidates) {
            boolean shouldVote = chosen.contains(candidate);
            if (shouldVote && !candidate.isVoter) {
                changes.add(new Change.Promote(candidate.id));
            } else if (!shouldVote && candidate.isVoter && !removable.contains(candidate.id)) {
                changes.add(new Change.Demote(candidate.id));
            }
        }
        return changes;
    }

    /** @param host null if the fleet lists no host at the member's address */
    private Candidate describe(Status.MemberStatus member, @Nullable HostRecord host) {
        String zone = host == null ? "" : host.zone();
        boolean isLeader = member.role().equals("leader");
        boolean isVoter = Roles.isVoter(member.role());
        return new Candidate(member.id(), zone, rankOf(member, host), isImpaired(member), isVoter, isLeader);
    }

    private Rank rankOf(Status.MemberStatus member, @Nullable HostRecord host) {
        Long sinceNanos = impairedNanos.get(member.id());
        long graceNanos = GRACE_ELECTIONS * mandate.electionNanos();
        boolean isGraceOver = sinceNanos != null && mandate.nowNanos() - sinceNanos > graceNanos;
        if (UnknownAddress.is(member.address()) || isGraceOver) {
            return Rank.LOST;
        }
        return host == null || host.isDrained() ? Rank.LEAVING : Rank.PREFERRED;
    }

    /** Returns the largest of five, three and one for which there are enough candidates and hosts. */
    private int voterCount(int candidates) {
        long undrainedHosts = mandate.state().hosts().values().stream()
                .filter(host -> !host.isDrained())
                .count();
        long available = Math.min(undrainedHosts, candidates);
        if (available >= 5) {
            return 5;
        }
        return available >= 3 ? 3 : 1;
    }

    /**
     * Chooses one voter at a time: by rank, and then from the zone with the fewest voters so far. Remaining ties go to
     * a present voter, then to a healthy member, and then to the leader.
     */
    private static List<Candidate> choose(List<Candidate> candidates, int count) {
        List<Candidate> chosen = new ArrayList<>();
        Comparator<Candidate> bestFirst = Comparator.comparing(Candidate::rank)
                .thenComparingLong(candidate -> countInZone(candidate.zone, chosen))
                .thenComparing(candidate -> !candidate.isVoter)
                .thenComparing(Candidate::isImpaired)
                .thenComparing(candidate -> !candidate.isLeader);
        while (chosen.size() < count) {
            Candidate best = candidates.stream()
                    .filter(candidate -> !chosen.contains(candidate))
                    .min(bestFirst)
                    .orElseThrow();
            chosen.add(best);
        }
        return chosen;
    }

    private static long countInZone(String zone, List<Candidate> voters) {
        return voters.stream().filter(voter -> voter.zone.equals(zone)).count();
    }
}

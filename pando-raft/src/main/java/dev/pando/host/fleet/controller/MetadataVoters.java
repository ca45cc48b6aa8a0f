package dev.pando.host.fleet.controller;

import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.pando.Status;
import dev.pando.core.membership.Change;
import dev.pando.core.membership.MemberId;
import dev.pando.core.membership.Reconfiguration;
import dev.pando.host.fleet.metadata.HostRecord;
import dev.pando.host.fleet.metadata.MetadataGroup;
import dev.pando.internal.UnknownAddress;
import dev.pando.internal.loop.SingleFlight;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;

/** Keeps one, three or five voters in the metadata group: on healthy hosts that are not drained, spread over zones. */
final class MetadataVoters {
    /** A voter keeps its vote through a restart. */
    private static final int GRACE_ELECTIONS = 10;

    private final Mandate mandate;
    private final SingleFlight change;

    /** Since when each member has been in a bad condition. */
    private final Map<MemberId, Long> impairedNanos = new HashMap<>();

    /** @param rank 0 for a member to prefer; 1 if its host is drained; 2 if it is lost */
    private record Candidate(
            MemberId id, String zone, int rank, boolean isImpaired, boolean isVoter, boolean isLeader) {}

    MetadataVoters(Mandate mandate) {
        this.mandate = mandate;
        this.change = new SingleFlight(this::change);
    }

    /** Returns whether the voters are as they should be afterwards. */
    CompletableFuture<Boolean> adjust() {
        return change.run();
    }

    private CompletableFuture<?> change() {
        Status status = mandate.group().member().status();
        if (!mandate.isValid()) {
            return completedFuture(true);
        }
        impairedNanos
                .keySet()
                .retainAll(status.members().stream()
                        .filter(member -> !MetadataGroup.conditionOf(member).equals("ok"))
                        .map(Status.MemberStatus::id)
                        .toList());
        List<Candidate> candidates = new ArrayList<>();
        Set<MemberId> removable = new TreeSet<>();
        for (Status.MemberStatus member : status.members()) {
            HostRecord host = mandate.state().hosts().get(member.address());
            boolean isImpaired = !MetadataGroup.conditionOf(member).equals("ok");
            boolean isLost = UnknownAddress.is(member.address())
                    || (isImpaired
                            && mandate.nowNanos() - impairedNanos.computeIfAbsent(member.id(), id -> mandate.nowNanos())
                                    > GRACE_ELECTIONS * mandate.electionNanos());
            boolean isLeader = member.role().equals("leader");
            boolean isVoter = isLeader || member.role().equals("voter");
            if (isLost && host == null) {
                removable.add(member.id());
            }
            if (isVoter || (host != null && host.isEnrolled() && !isImpaired)) {
                candidates.add(new Candidate(
                        member.id(),
                        host == null ? "" : host.zone(),
                        isLost ? 2 : host == null || host.isDrained() ? 1 : 0,
                        isImpaired,
                        isVoter,
                        isLeader));
            }
        }
        List<Candidate> chosen = choose(
                candidates,
                mandate.state().hosts().values().stream()
                        .filter(host -> !host.isDrained())
                        .count());
        chosen.forEach(voter -> removable.remove(voter.id));
        List<Change> changes = new ArrayList<>();
        removable.forEach(id -> changes.add(new Change.Remove(id)));
        candidates.stream()
                .filter(each -> each.isVoter != chosen.contains(each) && !removable.contains(each.id))
                .forEach(each -> changes.add(each.isVoter ? new Change.Demote(each.id) : new Change.Promote(each.id)));
        return changes.isEmpty()
                ? completedFuture(true)
                : mandate.async()
                        .onLoop(mandate.group()
                                .member()
                                .reconfigureAsync(new Reconfiguration(status.rosterIndex(), changes, false)));
    }

    private static List<Candidate> choose(List<Candidate> candidates, long hosts) {
        long available = Math.min(hosts, candidates.size());
        int count = available >= 5 ? 5 : available >= 3 ? 3 : 1;
        List<Candidate> chosen = new ArrayList<>();
        Comparator<Candidate> best = Comparator.comparingInt(Candidate::rank)
                .thenComparingLong(each -> chosen.stream()
                        .filter(other -> other.zone.equals(each.zone))
                        .count())
                .thenComparing(each -> !each.isVoter)
                .thenComparing(Candidate::isImpaired)
                .thenComparing(each -> !each.isLeader);
        while (chosen.size() < count) {
            chosen.add(candidates.stream()
                    .filter(each -> !chosen.contains(each))
                    .min(best)
                    .orElseThrow());
        }
        return chosen;
    }
}

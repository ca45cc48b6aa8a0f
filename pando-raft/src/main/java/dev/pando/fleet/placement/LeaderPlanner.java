package dev.pando.fleet.placement;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Plans the transfers that even out the number of leaders on each host. If a full host shares no group with an empty
 * one, leaderships shift along a shortest chain of hosts between them. The result is as even as the placement allows.
 */
public final class LeaderPlanner {
    private final Loads loads;
    private final List<Group> groups = new ArrayList<>();

    /** For a host and another host, the groups that the first leads and in which the second votes. */
    private final Map<String, Map<String, NavigableSet<Group>>> edges = new TreeMap<>();

    private static final class Group {
        /** A group that is transferred anyway comes first. */
        static final Comparator<Group> CHEAPEST =
                Comparator.comparing(Group::isUnchanged).thenComparing(group -> group.before.group());

        final Placement before;
        String leader;

        Group(Placement before, String leader) {
            this.before = before;
            this.leader = leader;
        }

        boolean isUnchanged() {
            return leader.equals(before.leader());
        }
    }

    private LeaderPlanner(List<Placement> placements, Collection<String> hosts) {
        loads = new Loads(hosts);
        for (Placement placement : placements) {
            String leader = placement.leader();
            if (leader != null) {
                loads.add(leader, 1);
                if (placement.mobility() == Placement.Mobility.FREE) {
                    Group group = new Group(placement, leader);
                    groups.add(group);
                    link(group);
                }
            }
        }
    }

    /** Returns the transfers between these hosts, in the order of the groups, at most one for each. */
    public static List<Move> plan(List<Placement> placements, Collection<String> hosts) {
        LeaderPlanner planner = new LeaderPlanner(placements, hosts);
        boolean hasShifted = true;
        while (hasShifted) {
            hasShifted = planner.loads.highestFirst().stream().anyMatch(planner::shiftFrom);
        }
        return planner.groups.stream()
                .filter(group -> !group.isUnchanged())
                .map(group ->
                        new Move(group.before.group(), Objects.requireNonNull(group.before.leader()), group.leader))
                .toList();
    }

    /** Searches breadth first for a host with at least two leaders fewer, and shifts one leadership towards it. */
    private boolean shiftFrom(String source) {
        Map<String, String> reachedFrom = new TreeMap<>(Map.of(source, source));
        List<String> level = List.of(source);
        while (!level.isEmpty()) {
            List<String> next = new ArrayList<>();
            for (String from : level) {
                edges.getOrDefault(from, Map.of()).forEach((to, shared) -> {
                    if (!shared.isEmpty() && reachedFrom.putIfAbsent(to, from) == null) {
                        next.add(to);
                    }
                });
            }
            Optional<String> target =
                    next.stream().filter(to -> loads.improves(source, to)).min(loads.order());
            if (target.isPresent()) {
                String to = target.get();
                while (!to.equals(source)) {
                    String from = Objects.requireNonNull(reachedFrom.get(to));
                    transfer(edge(from, to).first(), to);
                    to = from;
                }
                return true;
            }
            level = next;
        }
        return false;
    }

    private void transfer(Group group, String to) {
        group.before.voters().forEach(voter -> edge(group.leader, voter).remove(group));
        loads.add(group.leader, -1);
        group.leader = to;
        loads.add(to, 1);
        link(group);
    }

    private void link(Group group) {
        group.before.voters().stream().filter(loads::has).forEach(voter -> edge(group.leader, voter)
                .add(group));
    }

    private NavigableSet<Group> edge(String from, String to) {
        return edges.computeIfAbsent(from, unused -> new TreeMap<>())
                .computeIfAbsent(to, unused -> new TreeSet<>(Group.CHEAPEST));
    }
}

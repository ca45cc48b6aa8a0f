package dev.pando.host.fleet.placement;

import dev.pando.internal.argument.GroupNames;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Plans the transfers that even out the leaders of each sharded map, and then all leaders, as far as that keeps the
 * maps even. If a full host shares no group with an empty one, leaderships shift along a shortest chain of hosts between
 * them.
 *
 * <p>A <em>sharded map</em> is a key space that is divided over several groups. A host is "full" or "empty" here if it
 * leads many or few groups. The planner <em>shifts</em> leaderships in a model, and returns the net changes.
 */
public final class LeaderPlanner {
    private final Set<String> hosts;
    private final Loads loads = new Loads();
    private final List<Group> groups = new ArrayList<>();

    /** For a host and another host, the groups being balanced that the first leads and in which the second votes. */
    private final Map<String, Map<String, NavigableSet<Group>>> edges = new TreeMap<>();

    private static final class Group {
        /** A group that is transferred anyway comes first. */
        static final Comparator<Group> CHEAPEST =
                Comparator.comparing(Group::isUnchanged).thenComparing(group -> group.before.group());

        final Placement before;
        final String map;
        String leader;

        Group(Placement before, String leader) {
            this.before = before;
            this.map = GroupNames.mapOf(before.group());
            this.leader = leader;
        }

        boolean isUnchanged() {
            return leader.equals(before.leader());
        }
    }

    private LeaderPlanner(List<Placement> placements, Collection<String> hosts) {
        this.hosts = Set.copyOf(hosts);
        for (Placement placement : placements) {
            String leader = placement.leader();
            if (leader != null && this.hosts.contains(leader)) {
                Group group = new Group(placement, leader);
                loads.add(group.map, leader, 1);
                if (placement.mobility() == Placement.Mobility.FREE) {
                    groups.add(group);
                }
            }
        }
    }

    /** Returns the transfers between these hosts, in the order of the groups, at most one for each. */
    public static List<Move> plan(List<Placement> placements, Collection<String> hosts) {
        LeaderPlanner planner = new LeaderPlanner(placements, hosts);
        planner.groups.stream()
                .filter(group -> !group.map.isEmpty())
                .collect(Collectors.groupingBy(group -> group.map, TreeMap::new, Collectors.toList()))
                .forEach(planner::balance);
        planner.balance(Loads.TOTAL, planner.groups);
        return planner.groups.stream()
                .filter(group -> !group.isUnchanged())
                .map(group ->
                        new Move(group.before.group(), Objects.requireNonNull(group.before.leader()), group.leader))
                .toList();
    }

    private void balance(String map, List<Group> members) {
        edges.clear();
        members.forEach(this::link);
        boolean hasShifted = true;
        while (hasShifted) {
            hasShifted = false;
            List<String> sources = new ArrayList<>(edges.keySet());
            while (!sources.isEmpty()) {
                String source = Collections.max(sources, loads.order(map));
                if (shiftFrom(map, source)) {
                    hasShifted = true;
                } else {
                    sources.remove(source);
                }
            }
        }
    }

    /** Searches breadth first for a host with at least two leaders fewer, and shifts one leadership towards it. */
    private boolean shiftFrom(String map, String source) {
        // For each host that the search has reached, the group whose leadership would move there.
        Map<String, Group> reachedBy = new HashMap<>();
        List<String> level = List.of(source);
        while (!level.isEmpty()) {
            List<String> next = new ArrayList<>();
            for (String from : level) {
                edges.getOrDefault(from, Map.of()).forEach((to, shared) -> {
                    if (!to.equals(source) && !reachedBy.containsKey(to)) {
                        shared.stream()
                                .filter(group -> group.map.equals(map) || !loads.skews(group.map, from, to))
                                .findFirst()
                                .ifPresent(group -> {
                                    reachedBy.put(to, group);
                                    next.add(to);
                                });
                    }
                });
            }
            Optional<String> target =
                    next.stream().filter(to -> loads.improves(map, source, to)).min(loads.order(map));
            if (target.isPresent()) {
                // Walk back to the source. Each host in between gains one leadership and loses one.
                String to = target.get();
                while (!to.equals(source)) {
                    Group group = Objects.requireNonNull(reachedBy.get(to));
                    String from = group.leader;
                    transfer(group, to);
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
        loads.add(group.map, group.leader, -1);
        group.leader = to;
        loads.add(group.map, to, 1);
        link(group);
    }

    private void link(Group group) {
        group.before.voters().stream()
                .filter(hosts::contains)
                .forEach(voter -> edge(group.leader, voter).add(group));
    }

    private NavigableSet<Group> edge(String from, String to) {
        return edges.computeIfAbsent(from, unused -> new TreeMap<>())
                .computeIfAbsent(to, unused -> new TreeSet<>(Group.CHEAPEST));
    }
}

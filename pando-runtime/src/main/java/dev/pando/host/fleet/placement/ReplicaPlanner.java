package dev.pando.host.fleet.placement;

import dev.pando.NotDoneException;
import dev.pando.host.fleet.placement.Placement.Mobility;
import dev.pando.internal.argument.GroupNames;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Plans the moves that empty the drained hosts and spread the voters over the other hosts. The
 * {@linkplain dev.pando.host.fleet.placement package comment} defines the terms. The aims are, in order of priority:
 *
 * <ul>
 *   <li>Each group's voters are spread evenly over the zones.
 *   <li>Each sharded map's voters are spread evenly over the hosts.
 *   <li>All voters are spread evenly over the hosts.
 * </ul>
 *
 * <p>The planner works on a model, in which it <em>shifts</em> one voter at a time. It first shifts the voters off the
 * drained hosts. Each later shift improves one aim and harms no higher one, so planning ends. The plan is the
 * difference between each group's first and last placement, so no replica moves twice.
 *
 * <p>A <em>sharded map</em> is a key space that is divided over several groups. A host is <em>prepared</em> for a group
 * if an interrupted move has copied the data there, and <em>barred</em> if it cannot take a voter of the group.
 */
public final class ReplicaPlanner {
    /** Fixed, so that the same input always gives the same plan. */
    private static final long SHUFFLE_SEED = 0;

    private final List<Group> groups;
    private final Topology topology;
    private final List<String> hosts;
    private final boolean onlyDrains;
    private final Loads loads = new Loads();

    /**
     * For each host that may hold voters, how many more replicas it can take. A slot that this plan frees is not
     * counted, so that different groups can move in any order.
     */
    private final Map<String, Integer> freeSlots;

    private boolean hasShifted;

    /** What it costs to shift a voter off a host, cheapest first. */
    private enum LeavingCost {
        /** The voter is there only in the model, so its data must be copied anyway. */
        ALREADY_MOVING,
        FOLLOWER,
        LEADER
    }

    /** A group in the model: its real placement, and the hosts of its voters after the shifts so far. */
    private static final class Group {
        final Placement before;
        final String map;
        final List<String> voters;

        Group(Placement before) {
            this.before = before;
            this.map = GroupNames.mapOf(before.group());
            this.voters = new ArrayList<>(before.voters());
        }

        boolean fits(String host) {
            return !voters.contains(host) && !before.barred().contains(host);
        }

        boolean hasDataOn(String host) {
            return before.voters().contains(host) || before.prepared().contains(host);
        }

        int slotsNeededOn(String host) {
            return hasDataOn(host) ? 0 : 1;
        }

        LeavingCost costOfLeaving(String host) {
            if (host.equals(before.leader())) {
                return LeavingCost.LEADER;
            }
            return hasDataOn(host) ? LeavingCost.FOLLOWER : LeavingCost.ALREADY_MOVING;
        }
    }

    /** A host that gives voters away during one call of {@link #balance}, which tries each group and target once. */
    private final class Source {
        final String host;

        /** The groups whose voter may leave this host. */
        final List<Group> held = new ArrayList<>();

        /** The hosts that may still accept one of those voters. The source itself stays in the list. */
        final List<String> targets = new ArrayList<>(hosts);

        /** By target, the groups that have not been offered to it yet. */
        final Map<String, Iterator<Group>> untried = new HashMap<>();

        Source(String host) {
            this.host = host;
        }

        /** Breaks ties randomly: if all hosts gave away the same groups, the old and the new hosts would share none. */
        void sortCheapestFirst(Random random) {
            Collections.shuffle(held, random);
            held.sort(Comparator.comparing(group -> group.costOfLeaving(host)));
        }

        /** Shifts the cheapest voter that a target can accept. If there is none, that host is no longer a target. */
        void shiftOneTo(String to) {
            targets.remove(to);
            Iterator<Group> candidates = untried.computeIfAbsent(to, unused -> held.iterator());
            while (candidates.hasNext()) {
                Group group = candidates.next();
                if (isHarmless(group, host, to)) {
                    shift(group, host, to);
                    targets.add(to); // at the end, so that equal targets take turns
                    return;
                }
            }
        }
    }

    private ReplicaPlanner(List<Placement> placements, Topology topology, boolean onlyDrains) {
        this.groups = placements.stream().map(Group::new).toList();
        this.topology = topology;
        this.hosts = topology.hosts();
        this.freeSlots = new HashMap<>(topology.freeSlots());
        this.onlyDrains = onlyDrains;
        groups.forEach(group -> group.voters.forEach(host -> loads.add(group.map, host, 1)));
    }

    /**
     * Returns the moves, in the order of the groups. Planning on their result gives no moves, unless they have freed
     * slots on a full host.
     *
     * @param topology has no entry in its free slots for a drained host
     * @param onlyDrains whether only the voters on drained hosts move
     * @throws NotDoneException if a voter on a drained host has nowhere to go
     */
    public static List<Move> plan(
            List<Placement> placements, Topology topology, Collection<String> drained, boolean onlyDrains) {
        ReplicaPlanner planner = new ReplicaPlanner(placements, topology, onlyDrains);
        Map<String, List<Group>> maps = planner.groups.stream()
                .filter(group -> !group.map.isEmpty())
                .collect(Collectors.groupingBy(group -> group.map, TreeMap::new, Collectors.toList()));
        planner.groups.forEach(group -> planner.evacuate(group, drained));
        do {
            planner.hasShifted = false;
            planner.groups.forEach(planner::spreadOverZones);
            planner.groups.forEach(planner::usePreparedHosts);
            maps.forEach(planner::balance);
            planner.balance(Loads.TOTAL, planner.groups);
        } while (planner.hasShifted);
        return planner.moves();
    }

    private void evacuate(Group group, Collection<String> drained) {
        for (String from : group.before.voters()) {
            if (drained.contains(from) && group.before.mobility() != Mobility.FIXED) {
                String to = bestTarget(group, from).orElseThrow(() -> tooFewHosts(group, from));
                shift(group, from, to);
            }
        }
    }

    private NotDoneException tooFewHosts(Group group, String drained) {
        return new NotDoneException("Too few hosts would remain to drain " + drained + ": group '"
                + group.before.group() + "' has " + group.voters.size() + " voter(s), each on a host of its own, and"
                + " no further host is healthy and has capacity for one. Add a host with 'pando host --join "
                + (hosts.isEmpty() ? drained : hosts.get(0)) + "', and drain again.");
    }

    private void spreadOverZones(Group group) {
        List<String> fullestFirst =
                group.voters.stream().sorted(loads.order(group.map).reversed()).toList();
        for (String from : fullestFirst) {
            if (mayLeave(group, from) && zoneMatesNow(group, from) > 0) {
                bestTarget(group, from)
                        .filter(to -> zoneMatesAfter(group, from, to) < zoneMatesNow(group, from))
                        .ifPresent(to -> shift(group, from, to));
            }
        }
    }

    private Optional<String> bestTarget(Group group, String from) {
        return hosts.stream()
                .filter(to -> mayEnter(group, to))
                .min(Comparator.<String>comparingInt(to -> zoneMatesAfter(group, from, to))
                        .thenComparingInt(group::slotsNeededOn)
                        .thenComparing(loads.order(group.map)));
    }

    /** Completes the moves that an earlier run began, where they still help. */
    private void usePreparedHosts(Group group) {
        for (String to : group.before.prepared()) {
            group.voters.stream()
                    .filter(from -> loads.improves(group.map, from, to) && isHarmless(group, from, to))
                    .max(loads.order(group.map))
                    .ifPresent(from -> shift(group, from, to));
        }
    }

    /** Shifts one voter at a time from the fullest host to the emptiest that can take one. */
    private void balance(String map, List<Group> members) {
        Map<String, Source> sources = new TreeMap<>();
        for (Group group : members) {
            for (String host : group.voters) {
                if (mayLeave(group, host)) {
                    Source source = sources.computeIfAbsent(host, Source::new);
                    source.held.add(group);
                }
            }
        }
        Random random = new Random(SHUFFLE_SEED);
        sources.values().forEach(source -> source.sortCheapestFirst(random));
        Comparator<String> order = loads.order(map);
        while (!sources.isEmpty()) {
            Source from = Collections.max(sources.values(), Comparator.comparing(source -> source.host, order));
            String to = Collections.min(from.targets, order);
            if (loads.improves(map, from.host, to)) {
                from.shiftOneTo(to);
            } else {
                sources.remove(from.host);
            }
        }
    }

    /** Returns whether a shift is allowed, and makes neither the group's zones nor its sharded map less even. */
    private boolean isHarmless(Group group, String from, String to) {
        return mayLeave(group, from)
                && mayEnter(group, to)
                && !loads.skews(group.map, from, to)
                && zoneMatesAfter(group, from, to) <= zoneMatesNow(group, from);
    }

    /** Returns how many other voters of a group share a zone with its voter on a host. */
    private int zoneMatesNow(Group group, String host) {
        return topology.countInZoneOf(host, group.voters) - 1;
    }

    /** Returns how many other voters of a group would share a zone with a voter after its shift. */
    private int zoneMatesAfter(Group group, String from, String to) {
        int votersInZone = topology.countInZoneOf(to, group.voters);
        boolean includesShiftedVoter = topology.sharesZone(from, to);
        return includesShiftedVoter ? votersInZone - 1 : votersInZone;
    }

    /** Returns whether a voter may be shifted for balance. One that moves anyway may always go elsewhere instead. */
    private boolean mayLeave(Group group, String host) {
        if (!group.voters.contains(host) || !mayHoldVoters(host)) {
            return false;
        }
        boolean isFree = !onlyDrains && group.before.mobility() == Mobility.FREE;
        boolean movesAnyway = !group.before.voters().contains(host);
        return isFree || movesAnyway;
    }

    private boolean mayHoldVoters(String host) {
        return freeSlots.containsKey(host);
    }

    private boolean mayEnter(Group group, String host) {
        Integer slots = freeSlots.get(host);
        return slots != null && group.fits(host) && slots >= group.slotsNeededOn(host);
    }

    private void shift(Group group, String from, String to) {
        group.voters.set(group.voters.indexOf(from), to);
        loads.add(group.map, from, -1);
        loads.add(group.map, to, 1);
        freeSlots.computeIfPresent(from, (host, slots) -> slots + group.slotsNeededOn(host));
        freeSlots.computeIfPresent(to, (host, slots) -> slots - group.slotsNeededOn(host));
        hasShifted = true;
    }

    /** Pairs each host that a group has left in the model with a host that it has entered. */
    private List<Move> moves() {
        List<Move> moves = new ArrayList<>();
        for (Group group : groups) {
            // Voters on drained hosts go first: they may be dead, and moving a live one first would risk the quorum.
            List<String> sources = group.before.voters().stream()
                    .filter(host -> !group.voters.contains(host))
                    .sorted(Comparator.comparing(this::mayHoldVoters))
                    .toList();
            List<String> current = new ArrayList<>(group.before.voters());
            for (String from : sources) {
                // The group stays spread over the zones between its moves.
                current.remove(from);
                String to = group.voters.stream()
                        .filter(host -> !current.contains(host))
                        .min(Comparator.comparingInt(host -> topology.countInZoneOf(host, current)))
                        .orElseThrow();
                current.add(to);
                moves.add(new Move(group.before.group(), from, to));
            }
        }
        return moves;
    }
}

package dev.pando.fleet.placement;

import dev.pando.NotDoneException;
import dev.pando.fleet.placement.Placement.Mobility;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Plans the moves that empty the drained hosts and even out the number of voters on the others. It shifts one voter at
 * a time from the fullest to the emptiest host that can take one, and returns only the difference between each group's
 * first and last placement, so no replica moves twice.
 */
public final class ReplicaPlanner {
    private final List<Group> groups;
    private final Loads loads;
    private final boolean onlyDrains;

    /** For a source and a target, the groups that could move between them when last checked, cheapest first. */
    private final Map<List<String>, Queue<Group>> candidates = new HashMap<>();

    private static final class Group {
        final Placement before;
        final List<String> voters;

        Group(Placement before) {
            this.before = before;
            this.voters = new ArrayList<>(before.voters());
        }

        boolean fits(String host) {
            return !voters.contains(host) && !before.barred().contains(host);
        }

        /** Whether a voter on this host needs its data copied. */
        boolean needsCopy(String host) {
            return !before.voters().contains(host) && !before.prepared().contains(host);
        }

        /** Ranks a move by the copies that it adds, and then by whether it disturbs the leader. */
        int cost(String from, String to) {
            int copies = (needsCopy(to) ? 1 : 0) - (needsCopy(from) ? 1 : 0);
            return 2 * copies + (from.equals(before.leader()) ? 1 : 0);
        }
    }

    private ReplicaPlanner(List<Placement> placements, Collection<String> hosts, boolean onlyDrains) {
        this.groups = placements.stream().map(Group::new).toList();
        this.loads = new Loads(hosts);
        this.onlyDrains = onlyDrains;
        groups.forEach(group -> group.voters.forEach(host -> loads.add(host, 1)));
    }

    /**
     * Returns the moves, in the order of the groups.
     *
     * @param hosts the hosts that may receive voters; none of them drained
     * @param onlyDrains whether only the voters on drained hosts move
     * @throws NotDoneException if a voter on a drained host has nowhere to go
     */
    public static List<Move> plan(
            List<Placement> placements, Collection<String> hosts, Collection<String> drained, boolean onlyDrains) {
        ReplicaPlanner planner = new ReplicaPlanner(placements, hosts, onlyDrains);
        planner.groups.forEach(group -> planner.evacuate(group, drained));
        planner.groups.forEach(planner::usePreparedHosts);
        boolean hasShifted = true;
        while (hasShifted) {
            hasShifted = planner.shiftOne();
        }
        return planner.moves();
    }

    private void evacuate(Group group, Collection<String> drained) {
        if (group.before.mobility() == Mobility.FIXED) {
            return;
        }
        for (String from : group.before.voters()) {
            if (drained.contains(from)) {
                String to = loads.lowestFirst().stream()
                        .filter(group::fits)
                        .min(Comparator.comparing(group::needsCopy))
                        .orElseThrow(() -> tooFewHosts(group, from));
                shift(group, from, to);
            }
        }
    }

    private NotDoneException tooFewHosts(Group group, String drained) {
        return new NotDoneException("Too few hosts would remain to drain " + drained + ": group '"
                + group.before.group() + "' has " + group.voters.size() + " voter(s), each on a host of its own, and "
                + loads.lowestFirst().size() + " other host(s) respond. Nothing has changed. Start another host, and"
                + " add it to the client's addresses.");
    }

    /** Completes the moves that an earlier run began, where they still help. */
    private void usePreparedHosts(Group group) {
        for (String to : group.before.prepared()) {
            group.voters.stream()
                    .filter(from -> loads.improves(from, to) && mayMove(group, from, to))
                    .max(loads.order())
                    .ifPresent(from -> shift(group, from, to));
        }
    }

    private boolean shiftOne() {
        List<String> targets = loads.lowestFirst();
        for (String from : loads.highestFirst()) {
            for (String to : targets) {
                Group group = loads.improves(from, to) ? cheapest(from, to) : null;
                if (group != null) {
                    shift(group, from, to);
                    return true;
                }
            }
        }
        return false;
    }

    private @Nullable Group cheapest(String from, String to) {
        Queue<Group> known = candidates.getOrDefault(List.of(from, to), new ArrayDeque<>());
        for (Group group = known.poll(); group != null; group = known.poll()) {
            if (mayMove(group, from, to)) {
                return group;
            }
        }
        Queue<Group> found = groups.stream()
                .filter(group -> mayMove(group, from, to))
                .sorted(Comparator.comparingInt(group -> group.cost(from, to)))
                .collect(Collectors.toCollection(ArrayDeque::new));
        candidates.put(List.of(from, to), found);
        return found.poll();
    }

    /** A voter that moves anyway may always go elsewhere instead. */
    private boolean mayMove(Group group, String from, String to) {
        boolean isFree = !onlyDrains && group.before.mobility() == Mobility.FREE;
        return group.voters.contains(from)
                && group.fits(to)
                && (isFree || !group.before.voters().contains(from));
    }

    private void shift(Group group, String from, String to) {
        group.voters.set(group.voters.indexOf(from), to);
        loads.add(from, -1);
        loads.add(to, 1);
    }

    private List<Move> moves() {
        List<Move> moves = new ArrayList<>();
        for (Group group : groups) {
            // Voters on drained hosts go first: they may be dead, and moving a live one first would risk the quorum.
            List<String> sources = group.before.voters().stream()
                    .filter(host -> !group.voters.contains(host))
                    .sorted(Comparator.comparing(loads::has))
                    .toList();
            List<String> targets = group.voters.stream()
                    .filter(host -> !group.before.voters().contains(host))
                    .toList();
            for (int i = 0; i < sources.size(); i++) {
                moves.add(new Move(group.before.group(), sources.get(i), targets.get(i)));
            }
        }
        return moves;
    }
}

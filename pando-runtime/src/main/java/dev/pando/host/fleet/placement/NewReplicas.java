package dev.pando.host.fleet.placement;

import dev.pando.internal.argument.GroupNames;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;

/**
 * Chooses the hosts for the voters of new or growing groups. It prefers the zone with the fewest voters of the group,
 * then the host with the fewest voters of the same sharded map, and then the host with the fewest voters in all.
 *
 * <p>One instance serves one plan. It counts each choice, so that many new groups spread evenly. Not thread-safe.
 */
public final class NewReplicas {
    private final Topology topology;
    private final List<String> hosts;
    private final Map<String, Integer> freeSlots;
    private final Loads replicas = new Loads();
    private final Loads leaders = new Loads();

    public NewReplicas(List<Placement> existing, Topology topology) {
        this.topology = topology;
        this.hosts = topology.hosts();
        this.freeSlots = new HashMap<>(topology.freeSlots());
        for (Placement group : existing) {
            String map = GroupNames.mapOf(group.group());
            group.voters().forEach(host -> replicas.add(map, host, 1));
            if (group.leader() != null) {
                leaders.add(map, group.leader(), 1);
            }
        }
    }

    /**
     * Returns the hosts of further voters of a group; fewer than {@code count} if too few can take one.
     *
     * @param voters the hosts of its present voters; if there are none, the first host returned starts and leads it
     */
    public List<String> choose(String group, List<String> voters, Collection<String> barred, int count) {
        String map = GroupNames.mapOf(group);
        List<String> candidates = new ArrayList<>(hosts);
        candidates.removeIf(
                host -> voters.contains(host) || barred.contains(host) || freeSlots.getOrDefault(host, 0) <= 0);
        // Ties that always broke the same way would divide the hosts into sets that share no group.
        Collections.shuffle(candidates, new Random(group.hashCode()));
        List<String> allVoters = new ArrayList<>(voters);
        Comparator<String> byReplicas = Comparator.<String>comparingInt(host -> topology.countInZoneOf(host, allVoters))
                .thenComparing(replicas.order(map));
        Comparator<String> byLeaders = leaders.order(map);
        for (int i = 0; i < count && !candidates.isEmpty(); i++) {
            // Among equals, the first voter goes to the host that leads least. The others go to the hosts that lead
            // most, which keeps the remaining hosts available to lead the next groups.
            Comparator<String> tieBreak = allVoters.isEmpty() ? byLeaders : byLeaders.reversed();
            String host = Collections.min(candidates, byReplicas.thenComparing(tieBreak));
            candidates.remove(host);
            allVoters.add(host);
            replicas.add(map, host, 1);
            freeSlots.merge(host, -1, Integer::sum);
        }
        boolean isNewGroup = voters.isEmpty();
        if (isNewGroup && !allVoters.isEmpty()) {
            allVoters.sort(byLeaders);
            leaders.add(map, allVoters.get(0), 1);
        }
        return List.copyOf(allVoters.subList(voters.size(), allVoters.size()));
    }
}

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
 * Chooses the hosts of new voters, with the priorities of {@link ReplicaPlanner}, and counts each choice towards the
 * next. Not thread-safe.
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
        List<String> all = new ArrayList<>(voters);
        Comparator<String> byReplicas = Comparator.<String>comparingInt(host -> topology.countInZoneOf(host, all))
                .thenComparing(replicas.order(map));
        Comparator<String> byLeaders = leaders.order(map);
        for (int i = 0; i < count && !candidates.isEmpty(); i++) {
            // Followers go where the leaders are, which keeps the other hosts available to lead the next groups.
            String host = Collections.min(
                    candidates, byReplicas.thenComparing(all.isEmpty() ? byLeaders : byLeaders.reversed()));
            candidates.remove(host);
            all.add(host);
            replicas.add(map, host, 1);
            freeSlots.merge(host, -1, Integer::sum);
        }
        if (voters.isEmpty() && !all.isEmpty()) {
            all.sort(byLeaders);
            leaders.add(map, all.get(0), 1);
        }
        return List.copyOf(all.subList(voters.size(), all.size()));
    }
}

package dev.pando.fleet.placement;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;

/** Chooses the least loaded hosts for new replicas, and counts each choice towards the next. Not thread-safe. */
public final class NewReplicas {
    private final Loads replicas;
    private final Loads leaders;

    public NewReplicas(List<Placement> existing, Collection<String> hosts) {
        replicas = new Loads(hosts);
        leaders = new Loads(hosts);
        for (Placement group : existing) {
            group.voters().forEach(host -> replicas.add(host, 1));
            if (group.leader() != null) {
                leaders.add(group.leader(), 1);
            }
        }
    }

    /** Returns the hosts of a new group; fewer if there are too few. The first has the fewest leaders, and starts it. */
    public List<String> forNewGroup(int count) {
        List<String> chosen = new ArrayList<>(forGroup(count, List.of()));
        chosen.sort(leaders.order());
        if (!chosen.isEmpty()) {
            leaders.add(chosen.get(0), 1);
        }
        return Collections.unmodifiableList(chosen);
    }

    /** Returns the hosts of further replicas of a group; fewer if there are too few. */
    public List<String> forGroup(int count, Collection<String> excluded) {
        List<String> chosen = replicas.lowestFirst().stream()
                .filter(host -> !excluded.contains(host))
                .limit(count)
                .toList();
        chosen.forEach(host -> replicas.add(host, 1));
        return chosen;
    }
}

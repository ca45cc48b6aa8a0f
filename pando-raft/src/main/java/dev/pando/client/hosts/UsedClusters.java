package dev.pando.client.hosts;

import dev.pando.core.membership.ClusterId;
import dev.pando.host.fleet.protocol.Ownership;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The cluster that a client has last used for each name, so that it never goes back to a predecessor. Hosts that return
 * after a recovery may serve that predecessor until they meet a host with the record. Thread-safe.
 */
final class UsedClusters {
    /** Beyond this number, the name that was looked up longest ago is forgotten. */
    static final int MAX_NAMES = 65_536;

    /** A cluster, with what its host knew of the name. */
    record Use(ClusterId cluster, Ownership ownership) {
        /** An operator can give the name back to a predecessor. Only a later record that names this cluster shows that. */
        boolean supersedes(Use other) {
            if (other.cluster.equals(cluster)) {
                return false;
            }
            boolean isReversed = other.ownership.isNewerThan(ownership)
                    && other.ownership.superseded().contains(cluster);
            return ownership.superseded().contains(other.cluster)
                    ? !isReversed
                    : ownership.isNewerThan(other.ownership);
        }
    }

    private record OpenClient(Use use, Runnable disconnect) {}

    // Guarded by this.
    private final Map<String, Use> latest = new LinkedHashMap<>();
    private final Map<String, List<OpenClient>> openClients = new HashMap<>();

    /** Returns the cluster that the client has used, if that supersedes a candidate. */
    synchronized Optional<ClusterId> successorOf(String name, Use candidate) {
        return Optional.ofNullable(latest.get(name))
                .filter(used -> used.supersedes(candidate))
                .map(Use::cluster);
    }

    /**
     * Records the cluster that a group's client has chosen, and disconnects the open clients of its predecessors.
     *
     * @param disconnect identifies the group's client; must not block
     */
    synchronized void opened(String name, Use use, Runnable disconnect) {
        Use before = latest.remove(name);
        boolean knewMore =
                before != null && before.cluster.equals(use.cluster) && !use.ownership.isNewerThan(before.ownership);
        latest.put(name, knewMore ? before : use);
        if (latest.size() > MAX_NAMES) {
            latest.remove(latest.keySet().iterator().next());
        }
        List<OpenClient> open = openClients.computeIfAbsent(name, unused -> new ArrayList<>());
        List<OpenClient> superseded =
                open.stream().filter(client -> use.supersedes(client.use)).toList();
        superseded.forEach(client -> client.disconnect.run());
        open.removeAll(superseded);
        open.add(new OpenClient(use, disconnect));
    }

    synchronized void closed(String name, Runnable disconnect) {
        List<OpenClient> open = openClients.getOrDefault(name, new ArrayList<>());
        open.removeIf(client -> client.disconnect.equals(disconnect));
        if (open.isEmpty()) {
            openClients.remove(name);
        }
    }
}

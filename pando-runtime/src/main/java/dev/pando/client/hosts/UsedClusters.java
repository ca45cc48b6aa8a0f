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
 * Remembers which cluster a client has last used for each group name. Thread-safe.
 *
 * <p>A recovery gives a group's name to a new cluster, which <em>supersedes</em> the old one, its <em>predecessor</em>.
 * Lost hosts that return may serve the predecessor until they learn of the recovery. {@link GroupLookup} uses this
 * class so that a client that has used the new cluster never goes back to the old data.
 */
final class UsedClusters {
    /** Beyond this number, the name that was looked up longest ago is forgotten. */
    static final int MAX_NAMES = 65_536;

    /** A cluster, with what its host knew of the name. */
    record Use(ClusterId cluster, Ownership ownership) {
        /** Returns whether this cluster has taken the name from the other. */
        boolean supersedes(Use other) {
            if (other.cluster.equals(cluster)) {
                return false;
            }
            if (!ownership.superseded().contains(other.cluster)) {
                return ownership.isNewerThan(other.ownership);
            }
            // The other is a predecessor, but an operator may have given the name back to it since.
            boolean isReversed = other.ownership.isNewerThan(ownership)
                    && other.ownership.superseded().contains(cluster);
            return !isReversed;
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
        remember(name, use);
        List<OpenClient> open = openClients.computeIfAbsent(name, unused -> new ArrayList<>());
        List<OpenClient> superseded =
                open.stream().filter(client -> use.supersedes(client.use)).toList();
        superseded.forEach(client -> client.disconnect.run());
        open.removeAll(superseded);
        open.add(new OpenClient(use, disconnect));
    }

    private void remember(String name, Use use) {
        Use before = latest.remove(name); // so that the name moves to the end of the eviction order
        boolean addsNothing =
                before != null && before.cluster.equals(use.cluster) && !use.ownership.isNewerThan(before.ownership);
        latest.put(name, addsNothing ? before : use);
        if (latest.size() > MAX_NAMES) {
            String oldest = latest.keySet().iterator().next();
            latest.remove(oldest);
        }
    }

    /** Forgets the client that passed the same {@code disconnect} to {@link #opened}. */
    synchronized void closed(String name, Runnable disconnect) {
        List<OpenClient> open = openClients.getOrDefault(name, new ArrayList<>());
        open.removeIf(client -> client.disconnect.equals(disconnect));
        if (open.isEmpty()) {
            openClients.remove(name);
        }
    }
}

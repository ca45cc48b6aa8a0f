package dev.pando.host.mux;

import dev.pando.internal.channel.ClientShare;
import dev.pando.internal.channel.ClientShare.Resource;
import dev.pando.internal.limit.SharedBudget;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Divides a host's {@link Resource}s among its clients' links and its replicas. As in a {@link SharedBudget}, each may
 * take more only while it holds less than what is free: a link or a replica of the host's limit, and a replica of the
 * link's. Neither a greedy client nor a hung group therefore shuts out the others. Thread-safe.
 */
final class ClientBudgets {
    /** The host's limits are those of this many links. */
    private static final int LINKS_PER_HOST = 4;

    private static final int RESOURCES = Resource.values().length;

    // Guarded by this object, like all tallies.
    private final Tally host = new Tally();
    private final Map<GroupTransport, ReplicaTallies> replicas = new LinkedHashMap<>();

    /** An amount of each resource. */
    @SuppressWarnings("EnumOrdinal") // a map would box the amounts
    static final class Tally {
        private final long[] amounts = new long[RESOURCES];

        private long of(Resource resource) {
            return amounts[resource.ordinal()];
        }

        private void add(Resource resource, long amount) {
            amounts[resource.ordinal()] += amount;
        }

        private void subtract(Tally other) {
            Arrays.setAll(amounts, i -> amounts[i] - other.amounts[i]);
        }

        private boolean isEmpty() {
            for (long amount : amounts) {
                if (amount != 0) {
                    return false;
                }
            }
            return true;
        }
    }

    /** @param byLink by the link's own tally, what the replica holds for it; no value is empty */
    private record ReplicaTallies(Tally total, Map<Tally, Tally> byLink) {}

    /** @param link the tally of all that the link holds */
    ClientShare shareOf(Tally link, GroupTransport replica) {
        return new Holder(link, replica);
    }

    /** Returns all that a replica holds. Its transport must be closed. */
    synchronized void release(GroupTransport replica) {
        ReplicaTallies released = replicas.remove(replica);
        if (released != null) {
            host.subtract(released.total);
            released.byLink.forEach(Tally::subtract);
        }
    }

    /** One link's use of one replica. */
    private final class Holder implements ClientShare {
        private final Tally link;
        private final GroupTransport replica;

        private Holder(Tally link, GroupTransport replica) {
            this.link = link;
            this.replica = replica;
        }

        @Override
        public boolean hasCapacity(Resource resource) {
            synchronized (ClientBudgets.this) {
                ReplicaTallies tallies = replicas.get(replica);
                Tally own = tallies == null ? null : tallies.byLink.get(link);
                long freeOnHost = LINKS_PER_HOST * resource.linkLimit - host.of(resource);
                return (own == null ? 0 : own.of(resource)) < resource.linkLimit - link.of(resource)
                        && link.of(resource) < freeOnHost
                        && (tallies == null || tallies.total.of(resource) < freeOnHost);
            }
        }

        @Override
        public void add(Resource resource, long amount) {
            synchronized (ClientBudgets.this) {
                if (replica.isClosed()) {
                    return;
                }
                ReplicaTallies tallies = replicas.computeIfAbsent(
                        replica, unused -> new ReplicaTallies(new Tally(), new LinkedHashMap<>()));
                Tally own = tallies.byLink.computeIfAbsent(link, unused -> new Tally());
                own.add(resource, amount);
                link.add(resource, amount);
                tallies.total.add(resource, amount);
                host.add(resource, amount);
                if (own.isEmpty()) {
                    tallies.byLink.remove(link);
                }
                if (tallies.byLink.isEmpty()) {
                    replicas.remove(replica);
                }
            }
        }
    }
}

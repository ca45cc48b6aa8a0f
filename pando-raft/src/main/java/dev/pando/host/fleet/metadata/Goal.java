package dev.pando.host.fleet.metadata;

import dev.pando.core.membership.ClusterId;
import dev.pando.internal.argument.GroupNames;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/**
 * What an operation is to achieve. Components that its kind does not use are empty.
 *
 * @param clusters for a deletion, the only cluster to delete, if any; once it is recorded, all that were deleted.
 *     For a restore, the lost clusters that it replaces
 * @param hosts the hosts to empty
 * @param parallelism how many groups change at a time
 */
public record Goal(
        Kind kind,
        Set<String> names,
        int replicas,
        Map<String, Upload> backups,
        Set<ClusterId> clusters,
        List<String> hosts,
        int parallelism) {
    static final int MAX_NAMES = 65_536;
    private static final int MAX_PARALLELISM = 32;

    /** More would only keep more new groups awake, and make small hosts look stalled. */
    private static final int CREATION_PARALLELISM = 32;

    /** See {@link dev.pando.Fleet.Operation#kind}. */
    public enum Kind {
        CREATE,
        ENSURE,
        RESTORE,
        DELETE,
        DELETE_CLUSTER,
        DRAIN,
        REBALANCE,
        REPLACE
    }

    /** A backup that hosts keep until its operation has ended. */
    public record Upload(long id, List<String> hosts, long advanceIndexBy) {}

    public Goal {
        if (names.size() > MAX_NAMES) {
            throw new IllegalArgumentException("One call can name at most 65,536 groups, not " + names.size() + ".");
        }
        names.forEach(GroupNames::check);
        if (replicas < 1) {
            throw new IllegalArgumentException("A group needs at least 1 replica, not " + replicas + ".");
        }
        Objects.checkIndex(parallelism - 1, MAX_PARALLELISM);
    }

    /** Returns a goal of the kind CREATE or ENSURE. */
    public static Goal creation(Kind kind, Collection<String> names, int replicas) {
        return new Goal(
                kind, new LinkedHashSet<>(names), replicas, Map.of(), Set.of(), List.of(), CREATION_PARALLELISM);
    }

    public static Goal restore(Map<String, Upload> backups, int replicas) {
        return restore(backups, replicas, Set.of());
    }

    public static Goal restore(Map<String, Upload> backups, int replicas, Set<ClusterId> lost) {
        return new Goal(Kind.RESTORE, backups.keySet(), replicas, backups, lost, List.of(), 4);
    }

    public static Goal deletion(Collection<String> names) {
        return creation(Kind.DELETE, names, 1);
    }

    public static Goal deletion(String name, ClusterId cluster) {
        return creation(Kind.DELETE_CLUSTER, List.of(name), 1).with(Set.of(name), Set.of(cluster));
    }

    /** Returns a goal of the kind DRAIN, REBALANCE or REPLACE. */
    public static Goal moves(Kind kind, List<String> drained, int parallelism) {
        return new Goal(kind, Set.of(), 1, Map.of(), Set.of(), drained, parallelism);
    }

    public boolean creates() {
        return kind == Kind.CREATE || kind == Kind.ENSURE || kind == Kind.RESTORE;
    }

    public boolean deletes() {
        return kind == Kind.DELETE || kind == Kind.DELETE_CLUSTER;
    }

    public boolean movesReplicas() {
        return !creates() && !deletes();
    }

    Goal with(Set<String> newNames, Set<ClusterId> newClusters) {
        return new Goal(kind, newNames, replicas, backups, newClusters, hosts, parallelism);
    }

    String subject() {
        Collection<String> all = movesReplicas() ? hosts : names;
        return all.size() <= 3 ? String.join(", ", all) : all.iterator().next() + " and " + (all.size() - 1) + " more";
    }
}

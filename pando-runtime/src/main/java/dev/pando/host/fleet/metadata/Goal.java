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
 * What a fleet operation is to achieve, such as "create these groups" or "empty these hosts". The metadata stores the
 * goal, and the controller plans the steps from it. Collections that a kind does not use are empty.
 *
 * @param names the groups to create, restore or delete
 * @param replicas how many voters each created or restored group gets
 * @param backups for a restore, the backup of each name
 * @param clusters for a restore, the lost clusters that it replaces. For a submitted deletion, the only cluster to
 *     delete, if any. For a recorded deletion, all clusters that it has deleted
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

    /** Creating more groups at once would only keep more of them busy, and make small hosts look stalled. */
    private static final int CREATION_PARALLELISM = 32;

    private static final int RESTORE_PARALLELISM = 4;

    /** Fills {@link #replicas}, which must be positive, in a goal that creates nothing. */
    private static final int REPLICAS_UNUSED = 1;

    private static final int MAX_LISTED_SUBJECTS = 3;

    /** See {@link dev.pando.Fleet.Operation#kind}. */
    public enum Kind {
        /** Creates groups, and fails if one exists. */
        CREATE,
        /** Creates the groups that are missing, and adds voters to those that have too few. */
        ENSURE,
        /** Creates groups from backups. */
        RESTORE,
        /** Deletes the clusters that own the names. */
        DELETE,
        /** Deletes one cluster by its id, even if it does not own its name. */
        DELETE_CLUSTER,
        /** Moves all replicas off some hosts. */
        DRAIN,
        /** Evens out the replicas and the leaders over the hosts. */
        REBALANCE,
        /** Moves the replicas off a host that stays down. The controller starts this operation by itself. */
        REPLACE
    }

    /**
     * A backup that was uploaded to some hosts, which keep it until its operation has ended.
     *
     * @param advanceIndexBy how many log indexes the restored group skips
     */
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
        return forNames(kind, names, replicas);
    }

    private static Goal forNames(Kind kind, Collection<String> names, int replicas) {
        return new Goal(
                kind, new LinkedHashSet<>(names), replicas, Map.of(), Set.of(), List.of(), CREATION_PARALLELISM);
    }

    public static Goal restore(Map<String, Upload> backups, int replicas) {
        return restore(backups, replicas, Set.of());
    }

    public static Goal restore(Map<String, Upload> backups, int replicas, Set<ClusterId> lost) {
        return new Goal(Kind.RESTORE, backups.keySet(), replicas, backups, lost, List.of(), RESTORE_PARALLELISM);
    }

    public static Goal deletion(Collection<String> names) {
        return forNames(Kind.DELETE, names, REPLICAS_UNUSED);
    }

    public static Goal deletion(String name, ClusterId cluster) {
        return forNames(Kind.DELETE_CLUSTER, List.of(name), REPLICAS_UNUSED).with(Set.of(name), Set.of(cluster));
    }

    /** Returns a goal of the kind DRAIN, REBALANCE or REPLACE. */
    public static Goal moves(Kind kind, List<String> drained, int parallelism) {
        return new Goal(kind, Set.of(), REPLICAS_UNUSED, Map.of(), Set.of(), drained, parallelism);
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

    /** Names the hosts or groups for a list of operations: "a, b, c", or "a and 7 more". */
    String subject() {
        Collection<String> subjects = movesReplicas() ? hosts : names;
        if (subjects.size() <= MAX_LISTED_SUBJECTS) {
            return String.join(", ", subjects);
        }
        String first = subjects.iterator().next();
        return first + " and " + (subjects.size() - 1) + " more";
    }
}

package dev.pando.campaigns.disaster;

import static dev.pando.campaigns.disaster.FleetSite.SECOND;

import dev.pando.testkit.fault.OperatorCheck;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Checks {@code TheLastCopy}: a cluster that has acknowledged a write keeps a replica on some disk, if only in the
 * trash, until a deletion names it or the operator destroys that disk.
 */
final class LastCopyCheck {
    private static final long INTERVAL_NANOS = 2 * SECOND;

    private final FleetSite site;
    private final Oracle oracle;

    /** A host of each cluster that was on disk at the last check. */
    private Map<ClusterFacts, OperatedHost> holders = Map.of();

    LastCopyCheck(FleetSite site, Oracle oracle) {
        this.site = site;
        this.oracle = oracle;
    }

    void checkPeriodically() {
        check();
        site.schedule(INTERVAL_NANOS, this::checkPeriodically);
    }

    /** Runs an action of the operator. Replicas that the action destroys do not count as a violation. */
    void excuse(Runnable action) {
        check();
        action.run();
        holders = scan();
    }

    void check() {
        Map<ClusterFacts, OperatedHost> present = scan();
        holders.forEach((cluster, host) -> {
            boolean isGone = !present.containsKey(cluster) && !cluster.acknowledged.isEmpty();
            if (isGone && !cluster.hasLostOnlyVoter && !oracle.confirmations.has(Confirmations.Kind.DELETE, cluster)) {
                site.violated(OperatorCheck.THE_LAST_COPY.violation(
                        host + " has deleted the last replica of " + cluster + ", which no command has named"));
            }
        });
        holders = present;
    }

    /** Returns the workload's clusters that have data on some disk, each with one host that holds it. */
    private Map<ClusterFacts, OperatedHost> scan() {
        Map<ClusterFacts, OperatedHost> found = new LinkedHashMap<>();
        for (OperatedHost host : site.hosts()) {
            for (StoredReplica replica : StoredReplica.all(host.machine.disk())) {
                if (site.groups.contains(replica.group()) && replica.identity().hasHistory()) {
                    found.put(oracle.cluster(replica.group(), replica.cluster()), host);
                }
            }
        }
        return found;
    }
}

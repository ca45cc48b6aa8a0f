package dev.pando.testkit.disaster;

import static dev.pando.testkit.disaster.Site.SECOND;

import dev.pando.Fleet;
import dev.pando.core.membership.ClusterId;
import dev.pando.runtime.local.LocalMember;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** What one process of a host has been seen to do, and since when without interruption. */
final class HostWatch {
    final long startNanos;

    private final Map<ClusterFacts, Long> runsSince = new LinkedHashMap<>();
    private final Map<String, Long> listsSince = new HashMap<>();
    private final Map<ClusterId, Long> hasQuorumSince = new HashMap<>();
    private long metadataIndex = -1;
    private long changedNanos;

    HostWatch(long startNanos) {
        this.startNanos = startNanos;
    }

    void update(OperatedHost host, List<ClusterFacts> running, long nowNanos) {
        Optional<ClusterId> working = host.metadataMember()
                .filter(member -> member.readiness().isReady())
                .map(LocalMember::cluster);
        update(runsSince, running, nowNanos);
        update(hasQuorumSince, working.stream().toList(), nowNanos);
        if (host.directory.metadataIndex != metadataIndex) {
            metadataIndex = host.directory.metadataIndex;
            changedNanos = nowNanos;
        }
        // Describing the fleet is expensive, and its hosts change only just after the metadata.
        if (nowNanos - changedNanos < SECOND / 4) {
            Stream<Fleet.HostState> listed = host.fleet().stream().flatMap(fleet -> fleet.hosts().stream());
            update(listsSince, listed.map(Fleet.HostState::address).toList(), nowNanos);
        }
    }

    private static <K> void update(Map<K, Long> since, List<K> present, long nowNanos) {
        since.keySet().retainAll(present);
        present.forEach(key -> since.putIfAbsent(key, nowNanos));
    }

    long runsSince(ClusterFacts cluster) {
        return runsSince.getOrDefault(cluster, ClusterFacts.NEVER);
    }

    /** Returns since when the host's metadata has listed the other host's address. */
    long listsSince(OperatedHost other) {
        return listsSince.getOrDefault(other.address(), ClusterFacts.NEVER);
    }

    long hasQuorumSince(FleetFacts fleet) {
        return hasQuorumSince.getOrDefault(fleet.id, ClusterFacts.NEVER);
    }
}

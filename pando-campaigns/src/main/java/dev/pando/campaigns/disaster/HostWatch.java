package dev.pando.campaigns.disaster;

import static dev.pando.campaigns.disaster.FleetSite.SECOND;

import dev.pando.Fleet;
import dev.pando.core.membership.ClusterId;
import dev.pando.runtime.local.LocalMember;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A check may blame a host only if the host has had time to react. This class therefore records since when one process
 * of a host has been running each cluster, has known each other host, has had a quorum in the fleet's metadata
 * group, and has shown or not shown the alarm.
 *
 * <p>The {@link Oracle} updates it at every sample, and replaces it when the host restarts. Each query returns the
 * start of the current uninterrupted period, or {@link ClusterFacts#NEVER} if the condition does not hold now.
 */
final class HostWatch {
    private static final long NOT_SAMPLED = -1;

    /** For how long after a change of the metadata the list of hosts is read again. */
    private static final long REFRESH_NANOS = SECOND / 4;

    final long startNanos;

    private final Map<ClusterFacts, Long> runsSince = new LinkedHashMap<>();
    private final Map<String, Long> listsSince = new HashMap<>();
    private final Map<ClusterId, Long> hasQuorumSince = new HashMap<>();
    private final Map<Boolean, Long> alarmStateSince = new HashMap<>();
    private long metadataIndex = NOT_SAMPLED;
    private long metadataChangedNanos;

    HostWatch(long startNanos) {
        this.startNanos = startNanos;
    }

    void update(OperatedHost host, List<ClusterFacts> running, boolean hasAlarm, long nowNanos) {
        Optional<ClusterId> fleetWithQuorum = host.metadataMember()
                .filter(member -> member.readiness().isReady())
                .map(LocalMember::cluster);
        update(runsSince, running, nowNanos);
        update(hasQuorumSince, fleetWithQuorum.stream().toList(), nowNanos);
        update(alarmStateSince, List.of(hasAlarm), nowNanos);
        if (host.directory.metadataIndex != metadataIndex) {
            metadataIndex = host.directory.metadataIndex;
            metadataChangedNanos = nowNanos;
        }
        // Describing the fleet is expensive, and its hosts change only just after the metadata.
        if (nowNanos - metadataChangedNanos < REFRESH_NANOS) {
            Stream<Fleet.HostState> listed = host.fleet().stream().flatMap(fleet -> fleet.hosts().stream());
            update(listsSince, listed.map(Fleet.HostState::address).toList(), nowNanos);
        }
    }

    /** Forgets the keys that are no longer present, and starts a period for each new key. */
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

    long hasAlarmSince() {
        return alarmStateSince.getOrDefault(true, ClusterFacts.NEVER);
    }

    long lacksAlarmSince() {
        return alarmStateSince.getOrDefault(false, ClusterFacts.NEVER);
    }

    long hasQuorumSince(FleetFacts fleet) {
        return hasQuorumSince.getOrDefault(fleet.id, ClusterFacts.NEVER);
    }
}

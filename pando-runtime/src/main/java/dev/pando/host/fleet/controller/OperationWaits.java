package dev.pando.host.fleet.controller;

import dev.pando.Fleet;
import dev.pando.host.fleet.metadata.Goal;
import dev.pando.host.fleet.metadata.HostConditions;
import dev.pando.host.fleet.survey.Survey;
import dev.pando.internal.format.ListedState;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Decides how long an operation waits for the fleet. Many obstacles pass by themselves: a group elects a leader, or
 * a host restarts. An operation should outlast those, but fail promptly if waiting is unlikely to help.
 *
 * <p>Each {@link OperationRun} has one instance, and calls it on the fleet's event loop. The constants are in
 * election timeouts.
 */
final class OperationWaits {
    /** The wait for an obstacle when nothing suggests that it will pass. */
    private static final double BRIEF_ELECTIONS = 0.5;

    /** The wait for elections, joins and leaves to end. */
    private static final int SETTLE_ELECTIONS = 5;

    /** The wait for a failed host before moves go on without it, and for a host to clear a leftover replica. */
    private static final int RESTART_ELECTIONS = 20;

    /** The wait for a failed host, or a starting replica, that the operation cannot do without. */
    private static final int OUTAGE_ELECTIONS = 600;

    private final Mandate mandate;
    private final boolean isInherited;

    /** The hosts that have responded to one of this operation's surveys. */
    private final Set<String> respondedHosts = new HashSet<>();

    /** When each of the {@link #failedHosts} was first missed. */
    private final Map<String, Long> failedSinceNanos = new HashMap<>();

    /** When the operation was last {@linkplain #markActive active}. */
    private long activeNanos;

    /** Since when an obstacle has blocked the operation; null if none has since it last ran tasks. */
    private @Nullable Long blockedSinceNanos;

    /** @param isInherited whether an earlier controller may have begun the operation */
    OperationWaits(Mandate mandate, boolean isInherited) {
        this.mandate = mandate;
        this.isInherited = isInherited;
        this.activeNanos = mandate.nowNanos();
    }

    void recordRespondingHosts(Survey survey) {
        survey.census().found().forEach(host -> respondedHosts.add(host.address()));
    }

    /** Starts the waits again, because the operation has run tasks, or has had a good reason not to. */
    void markActive() {
        activeNanos = mandate.nowNanos();
    }

    void markUnblocked() {
        blockedSinceNanos = null;
    }

    boolean hasWaitedToSettle() {
        return hasElapsed(activeNanos, SETTLE_ELECTIONS);
    }

    /** Returns whether the wait has lasted long enough to show its reason to the operation's caller. */
    boolean isWorthReporting() {
        return hasElapsed(activeNanos, /* elections= */ 1);
    }

    /**
     * Notes which hosts have failed or returned, and returns whether one has failed so recently that it may restart.
     */
    boolean trackRestarts(Survey survey, Goal goal) {
        for (Fleet.HostState host : survey.hosts()) {
            if (host.condition().equals(HostConditions.OK)) {
                failedSinceNanos.remove(host.address());
            }
        }
        boolean hasRecentFailure = false;
        for (String host : failedHosts(survey, goal)) {
            long sinceNanos = failedSinceNanos.computeIfAbsent(host, unused -> mandate.nowNanos());
            if (!hasElapsed(sinceNanos, RESTART_ELECTIONS)) {
                hasRecentFailure = true;
            }
        }
        return hasRecentFailure;
    }

    /**
     * Notes that an obstacle blocks the operation, and returns whether the wait for it has timed out.
     *
     * @param hasBegun whether the operation may have run tasks already
     */
    boolean trackObstacle(Survey survey, Goal goal, boolean hasBegun) {
        boolean awaitsHost = hasBegun && !failedHosts(survey, goal).isEmpty();
        if (awaitsHost || hasStartingReplica(survey)) {
            blockedSinceNanos = mandate.nowNanos(); // this long wait does not count towards a shorter one that follows
            return hasElapsed(activeNanos, OUTAGE_ELECTIONS);
        }
        if (blockedSinceNanos == null) {
            blockedSinceNanos = mandate.nowNanos();
        }
        double elections = obstacleTimeout(survey, goal, hasBegun);
        return hasElapsed(activeNanos, elections) && hasElapsed(blockedSinceNanos, elections);
    }

    private static double obstacleTimeout(Survey survey, Goal goal, boolean hasBegun) {
        if (goal.names().stream().anyMatch(name -> hasLeftoverReplica(survey, name))) {
            return RESTART_ELECTIONS;
        }
        if (hasBegun || !survey.impaired().isEmpty()) {
            return SETTLE_ELECTIONS;
        }
        return BRIEF_ELECTIONS;
    }

    /** Returns whether a host still has a replica of a name that no cluster owns. */
    private static boolean hasLeftoverReplica(Survey survey, String name) {
        return survey.named(name).isEmpty() && !survey.reports(name).isEmpty();
    }

    private static boolean hasStartingReplica(Survey survey) {
        return survey.groups().stream()
                .filter(group -> group.leader() != null)
                .flatMap(group -> group.replicas().stream())
                .anyMatch(replica -> replica.state() == ListedState.STARTING);
    }

    /**
     * Returns the impaired hosts that the operation may have counted on: those that have responded to it, or any host
     * if an earlier controller began it. The operation does not need the hosts that it empties.
     *
     * <p>{@link Survey#impaired} defines which hosts are impaired.
     */
    private List<String> failedHosts(Survey survey, Goal goal) {
        return survey.impaired().stream()
                .map(Fleet.HostState::address)
                .filter(host -> isInherited || respondedHosts.contains(host))
                .filter(host -> !goal.hosts().contains(host))
                .toList();
    }

    private boolean hasElapsed(long sinceNanos, double elections) {
        return mandate.nowNanos() - sinceNanos >= elections * mandate.electionNanos();
    }
}

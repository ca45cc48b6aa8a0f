package dev.pando.host.fleet.controller;

import dev.pando.host.fleet.metadata.Command;
import dev.pando.host.fleet.metadata.Goal;
import dev.pando.host.fleet.metadata.GroupRecord;
import dev.pando.host.fleet.metadata.HostRecord;
import dev.pando.host.fleet.metadata.Metadata;
import dev.pando.host.fleet.protocol.Hosts;
import dev.pando.host.fleet.protocol.Request;
import dev.pando.host.fleet.survey.Census;
import dev.pando.internal.argument.Timeouts;
import dev.pando.internal.format.MemberState;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Watches the fleet's hosts for the {@link Controller}, on the fleet's event loop. Every host has a replica of the
 * metadata group, so that group's leader already knows which hosts respond. This class polls only the others:
 *
 * <ul>
 *   <li>A <em>suspect</em> is a host that the leader does not reach, or that has not enrolled. It is polled on every
 *       tick. If it stays down, an operation moves its replicas to other hosts.
 *   <li>A <em>lost</em> host, which was removed from the fleet, is polled less often. If it returns, it may not know
 *       any current host to contact.
 * </ul>
 *
 * <p>A polled host that responds is passed to {@link Invitations}.
 *
 * <p>A host has <em>enrolled</em> once it has reported its replicas. The metadata's <em>ledger</em> lists the lost
 * hosts, and the <em>invitations</em>: the merges that an operator has requested. An <em>orphan</em> is a stopped
 * cluster that does not own its name; its replicas are never moved.
 */
final class HostMonitor {
    private static final int REPLACE_PARALLELISM = 2;

    /** The least time between two attempts to replace a host. */
    private static final int REPLACE_RETRY_ELECTIONS = 60;

    private static final int LOST_POLL_ELECTIONS = 5;

    /** A smaller group has no quorum while one of its hosts is down, so it cannot replace that host. */
    private static final int MIN_REPLICAS_TO_REPLACE = 3;

    private static final int MIN_HOSTS_IN_OUTAGE = 2;

    private final Mandate mandate;

    /** How long a host may be down before its replicas are moved; null to never move them. */
    private final @Nullable Duration replaceAfter;

    private final Invitations invitations;
    private final Set<String> pollsInFlight = new HashSet<>();

    /** By address, when each host that is down first failed to respond. */
    private final Map<String, Long> downNanos = new TreeMap<>();

    /** By address, when the last replacement of each host that is down was started. */
    private final Map<String, Long> attemptNanos = new HashMap<>();

    /** When an {@linkplain #isOutage outage} was last seen. The wait before a replacement starts again from then. */
    private long outageNanos;

    private long ticks;
    private Set<String> previousInvitations = Set.of();

    HostMonitor(Mandate mandate, @Nullable Duration replaceAfter) {
        this.mandate = mandate;
        this.replaceAfter = replaceAfter;
        this.invitations = new Invitations(mandate);
        this.outageNanos = mandate.nowNanos();
    }

    void tick() {
        Set<String> suspects = unreachable();
        mandate.state().hosts().values().stream()
                .filter(host -> !host.isEnrolled())
                .forEach(host -> suspects.add(host.address()));
        downNanos.keySet().retainAll(suspects);
        attemptNanos.keySet().retainAll(downNanos.keySet());
        suspects.forEach(this::poll);
        if (ticks % LOST_POLL_ELECTIONS == 0) {
            mandate.state().ledger().ifPresent(ledger -> ledger.lostHosts().forEach(this::pollLost));
        }
        ticks++;
        if (replaceAfter != null && !downNanos.isEmpty()) {
            replaceOverdue(Timeouts.toNanos(replaceAfter));
        }
    }

    /** Starts a requested merge without waiting for a tick. */
    void onChange() {
        Set<String> invited = mandate.state()
                .ledger()
                .map(ledger -> ledger.invitations().keySet())
                .orElse(Set.of());
        for (String address : invited) {
            if (!previousInvitations.contains(address)) {
                poll(address);
            }
        }
        previousInvitations = invited;
    }

    /** Returns the hosts whose replicas of the metadata group are absent or unresponsive. */
    Set<String> unreachable() {
        Set<String> hosts = new TreeSet<>(mandate.state().hosts().keySet());
        mandate.group().member().status().members().stream()
                .filter(member -> !MemberState.UNREACHABLE.matches(member.state()))
                .forEach(member -> hosts.remove(member.address()));
        return hosts;
    }

    /** Asks all hosts about themselves, and waits only briefly for those that seem to be down. */
    CompletableFuture<Census> census() {
        Set<String> suspects = unreachable();
        Hosts bounded = mandate.hosts().within(mandate.async(), mandate.electionNanos() / 2);
        Hosts withShortTimeout = new Hosts() {
            @Override
            public <T> CompletableFuture<T> call(String address, Request<T> request) {
                // Only a suspect's first request has the short timeout. If it responds, the census calls it again.
                boolean isSuspect = suspects.remove(address);
                Hosts caller = isSuspect ? bounded : mandate.hosts();
                return caller.call(address, request);
            }
        };
        return Census.take(withShortTimeout, mandate.state().hosts().keySet(), host -> false);
    }

    private void pollLost(HostRecord lost) {
        String address = lost.address();
        if (mandate.state().hosts().containsKey(address) || pollsInFlight.contains(address)) {
            return;
        }
        pollsInFlight.add(address);
        mandate.probe()
                .apply(address)
                .thenCompose(host -> invitations.invite(address, host))
                .whenComplete((done, failure) -> pollsInFlight.remove(address));
    }

    private void poll(String address) {
        if (pollsInFlight.contains(address)) {
            return;
        }
        pollsInFlight.add(address);
        mandate.hosts()
                .call(address, new Request.Describe())
                .whenComplete((host, failure) -> {
                    if (failure == null) {
                        downNanos.remove(address);
                    } else {
                        downNanos.putIfAbsent(address, mandate.nowNanos());
                    }
                })
                .thenCompose(host -> invitations.invite(address, host))
                .whenComplete((done, failure) -> pollsInFlight.remove(address));
    }

    /**
     * Returns whether at least two hosts, and at least a third of all hosts, are down. That suggests a common cause,
     * such as a partition, so no host is replaced. Hosts that were emptied on purpose do not count.
     */
    boolean isOutage() {
        Metadata state = mandate.state();
        Set<String> down = unreachable();
        if (down.size() < MIN_HOSTS_IN_OUTAGE) {
            return false;
        }
        Set<String> withReplicas = state.allGroups()
                .filter(group -> !group.isOrphan())
                .flatMap(group -> group.hosts().stream())
                .collect(Collectors.toSet());
        long emptied = down.stream()
                .filter(host -> !withReplicas.contains(host) && isMeantToBeEmpty(host, state))
                .count();
        long downCount = down.size() - emptied;
        long hostCount = state.hosts().size() - emptied;
        return downCount >= MIN_HOSTS_IN_OUTAGE && 3 * downCount >= hostCount;
    }

    private static boolean isMeantToBeEmpty(String host, Metadata state) {
        return state.isDrained(host)
                || state.operations().values().stream()
                        .anyMatch(operation -> operation.goal().hosts().contains(host));
    }

    /** Starts to replace one host that has been down for {@code afterNanos}. One replacement runs at a time. */
    private void replaceOverdue(long afterNanos) {
        long now = mandate.nowNanos();
        Metadata state = mandate.state();
        if (isOutage()) {
            outageNanos = now;
        }
        boolean hadRecentOutage = now - outageNanos < afterNanos;
        boolean isReplacing =
                state.running().anyMatch(operation -> operation.goal().kind() == Goal.Kind.REPLACE);
        if (hadRecentOutage || isReplacing) {
            return;
        }
        List<String> targets = state.hosts().keySet().stream()
                .filter(host -> !downNanos.containsKey(host) && !state.isDrained(host))
                .toList();
        long retryNanos = Math.max(afterNanos, REPLACE_RETRY_ELECTIONS * mandate.electionNanos());
        for (Map.Entry<String, Long> down : downNanos.entrySet()) {
            String host = down.getKey();
            Long lastAttempt = attemptNanos.get(host);
            boolean isOverdue = now - down.getValue() >= afterNanos;
            boolean mayAttempt = lastAttempt == null || now - lastAttempt >= retryNanos;
            if (isOverdue && mayAttempt && hasMovableReplica(host, targets, state)) {
                attemptNanos.put(host, now);
                startReplacement(host, now - down.getValue());
                return;
            }
        }
    }

    /** Returns whether the host is in a group that is large enough, and that one of the targets could still join. */
    private static boolean hasMovableReplica(String host, List<String> targets, Metadata state) {
        return state.allGroups()
                .filter(group -> !group.isOrphan())
                .map(GroupRecord::hosts)
                .filter(groupHosts -> groupHosts.contains(host) && groupHosts.size() >= MIN_REPLICAS_TO_REPLACE)
                .anyMatch(groupHosts -> !groupHosts.containsAll(targets));
    }

    private void startReplacement(String host, long downtimeNanos) {
        long seconds = TimeUnit.NANOSECONDS.toSeconds(downtimeNanos);
        mandate.log().warn("Host {} has been down for {} s. Rebuilding its replicas on other hosts.", host, seconds);
        long token = mandate.random().getAsLong() | Long.MIN_VALUE; // an operation's token is negative
        Goal goal = Goal.moves(Goal.Kind.REPLACE, List.of(host), REPLACE_PARALLELISM);
        mandate.submit(new Command.Submit(token, goal));
    }
}

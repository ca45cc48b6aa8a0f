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
 * Polls the hosts that are not enrolled, or that the metadata group does not reach. It invites those that respond, and
 * replaces those that stay down. It also looks for lost hosts now and then, which may not know whom to ask
 * when they return. Apart from that, a healthy fleet causes no requests.
 */
final class HostMonitor {
    private static final int REPLACE_PARALLELISM = 2;

    /** The least time between two attempts to replace a host. */
    private static final int REPLACE_RETRY_ELECTIONS = 60;

    private static final int LOST_POLL_ELECTIONS = 5;

    private final Mandate mandate;
    private final @Nullable Duration replaceAfter;
    private final Invitations invitations;
    private final Set<String> polled = new HashSet<>();

    /** By address, when each host that is down first failed to respond. */
    private final Map<String, Long> downNanos = new TreeMap<>();

    private final Map<String, Long> attemptNanos = new HashMap<>();

    /** When many hosts were last down. Those that return late get the whole time again. */
    private long outageNanos;

    private long ticks;
    private Set<String> knownInvitations = Set.of();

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
        suspects.stream().filter(polled::add).forEach(this::poll);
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
            if (!knownInvitations.contains(address) && !polled.contains(address)) {
                polled.add(address);
                poll(address);
            }
        }
        knownInvitations = invited;
    }

    /** Returns the hosts whose replicas of the metadata group are absent or unresponsive. */
    Set<String> unreachable() {
        Set<String> hosts = new TreeSet<>(mandate.state().hosts().keySet());
        mandate.group().member().status().members().stream()
                .filter(member -> !member.state().equals("unreachable"))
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
                boolean isSuspect = suspects.remove(address);
                return (isSuspect ? bounded : mandate.hosts()).call(address, request);
            }
        };
        return Census.take(withShortTimeout, mandate.state().hosts().keySet(), host -> false);
    }

    private void pollLost(HostRecord lost) {
        String address = lost.address();
        if (mandate.state().hosts().containsKey(address) || polled.contains(address)) {
            return;
        }
        polled.add(address);
        mandate.probe()
                .apply(address)
                .thenCompose(host -> invitations.invite(address, host))
                .whenComplete((done, failure) -> polled.remove(address));
    }

    private void poll(String address) {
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
                .whenComplete((done, failure) -> polled.remove(address));
    }

    /** Returns whether several hosts, and a third of all, are down. One that has been emptied no longer counts. */
    boolean isOutage() {
        Metadata state = mandate.state();
        Set<String> down = unreachable();
        if (down.size() < 2) {
            return false;
        }
        Set<String> used = state.allGroups()
                .filter(group -> !group.isOrphan())
                .flatMap(group -> group.hosts().stream())
                .collect(Collectors.toSet());
        long emptied = down.stream()
                .filter(host -> !used.contains(host)
                        && (state.isDrained(host)
                                || state.operations().values().stream()
                                        .anyMatch(operation ->
                                                operation.goal().hosts().contains(host))))
                .count();
        return down.size() - emptied > 1
                && 3 * (down.size() - emptied) >= state.hosts().size() - emptied;
    }

    private void replaceOverdue(long afterNanos) {
        long now = mandate.nowNanos();
        Metadata state = mandate.state();
        if (isOutage()) {
            outageNanos = now;
        }
        if (now - outageNanos < afterNanos
                || state.running().anyMatch(operation -> operation.goal().kind() == Goal.Kind.REPLACE)) {
            return;
        }
        List<String> spare = state.hosts().keySet().stream()
                .filter(host -> !downNanos.containsKey(host) && !state.isDrained(host))
                .toList();
        for (Map.Entry<String, Long> down : downNanos.entrySet()) {
            String host = down.getKey();
            Long attempt = attemptNanos.get(host);
            if (now - down.getValue() >= afterNanos
                    && (attempt == null
                            || now - attempt >= Math.max(afterNanos, REPLACE_RETRY_ELECTIONS * mandate.electionNanos()))
                    && state.allGroups()
                            .filter(group -> !group.isOrphan())
                            .map(GroupRecord::hosts)
                            .anyMatch(hosts -> hosts.contains(host) && hosts.size() > 2 && !hosts.containsAll(spare))) {
                mandate.log()
                        .warn(
                                "Host {} has been down for {} s. Rebuilding its replicas on other hosts.",
                                host,
                                TimeUnit.NANOSECONDS.toSeconds(now - down.getValue()));
                attemptNanos.put(host, now);
                mandate.submit(new Command.Submit(
                        mandate.random().getAsLong() | Long.MIN_VALUE,
                        Goal.moves(Goal.Kind.REPLACE, List.of(host), REPLACE_PARALLELISM)));
                return;
            }
        }
    }
}

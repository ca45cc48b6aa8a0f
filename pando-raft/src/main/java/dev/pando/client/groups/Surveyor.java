package dev.pando.client.groups;

import dev.pando.InterruptedOperationException;
import dev.pando.NoLeaderException;
import dev.pando.NotDoneException;
import dev.pando.internal.Failures;
import dev.pando.internal.Futures;
import dev.pando.internal.GroupNames;
import dev.pando.internal.UnknownAddress;
import dev.pando.transport.HostPacket;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Asks every host that it can find for its replicas. Blocks the calling thread. Thread-safe. */
final class Surveyor {
    private static final int MAX_REPLICAS_PER_HOST = 1_000_000;
    private static final long FIRST_BACK_OFF_MS = 50;
    private static final long LAST_BACK_OFF_MS = 1_600;

    private final HostAccess hosts;
    private final AbandonedRequests abandoned;
    private final List<String> given;

    /** @param given the addresses that the user named */
    Surveyor(HostAccess hosts, AbandonedRequests abandoned, List<String> given) {
        this.hosts = hosts;
        this.abandoned = abandoned;
        this.given = given;
    }

    /** Returns a surveyor to which the user has named further hosts. */
    Surveyor including(List<String> more) {
        return new Surveyor(
                hosts, abandoned, Stream.concat(given.stream(), more.stream()).toList());
    }

    /**
     * Surveys without waiting for abandoned requests.
     *
     * @throws NoLeaderException if no host responds
     */
    Survey takeForListing() {
        hosts.checkMayBlock();
        return take(new LinkedHashMap<>());
    }

    /** Waits for abandoned requests, and then surveys. */
    Survey takeForPlan() {
        return takeWhenNone(group -> false);
    }

    /** Asks one host for its advertised address. */
    String addressOf(String host) {
        hosts.checkMayBlock();
        return await(hosts.list(host, "")).address();
    }

    /** Like {@link #takeForPlan}, but repeats the survey for up to about three seconds while any group matches. */
    Survey takeWhenNone(Predicate<GroupView> isTransient) {
        hosts.checkMayBlock();
        Object unusedResult = await(abandoned.whenDoneOrTimedOut());
        Map<String, String> failures = new LinkedHashMap<>(); // a dead host costs one timeout, not one in each round
        Survey survey = take(failures);
        for (long delayMs = FIRST_BACK_OFF_MS;
                delayMs <= LAST_BACK_OFF_MS && survey.groups().stream().anyMatch(isTransient);
                delayMs *= 2) {
            Object unused = await(hosts.after(delayMs));
            survey = take(failures);
        }
        return survey;
    }

    private Survey take(Map<String, String> failures) {
        Map<String, Survey.Response> responses = new LinkedHashMap<>();
        Set<String> seen = new LinkedHashSet<>(failures.keySet());
        List<String> round = unseen(given.stream(), seen);
        do {
            Map<String, CompletableFuture<HostPacket.ReplicaPage>> firstPages = new LinkedHashMap<>();
            round.forEach(address -> firstPages.put(address, hosts.list(address, "")));
            List<Survey.Response> fresh = new ArrayList<>();
            firstPages.forEach((address, page) -> {
                try {
                    Survey.Response response = readAll(address, await(page));
                    responses.put(address, response);
                    fresh.add(response);
                    seen.add(response.address());
                } catch (NoLeaderException e) {
                    failures.put(address, Failures.messageOf(e));
                }
            });
            round = unseen(Stream.concat(hosts.known().stream(), fresh.stream().flatMap(Surveyor::mentioned)), seen);
        } while (!round.isEmpty());
        if (responses.isEmpty()) {
            throw new NoLeaderException(String.join(" ", failures.values()) + " Retry when a host is up.");
        }
        hosts.learn(responses.keySet());
        Set<String> unnamed = new LinkedHashSet<>(failures.keySet());
        responses.values().stream().flatMap(Surveyor::mentioned).forEach(unnamed::remove);
        hosts.recordFailures(unnamed);
        return new Survey(given, responses, failures);
    }

    private static List<String> unseen(Stream<String> addresses, Set<String> seen) {
        List<String> added = new ArrayList<>();
        addresses.forEachOrdered(address -> {
            if (seen.size() < HostPacket.MAX_HOSTS && seen.add(address)) {
                added.add(address);
            }
        });
        return added;
    }

    private static Stream<String> mentioned(Survey.Response response) {
        return Stream.concat(
                response.replicas().stream()
                        .flatMap(replica -> replica.roster().stream())
                        .map(entry -> entry.server().address())
                        .filter(address -> !UnknownAddress.is(address)),
                response.connectedHosts().stream());
    }

    private Survey.Response readAll(String address, HostPacket.ReplicaPage first) {
        List<HostPacket.Replica> replicas = new ArrayList<>();
        String last = "";
        HostPacket.ReplicaPage page = first;
        while (true) {
            for (HostPacket.Replica replica : page.replicas()) {
                if (!GroupNames.isValid(replica.group()) || replica.group().compareTo(last) <= 0) {
                    throw invalid(address);
                }
                last = replica.group();
                replicas.add(replica);
            }
            if (page.isLast()) {
                return new Survey.Response(first.address(), first.connectedHosts(), replicas);
            }
            if (page.replicas().isEmpty() || replicas.size() > MAX_REPLICAS_PER_HOST) {
                throw invalid(address);
            }
            page = await(hosts.list(address, last));
        }
    }

    private static NotDoneException invalid(String address) {
        return new NotDoneException("Host " + address + " sent an invalid list of replicas. Check its version.");
    }

    /** Needs no timeout of its own, because each request has one. */
    private static <T> T await(CompletableFuture<T> future) {
        return Futures.await(
                future,
                Long.MAX_VALUE,
                () -> new NoLeaderException("The hosts did not respond."),
                e -> new InterruptedOperationException("The thread was interrupted while waiting for the hosts.", e));
    }
}

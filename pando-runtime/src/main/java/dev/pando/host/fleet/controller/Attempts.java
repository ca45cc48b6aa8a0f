package dev.pando.host.fleet.controller;

import dev.pando.ClosedException;
import dev.pando.GroupExistsException;
import dev.pando.NoLeaderException;
import dev.pando.host.fleet.plan.Task;
import dev.pando.host.fleet.protocol.Hosts;
import dev.pando.internal.Failures;
import dev.pando.internal.command.QueryFailures;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Decides when an operation stops retrying. A task that fails is planned again in the next round, so each group has a
 * budget, and each failure uses up a part of it. A group whose budget is spent is <em>given up</em>.
 *
 * <p>A <em>rejection</em> is a failure that is not {@linkplain Hosts#isTransient transient}. This class also remembers
 * which hosts have rejected a step, so that later plans avoid them. Each {@link OperationRun} has one instance, and
 * calls it on the fleet's event loop.
 */
final class Attempts {
    private static final int BUDGET = 30;

    /** Allows three attempts for a task that is rejected. */
    private static final int REJECTION_COST = 10;

    /** The cost of a timeout, or of losing a race for the group's name. */
    private static final int TRANSIENT_COST = 1;

    /** By how many the groups that are given up may outnumber the completed tasks. */
    private static final int MAX_EXCESS_GIVEN_UP = 16;

    /** By group, how much of its budget is spent. */
    private final Map<String, Integer> spent = new HashMap<>();

    /** By group, the hosts that have rejected a step. */
    private final Map<String, Set<String>> failedHosts = new HashMap<>();

    /** By group, the last failure. */
    private final Map<String, RuntimeException> failures = new LinkedHashMap<>();

    /** By host, its first rejection since it last completed a step. */
    private final Map<String, String> rejections = new TreeMap<>();

    void completed(Task task) {
        task.steps().forEach(step -> rejections.remove(step.host()));
    }

    /** Names the hosts that were passed over, which an operation that succeeds would otherwise hide. */
    List<String> warnings() {
        return rejections.entrySet().stream()
                .map(host ->
                        "Host " + host.getKey() + " was passed over, because it rejected a step: " + host.getValue())
                .toList();
    }

    void stepFailed(Task.Step step, RuntimeException failure) {
        if (!Hosts.isTransient(failure)) {
            Set<String> hosts = failedHosts.computeIfAbsent(step.request().group(), group -> new TreeSet<>());
            hosts.add(step.host());
            rejections.putIfAbsent(step.host(), Failures.messageOf(failure));
        }
    }

    void failed(Task task, RuntimeException failure) {
        boolean isTransient = Hosts.isTransient(failure) || failure instanceof GroupExistsException;
        int cost = isTransient ? TRANSIENT_COST : REJECTION_COST;
        spent.merge(task.group(), cost, Integer::sum);
        failures.put(task.group(), failureForCaller(task, failure));
    }

    private static RuntimeException failureForCaller(Task task, RuntimeException failure) {
        // To the operation's caller, a ClosedException would mean that its own client is closed.
        Class<?> type = failure instanceof ClosedException ? NoLeaderException.class : failure.getClass();
        String message = "Could not " + task.purpose() + ": " + Failures.messageOf(failure);
        return QueryFailures.recreate("A step", type.getName(), message, /* index= */ 0);
    }

    boolean isGivenUp(String group) {
        return spent.getOrDefault(group, 0) >= BUDGET;
    }

    /** Returns whether so many groups are given up that the others would fail too, each after its own timeouts. */
    boolean isHopeless(int completed) {
        long givenUp = failures.keySet().stream().filter(this::isGivenUp).count();
        return givenUp > completed + MAX_EXCESS_GIVEN_UP;
    }

    Map<String, Set<String>> failedHosts() {
        return failedHosts;
    }

    /** Returns why the first group that was given up has failed. */
    Optional<RuntimeException> failure() {
        return failures.entrySet().stream()
                .filter(entry -> isGivenUp(entry.getKey()))
                .map(Map.Entry::getValue)
                .findFirst();
    }
}

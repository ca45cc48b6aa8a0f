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

/** Counts an operation's failures by group, and gives a group up after too many. */
final class Attempts {
    private static final int BUDGET = 30;

    /** A rejection is retried twice, on other hosts if there are any. A timeout or a lost race costs 1. */
    private static final int REJECTION_COST = 10;

    private final Map<String, Integer> spent = new HashMap<>();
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
            failedHosts
                    .computeIfAbsent(step.request().group(), group -> new TreeSet<>())
                    .add(step.host());
            rejections.putIfAbsent(step.host(), Failures.messageOf(failure));
        }
    }

    void failed(Task task, RuntimeException failure) {
        spent.merge(
                task.group(),
                Hosts.isTransient(failure) || failure instanceof GroupExistsException ? 1 : REJECTION_COST,
                Integer::sum);
        String type = (failure instanceof ClosedException ? NoLeaderException.class : failure.getClass()).getName();
        failures.put(
                task.group(),
                QueryFailures.recreate(
                        "A step", type, "Could not " + task.purpose() + ": " + Failures.messageOf(failure), 0));
    }

    boolean isGivenUp(String group) {
        return spent.getOrDefault(group, 0) >= BUDGET;
    }

    /** Returns whether so many groups are given up that the others would fail too, each after its own timeouts. */
    boolean isHopeless(int completed) {
        return failures.keySet().stream().filter(this::isGivenUp).count() > 16 + completed;
    }

    Map<String, Set<String>> failedHosts() {
        return failedHosts;
    }

    /** Returns why the first group that was given up has failed. */
    Optional<RuntimeException> failure() {
        return failures.entrySet().stream()
                .filter(each -> isGivenUp(each.getKey()))
                .map(Map.Entry::getValue)
                .findFirst();
    }
}

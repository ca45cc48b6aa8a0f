package dev.pando.lab.chaos;

import dev.pando.lab.chaos.Call.Outcome;
import dev.pando.lab.chaos.MapCall.Kind;
import dev.pando.testkit.oracle.Counterexample;
import dev.pando.testkit.oracle.History;
import dev.pando.testkit.oracle.Linearizability;
import dev.pando.testkit.oracle.Operation;
import dev.pando.testkit.oracle.Result;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Checks the calls on one map or shard: each key's history must be linearizable, and the versions that the map
 * reports must correspond one to one to values, since no value is put twice.
 */
final class MapChecker {
    private final List<String> violations = new ArrayList<>();

    private MapChecker() {}

    /** Checks the calls of a run. */
    static MapChecker of(Collection<MapCall> calls) {
        MapChecker checker = new MapChecker();
        Map<Long, Long> values = checker.valuesByVersion(calls);
        checker.checkRejections(calls, values);
        Map<String, List<MapCall>> byKey = new LinkedHashMap<>();
        calls.forEach(call ->
                byKey.computeIfAbsent(call.key(), key -> new ArrayList<>()).add(call));
        byKey.values()
                .forEach(ofKey ->
                        checker.checkKey(Histories.of(ofKey, MapChecker::operation, call -> resultOf(call, values))));
        return checker;
    }

    /** The violations found, one sentence each. */
    List<String> violations() {
        return List.copyOf(violations);
    }

    /** Checks one key's history. A key is a register, so the check is always conclusive. */
    private void checkKey(History history) {
        Counterexample why = Linearizability.check(history).counterexample();
        if (why != null) {
            violations.add(why.sentence());
        }
    }

    /** Maps each version that a client saw to its value, and checks that the mapping is one to one. */
    private Map<Long, Long> valuesByVersion(Collection<MapCall> calls) {
        Map<Long, Long> values = new HashMap<>();
        Map<Long, Long> versions = new HashMap<>();
        for (MapCall call : calls) {
            if (call.outcome() == Outcome.OK && call.version() != MapCall.NO_VERSION) {
                Long value = values.putIfAbsent(call.version(), call.value());
                Long version = versions.putIfAbsent(call.value(), call.version());
                if (value != null && value != call.value()) {
                    violations.add(String.format(
                            Locale.ROOT,
                            "version %d of key %s was reported for two values, %d and %d",
                            call.version(),
                            call.key(),
                            value,
                            call.value()));
                } else if (version != null && version != call.version()) {
                    violations.add(String.format(
                            Locale.ROOT,
                            "value %d of key %s was put twice, as version %d and as version %d",
                            call.value(),
                            call.key(),
                            version,
                            call.version()));
                }
            }
        }
        values.put(MapCall.NO_VERSION, MapCall.ABSENT);
        return values;
    }

    /** Checks that no compare-and-set was rejected while reporting the very value that it expected. */
    private void checkRejections(Collection<MapCall> calls, Map<Long, Long> values) {
        for (MapCall call : calls) {
            Long held = conflictingValue(call, values);
            if (held != null && held == call.expected()) {
                violations.add(String.format(
                        Locale.ROOT,
                        "client %d's compare-and-set of key %s to %d was rejected, although the key held the"
                                + " expected value",
                        call.client(),
                        call.key(),
                        call.value()));
            }
        }
    }

    /** The value that the key held when a compare-and-set was rejected; null if it was not, or the value is unknown. */
    private static @Nullable Long conflictingValue(MapCall call, Map<Long, Long> values) {
        boolean isRejection = call.kind() == Kind.CAS && call.outcome() == Outcome.FAIL;
        return isRejection ? values.get(call.version()) : null;
    }

    private static Operation operation(MapCall call) {
        return switch (call.kind()) {
            case READ -> new Operation.Read(call.key());
            case PUT -> new Operation.Write(call.key(), call.value());
            case CAS -> new Operation.CompareAndSet(call.key(), call.expected(), call.value());
        };
    }

    private static Optional<Result> resultOf(MapCall call, Map<Long, Long> values) {
        if (call.outcome() == Outcome.OK) {
            return Optional.of(result(call));
        }
        return Optional.ofNullable(conflictingValue(call, values))
                .filter(held -> held != call.expected())
                .map(Result.Found::new);
    }

    private static Result result(MapCall call) {
        return call.kind() == Kind.READ ? new Result.Found(call.value()) : new Result.Written(call.version(), 0);
    }
}

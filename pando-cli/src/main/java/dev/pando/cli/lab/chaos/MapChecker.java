package dev.pando.cli.lab.chaos;

import dev.pando.cli.lab.chaos.Call.Outcome;
import dev.pando.cli.lab.chaos.MapCall.Kind;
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
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Whether a correct map could have given its clients these answers: each key is held against the oracle of linearizability, and
 * each version is that of one value, which nobody puts twice.
 */
final class MapChecker {
    private final List<String> violations = new ArrayList<>();

    private MapChecker() {}

    /** Looks at the calls of a run. */
    static MapChecker of(Collection<MapCall> calls) {
        MapChecker judgement = new MapChecker();
        Map<Long, Long> values = judgement.valuesByVersion(calls);
        judgement.checkRefusals(calls, values);
        Map<String, List<MapCall>> byKey = new LinkedHashMap<>();
        calls.forEach(call ->
                byKey.computeIfAbsent(call.key(), key -> new ArrayList<>()).add(call));
        byKey.values()
                .forEach(ofKey ->
                        judgement.judge(Histories.of(ofKey, MapChecker::operation, call -> answer(call, values))));
        return judgement;
    }

    /** In one sentence each. */
    List<String> violations() {
        return List.copyOf(violations);
    }

    /** Of a key, which is a register: there is always an answer. */
    private void judge(History history) {
        Counterexample why = Linearizability.check(history).counterexample();
        if (why != null) {
            violations.add(why.sentence());
        }
    }

    /** What each version is of, as far as anybody was told. A version is of one value, and a value has one: it is put once. */
    private Map<Long, Long> valuesByVersion(Collection<MapCall> calls) {
        Map<Long, Long> values = new HashMap<>();
        Map<Long, Long> versions = new HashMap<>();
        for (MapCall call : calls) {
            if (call.outcome() == Outcome.OK && call.version() != MapCall.NO_VERSION) {
                Long value = values.putIfAbsent(call.version(), call.value());
                Long version = versions.putIfAbsent(call.value(), call.version());
                if (value != null && value != call.value()) {
                    violations.add("version %d of key %s is that of %d and of %d"
                            .formatted(call.version(), call.key(), value, call.value()));
                } else if (version != null && version != call.version()) {
                    violations.add("value %d of key %s was put twice, as version %d and as version %d"
                            .formatted(call.value(), call.key(), version, call.version()));
                }
            }
        }
        values.put(MapCall.NO_VERSION, MapCall.ABSENT);
        return values;
    }

    /** Whoever does not do what it was asked for says what was there instead. */
    private void checkRefusals(Collection<MapCall> calls, Map<Long, Long> values) {
        for (MapCall call : calls) {
            Long held = heldInstead(call, values);
            if (held != null && held == call.expected()) {
                violations.add(
                        "client %d's compare-and-set of key %s to %d was refused, although the key held what it expected"
                                .formatted(call.client(), call.key(), call.value()));
            }
        }
    }

    /** What a key had when a compare-and-set was refused; null if it was not, or nobody can say. */
    private static @Nullable Long heldInstead(MapCall call, Map<Long, Long> values) {
        boolean isRefusal = call.kind() == Kind.CAS && call.outcome() == Outcome.FAIL;
        return isRefusal ? values.get(call.version()) : null;
    }

    private static Operation operation(MapCall call) {
        return switch (call.kind()) {
            case READ -> new Operation.Read(call.key());
            case PUT -> new Operation.Write(call.key(), call.value());
            case CAS -> new Operation.CompareAndSet(call.key(), call.expected(), call.value());
        };
    }

    private static Optional<Result> answer(MapCall call, Map<Long, Long> values) {
        if (call.outcome() == Outcome.OK) {
            return Optional.of(result(call));
        }
        return Optional.ofNullable(heldInstead(call, values))
                .filter(held -> held != call.expected())
                .map(Result.Found::new);
    }

    private static Result result(MapCall call) {
        return call.kind() == Kind.READ ? new Result.Found(call.value()) : new Result.Written(call.version(), 0);
    }
}

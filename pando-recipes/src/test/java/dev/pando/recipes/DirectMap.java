package dev.pando.recipes;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.pando.CommandContext;
import dev.pando.Consistency;
import dev.pando.Machine;
import dev.pando.MachineType;
import dev.pando.Usage;
import dev.pando.recipes.call.Calls;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** A map's state machine on the test's thread, behind its codecs. Each command takes the next log index, from 1. */
final class DirectMap implements Machine<MapCommand, MapCommand.Result> {
    final ReplicatedMap map = new ReplicatedMap(this);

    long index;
    long timeMs;

    /** If set, every query fails with this exception. */
    @Nullable RuntimeException failure;

    private final List<Map.Entry<String, BooleanSupplier>> waiting = new ArrayList<>();
    private final HistoryBudget budget;
    private MapMachine machine;

    /** The keys that the last entry has woken. */
    private Predicate<String> isWoken = key -> false;

    DirectMap() {
        this(new HistoryBudget(Long.MAX_VALUE));
    }

    DirectMap(HistoryBudget budget) {
        this.budget = budget;
        machine = newMachine(budget);
    }

    private CommandContext nextContext() {
        index++;
        isWoken = key -> false;
        return new CommandContext() {
            @Override
            public long index() {
                return index;
            }

            @Override
            public long timeMs() {
                return timeMs;
            }

            @Override
            public RandomGenerator random() {
                return new SplittableRandom(index);
            }

            @Override
            public void wake(String key) {
                isWoken = isWoken.test(key) ? isWoken : isWoken.or(key::equals);
            }

            @Override
            public void wakeAll() {
                isWoken = key -> true;
            }
        };
    }

    Usage usage() {
        return machine.usage().orElseThrow();
    }

    static MapMachine newMachine() {
        return newMachine(new HistoryBudget(Long.MAX_VALUE));
    }

    private static MapMachine newMachine(HistoryBudget budget) {
        return new MapMachine(
                new MapWatch() {
                    @Override
                    public void changed(String key, Optional<MapValue> value) {}

                    @Override
                    public void replaced() {}
                },
                budget,
                budget);
    }

    static byte[] bytes(String text) {
        return text.getBytes(UTF_8);
    }

    long put(String key, String value) {
        return map.put(key, bytes(value));
    }

    byte[] snapshot() {
        return Twins.bytes(machine);
    }

    /** Replaces the state machine with one that is restored from a snapshot. */
    void restore(byte[] snapshot) {
        machine = newMachine(budget);
        Twins.restore(machine, snapshot);
        wake();
    }

    /** Applies a timer entry. */
    void advanceTo(long nowMs) {
        timeMs = nowMs;
        machine.onDeadline(nextContext());
        wake(isWoken);
    }

    /** Runs the waiting queries again, and returns how many still wait. */
    int wake() {
        return wake(key -> true);
    }

    private int wake(Predicate<String> keys) {
        List<Map.Entry<String, BooleanSupplier>> due = List.copyOf(waiting);
        waiting.clear();
        due.stream()
                .filter(query -> !(keys.test(query.getKey()) && query.getValue().getAsBoolean()))
                .forEach(waiting::add);
        return waiting.size();
    }

    private static MapCommand sent(MapCommand command) {
        return MapCommand.CODEC.decode(MapCommand.CODEC.encode(command));
    }

    private static MapCommand.Result received(MapCommand.Result result) {
        return result == null ? null : MapCommand.Result.CODEC.decode(MapCommand.Result.CODEC.encode(result));
    }

    @Override
    public MachineType<MapCommand, MapCommand.Result> type() {
        return ReplicatedMap.type("m");
    }

    @Override
    public MapCommand.Result submit(MapCommand command) {
        MapCommand.Result result = received(machine.apply(nextContext(), sent(command)));
        wake(isWoken);
        return result;
    }

    @Override
    public MapCommand.Result submit(MapCommand command, Duration timeout) {
        return submit(command);
    }

    @Override
    public CompletableFuture<MapCommand.Result> submitAsync(MapCommand command) {
        return CompletableFuture.completedFuture(submit(command));
    }

    @Override
    public MapCommand.Result read(MapCommand query) {
        if (failure != null) {
            throw failure;
        }
        return received(machine.query(sent(query)));
    }

    @Override
    public MapCommand.Result read(MapCommand query, Consistency consistency) {
        return read(query);
    }

    @Override
    public CompletableFuture<MapCommand.Result> readAsync(MapCommand query, Consistency consistency) {
        return Calls.start(() -> CompletableFuture.completedFuture(read(query)));
    }

    @Override
    public CompletableFuture<Optional<MapCommand.Result>> awaitAsync(MapCommand query, Duration timeout) {
        CompletableFuture<Optional<MapCommand.Result>> result = new CompletableFuture<>();
        BooleanSupplier attempt = () -> {
            try {
                Optional.ofNullable(read(query)).ifPresent(found -> result.complete(Optional.of(found)));
            } catch (RuntimeException e) {
                result.completeExceptionally(e);
            }
            return result.isDone();
        };
        if (!attempt.getAsBoolean()) {
            waiting.add(Map.entry(machine.waitKey(query).orElseThrow(), attempt));
        }
        return result;
    }
}

package dev.pando.recipes;

import static dev.pando.recipes.Arguments.required;
import static dev.pando.recipes.Arguments.text;

import dev.pando.Codec;
import dev.pando.Machine;
import dev.pando.NotDoneException;
import dev.pando.RaftOptions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Conditions on keys of a {@link ReplicatedMap}, and changes that are applied atomically if all conditions hold. The
 * conditions are checked before any change, whatever the order of the calls. Instances are immutable: each method
 * returns a new transaction.
 *
 * <p>A transaction has at most 1,000 conditions and 1,000 changes, and changes each key at most once
 * ({@link IllegalArgumentException}). As a whole, it must fit into {@link RaftOptions#maxEntryBytes}. Below protocol
 * level 2, committing fails with {@link NotDoneException}.
 *
 * @param <T> the type of the values
 */
public final class MapTransaction<T> {
    private static final int MAX_OPERATIONS = 1_000;
    private static final VersionCondition PRESENT = new VersionCondition(true, List.of(MapCommand.ABSENT));

    private final Machine<MapCommand, MapCommand.Result> machine;
    private final Codec<T> codec;
    private final List<KeyCondition> conditions;
    private final List<MapCommand> changes;

    /**
     * The result of a transaction.
     *
     * @param done whether all conditions held, so that the changes were applied
     * @param version the version of the changes and of each value that was set, or 0 if a condition failed
     * @param failedKey the key of the first condition that failed
     */
    public record Result(boolean done, long version, Optional<String> failedKey) {}

    MapTransaction(Machine<MapCommand, MapCommand.Result> machine, Codec<T> codec) {
        this(machine, codec, List.of(), List.of());
    }

    private MapTransaction(
            Machine<MapCommand, MapCommand.Result> machine,
            Codec<T> codec,
            List<KeyCondition> conditions,
            List<MapCommand> changes) {
        this.machine = machine;
        this.codec = codec;
        this.conditions = conditions;
        this.changes = changes;
    }

    /** Adds the condition that a key has this {@linkplain MapValue#version version}, or is absent if the version is 0. */
    public MapTransaction<T> ifVersion(String key, long version) {
        return withCondition(key, new VersionCondition(false, List.of(ReplicatedMap.expected(version))), null);
    }

    /** Adds the condition that a key is absent. */
    public MapTransaction<T> ifAbsent(String key) {
        return ifVersion(key, MapCommand.ABSENT);
    }

    /** Adds the condition that a key is present. */
    public MapTransaction<T> ifPresent(String key) {
        return withCondition(key, PRESENT, null);
    }

    /** Adds the condition that a key has this value. The encoded bytes are compared. */
    public MapTransaction<T> ifValue(String key, T value) {
        return withCondition(key, PRESENT, encoded(value));
    }

    /** Adds a change that sets a key with no expiry. */
    public MapTransaction<T> put(String key, T value) {
        return withChange(key, new MapCommand.Put(key, encoded(value), MapCommand.ANY, 0));
    }

    /** Adds a change that sets a key with a time to live. */
    public MapTransaction<T> put(String key, T value, Duration ttl) {
        return withChange(key, new MapCommand.Put(key, encoded(value), MapCommand.ANY, Durations.toMs(ttl, "ttl", 1)));
    }

    /** Adds a change that removes a key, if the key is present. */
    public MapTransaction<T> remove(String key) {
        return withChange(key, new MapCommand.Remove(key, MapCommand.ANY));
    }

    /** Submits the transaction and waits for its result. Throws like {@link Machine#submit(Object)}. */
    public Result commit() {
        return result(machine.submit(new MapCommand.Transaction(conditions, changes)));
    }

    /** Asynchronous form of {@link #commit}. */
    public CompletableFuture<Result> commitAsync() {
        return Calls.map(machine.submitAsync(new MapCommand.Transaction(conditions, changes)), this::result);
    }

    private Result result(MapCommand.Result result) {
        if (result.done()) {
            return new Result(true, result.number(), Optional.empty());
        }
        // A reused sequence number returns the result of another request, whose number may be anything.
        return new Result(
                false, 0, conditions.stream().skip(result.number()).findFirst().map(KeyCondition::key));
    }

    private byte[] encoded(T value) {
        return codec.encode(required(value, "value")).clone(); // a codec may return the caller's array
    }

    private MapTransaction<T> withCondition(String key, VersionCondition versions, byte @Nullable [] bytes) {
        KeyCondition condition = new KeyCondition(text(key, "key"), versions, bytes);
        return new MapTransaction<>(machine, codec, plus(conditions, condition, "conditions"), changes);
    }

    private MapTransaction<T> withChange(String key, MapCommand change) {
        text(key, "key");
        if (changes.stream().map(MapCommand::changedKey).anyMatch(key::equals)) {
            throw new IllegalArgumentException(
                    "The transaction already changes the key '" + key + "'. Put or remove each key only once.");
        }
        return new MapTransaction<>(machine, codec, conditions, plus(changes, change, "changes"));
    }

    private static <E> List<E> plus(List<E> list, E element, String what) {
        if (list.size() == MAX_OPERATIONS) {
            throw new IllegalArgumentException(
                    "A transaction may have at most " + MAX_OPERATIONS + " " + what + ". Split it into several.");
        }
        List<E> longer = new ArrayList<>(list);
        longer.add(element);
        return longer;
    }

    @Override
    public String toString() {
        return "MapTransaction[" + conditions.size() + " conditions, " + changes.size() + " changes]";
    }
}

package dev.pando.recipes;

import static dev.pando.recipes.call.Arguments.required;

import dev.pando.ClientSession;
import dev.pando.Codec;
import dev.pando.Machine;
import dev.pando.RaftOptions;
import dev.pando.recipes.call.Calls;
import dev.pando.recipes.call.Durations;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Conditions on keys of a {@link ReplicatedMap}, and changes that are applied atomically if all conditions hold. The
 * conditions are checked before any change, whatever the order of the calls. Each method adds to this transaction and
 * returns it. This class is not thread-safe.
 *
 * <p>A transaction has at most 1,000 conditions and 1,000 changes, and changes each key at most once
 * ({@link IllegalArgumentException}). As a whole, it must fit into {@link RaftOptions#maxEntryBytes}.
 *
 * @param <T> the type of the values
 * @apiNote Application API.
 */
public final class MapTransaction<T> {
    private static final int MAX_OPERATIONS = 1_000;
    private static final VersionCondition PRESENT = new VersionCondition(true, List.of(MapCommand.ABSENT));

    private final Machine<MapCommand, MapCommand.Result> machine;
    private final Codec<T> codec;
    private final Consumer<String> keyCheck;
    private final List<KeyCondition> conditions = new ArrayList<>();
    private final List<MapCommand> changes = new ArrayList<>();

    /**
     * The result of a transaction.
     *
     * @param done whether all conditions held, so that the changes were applied
     * @param version the version of the changes and of each value that was set, or 0 if a condition failed
     * @param failedKey the key of the first condition that failed
     */
    public record Result(boolean done, long version, Optional<String> failedKey) {}

    MapTransaction(Machine<MapCommand, MapCommand.Result> machine, Codec<T> codec, Consumer<String> keyCheck) {
        this.machine = machine;
        this.codec = codec;
        this.keyCheck = keyCheck;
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
        MapCommand.Transaction command = command();
        return result(command, machine.submit(command));
    }

    /** Asynchronous form of {@link #commit}. */
    public CompletableFuture<Result> commitAsync() {
        MapCommand.Transaction command = command();
        return Calls.map(machine.submitAsync(command), result -> result(command, result));
    }

    /**
     * Like {@link #commitAsync()}, under a sequence number of a client session, for a server that commits on behalf of
     * an external caller. A retry with the same number takes effect once and gets the same result.
     *
     * @return a future that is empty if the number was used for a different request; this transaction then has no effect
     */
    public CompletableFuture<Optional<Result>> commitAsync(ClientSession session, long number) {
        MapCommand.Transaction plain = command();
        long fingerprint = MapCommand.fingerprintOf(plain);
        MapCommand command = new MapCommand.Transaction(plain.conditions(), plain.changes(), fingerprint);
        return Calls.emptyIfForeign(Calls.map(
                required(session, "session").machine(machine.type(), number).submitAsync(command),
                result -> result.fingerprint() == fingerprint ? Optional.of(result(plain, result)) : Optional.empty()));
    }

    private MapCommand.Transaction command() {
        return new MapCommand.Transaction(List.copyOf(conditions), List.copyOf(changes));
    }

    private static Result result(MapCommand.Transaction command, MapCommand.Result result) {
        if (result.done()) {
            return new Result(true, result.number(), Optional.empty());
        }
        // A reused sequence number returns the result of another request, whose number may be anything.
        return new Result(
                false,
                0,
                command.conditions().stream().skip(result.number()).findFirst().map(KeyCondition::key));
    }

    private byte[] encoded(T value) {
        return codec.encode(required(value, "value")).clone(); // a codec may return the caller's array
    }

    private MapTransaction<T> withCondition(String key, VersionCondition versions, byte @Nullable [] bytes) {
        keyCheck.accept(key);
        KeyCondition condition = new KeyCondition(key, versions, bytes);
        return add(conditions, condition, "conditions");
    }

    private MapTransaction<T> withChange(String key, MapCommand change) {
        keyCheck.accept(key);
        if (changes.stream().map(MapCommand::changedKey).anyMatch(key::equals)) {
            throw new IllegalArgumentException(
                    "The transaction already changes the key '" + key + "'. Put or remove each key only once.");
        }
        return add(changes, change, "changes");
    }

    private <E> MapTransaction<T> add(List<E> list, E element, String what) {
        if (list.size() == MAX_OPERATIONS) {
            throw new IllegalArgumentException(
                    "A transaction may have at most " + MAX_OPERATIONS + " " + what + ". Split it into several.");
        }
        list.add(element);
        return this;
    }

    @Override
    public String toString() {
        return "MapTransaction[" + conditions.size() + " conditions, " + changes.size() + " changes]";
    }
}

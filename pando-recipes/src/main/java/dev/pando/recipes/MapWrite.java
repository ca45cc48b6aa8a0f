package dev.pando.recipes;

import static dev.pando.recipes.call.Arguments.required;
import static dev.pando.recipes.call.Arguments.text;

import dev.pando.ClientSession;
import dev.pando.MachineType;
import dev.pando.Member;
import dev.pando.OutcomeUnknownException;
import dev.pando.PandoClient;
import dev.pando.recipes.call.Calls;
import dev.pando.recipes.call.Durations;
import dev.pando.recipes.time.Deadlines;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * A write to a {@link ReplicatedMap} that a server makes for an external caller, as the HTTP API does. It supports
 * conditions on several versions, which are checked atomically with the write, and detects a reused sequence number.
 * In conditions, version 0 means that the key is absent. Instances are immutable.
 *
 * @apiNote Application API.
 */
public final class MapWrite {
    private final String key;

    /** Null to remove the key. */
    private final byte @Nullable [] value;

    /** 0 for no expiry. */
    private final long ttlMs;

    private final VersionCondition condition;

    private MapWrite(String key, byte @Nullable [] value, long ttlMs, VersionCondition condition) {
        this.key = key;
        this.value = value;
        this.ttlMs = ttlMs;
        this.condition = condition;
    }

    /** Returns a write that sets a key with no expiry. */
    public static MapWrite put(String key, byte[] value) {
        return new MapWrite(text(key, "key"), required(value, "value").clone(), 0, VersionCondition.ALWAYS);
    }

    /** Returns a write that sets a key with a time to live. */
    public static MapWrite put(String key, byte[] value, Duration ttl) {
        return put(key, value, Durations.toMs(ttl, "ttl", 1));
    }

    /** Like {@link #put(String, byte[], Duration)}, in milliseconds. */
    public static MapWrite put(String key, byte[] value, long ttlMs) {
        return new MapWrite(
                text(key, "key"), required(value, "value").clone(), Deadlines.duration(ttlMs), VersionCondition.ALWAYS);
    }

    /** Returns a write that removes a key. It is not {@linkplain MapUpdate#done done} if the key is absent. */
    public static MapWrite remove(String key) {
        return new MapWrite(text(key, "key"), null, 0, VersionCondition.ALWAYS);
    }

    /** Adds the condition that the key has one of these versions. */
    public MapWrite ifVersionIn(Collection<Long> versions) {
        return with(false, versions);
    }

    /** Adds the condition that the key has none of these versions. */
    public MapWrite ifVersionNotIn(Collection<Long> versions) {
        return with(true, versions);
    }

    private MapWrite with(boolean isExcluding, Collection<Long> versions) {
        List<Long> listed = List.copyOf(required(versions, "versions"));
        if (listed.stream().anyMatch(version -> version < 0)) {
            throw new IllegalArgumentException("The versions of a key must be at least 0, but were " + listed + ".");
        }
        return new MapWrite(key, value, ttlMs, condition.and(new VersionCondition(isExcluding, listed)));
    }

    /** Submits the write to the map with that name. */
    public CompletableFuture<MapUpdate> submit(Member member, String name) {
        MachineType<MapCommand, MapCommand.Result> type = ReplicatedMap.type(name);
        MapCommand command = plain().orElseGet(this::guarded);
        return Calls.map(required(member, "member").machine(type).submitAsync(command), ReplicatedMap::update);
    }

    /** Like {@link #submit(Member, String)}, through a client. */
    public CompletableFuture<MapUpdate> submit(PandoClient client, String name) {
        MachineType<MapCommand, MapCommand.Result> type = ReplicatedMap.type(name);
        MapCommand command = plain().orElseGet(this::guarded);
        return Calls.map(required(client, "client").machine(type).submitAsync(command), ReplicatedMap::update);
    }

    /**
     * Like {@link #submit(Member, String)}, under a sequence number of one of the member's client sessions.
     *
     * <p>The result that the cluster keeps for retries includes a fingerprint of the write. If a stored result has
     * none, the write is compared with its log entry instead. Retrying it after that entry was compacted then fails
     * with {@link OutcomeUnknownException}.
     *
     * @return a future that is empty if the number was used for a different request; this write then has no effect
     */
    public CompletableFuture<Optional<MapUpdate>> submit(
            Member member, String name, ClientSession session, long number) {
        MachineType<MapCommand, MapCommand.Result> type = ReplicatedMap.type(name);
        required(member, "member");
        required(session, "session");
        MapCommand.Guarded guarded = guarded();
        MapCommand plain = plain().orElse(null);
        return Calls.emptyIfForeign(session.machine(type, number)
                .submitAsync(guarded)
                .thenCompose(result -> {
                    // The first attempt may have been made at another level, so the result decides how to compare.
                    CompletableFuture<Boolean> isReused = result.fingerprint() != 0 || plain == null
                            ? CompletableFuture.completedFuture(result.fingerprint() != guarded.fingerprint())
                            : session.isReused(number, type, plain);
                    return isReused.thenApply(
                            reused -> reused ? Optional.empty() : Optional.of(ReplicatedMap.update(result)));
                }));
    }

    /** Returns the equivalent command without a fingerprint, if there is one. */
    private Optional<MapCommand> plain() {
        OptionalLong expected = condition.asExpected();
        return expected.isPresent() ? Optional.of(change(expected.getAsLong())) : Optional.empty();
    }

    private MapCommand change(long expected) {
        return value == null ? new MapCommand.Remove(key, expected) : new MapCommand.Put(key, value, expected, ttlMs);
    }

    private MapCommand.Guarded guarded() {
        MapCommand change = change(MapCommand.ANY);
        long fingerprint = MapCommand.fingerprintOf(new MapCommand.Guarded(change, condition, 0));
        return new MapCommand.Guarded(change, condition, fingerprint);
    }

    @Override
    public String toString() {
        return "MapWrite[" + (value == null ? "remove '" + key + "'" : "put '" + key + "', " + value.length + " bytes")
                + (ttlMs == 0 ? "" : ", ttl=" + Duration.ofMillis(ttlMs))
                + (condition.equals(VersionCondition.ALWAYS)
                        ? ""
                        : ", if version " + (condition.isExcluding() ? "not in " : "in ") + condition.versions())
                + "]";
    }
}

package dev.pando.lab.chaos;

import dev.pando.Consistency;
import dev.pando.RaftException;
import dev.pando.lab.chaos.Call.Outcome;
import dev.pando.lab.chaos.MapCall.Kind;
import dev.pando.recipes.MapUpdate;
import dev.pando.recipes.MapValue;
import dev.pando.recipes.ReplicatedMap;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;

/**
 * A client of a map, which may be sharded. It issues one call at a time on keys shared by all clients: a read, a put, or
 * a compare-and-set of a value it has just read. Not thread-safe.
 */
final class MapClient {
    private static final int READS_PERCENT = 50;
    private static final int PUTS_PERCENT = 35;

    private final int number;
    private final Function<String, ReplicatedMap> mapOfKey;
    private final Consistency reads;
    private final Random random;
    private final Calls calls;
    private final AtomicLong lastValue;

    /**
     * @param number the client's number, from 0
     * @param mapOfKey returns the map or shard that holds a key
     * @param reads the read consistency
     * @param lastValue a counter shared by all clients, which makes written values unique
     */
    MapClient(
            int number,
            Function<String, ReplicatedMap> mapOfKey,
            Consistency reads,
            Random random,
            Calls calls,
            AtomicLong lastValue) {
        this.number = number;
        this.mapOfKey = mapOfKey;
        this.reads = reads;
        this.random = random;
        this.calls = calls;
        this.lastValue = lastValue;
    }

    static String key(int number) {
        return "k" + number;
    }

    /** Performs one call, or a read followed by a compare-and-set, on a random key. Returns the last call. */
    MapCall step(List<String> keys) {
        String key = keys.get(random.nextInt(keys.size()));
        int choice = random.nextInt(100);
        if (choice < READS_PERCENT) {
            return read(key);
        }
        if (choice < READS_PERCENT + PUTS_PERCENT) {
            return put(key);
        }
        MapCall found = read(key);
        return found.outcome() == Outcome.OK ? compareAndSet(key, found) : found;
    }

    /** Reads every key through a member of the healed cluster, and returns a violation for each read that fails. */
    List<String> readAll(List<String> keys, String member) {
        List<String> violations = new ArrayList<>();
        for (String key : keys) {
            if (read(key).outcome() != Outcome.OK) {
                violations.add("%s failed to read key %s although all faults are healed".formatted(member, key));
            }
        }
        return violations;
    }

    private MapCall read(String key) {
        long start = calls.nowNs();
        try {
            Optional<MapValue> found = mapOfKey.apply(key).get(key, reads);
            long value = found.map(MapClient::value).orElse(MapCall.ABSENT);
            long version = found.map(MapValue::version).orElse(MapCall.NO_VERSION);
            return ended(Kind.READ, key, value, MapCall.ABSENT, version, start, Outcome.OK);
        } catch (RaftException e) {
            return ended(Kind.READ, key, MapCall.ABSENT, MapCall.ABSENT, MapCall.UNKNOWN_VERSION, start, Outcome.FAIL);
        }
    }

    private MapCall put(String key) {
        long value = lastValue.incrementAndGet();
        long start = calls.nowNs();
        try {
            long version = mapOfKey.apply(key).put(key, bytes(value));
            return ended(Kind.PUT, key, value, MapCall.ABSENT, version, start, Outcome.OK);
        } catch (RaftException e) {
            return ended(Kind.PUT, key, value, MapCall.ABSENT, MapCall.UNKNOWN_VERSION, start, Outcome.after(e));
        }
    }

    private MapCall compareAndSet(String key, MapCall found) {
        long value = lastValue.incrementAndGet();
        long start = calls.nowNs();
        try {
            MapUpdate update = mapOfKey.apply(key).compareAndSet(key, found.version(), bytes(value));
            Outcome outcome = update.done() ? Outcome.OK : Outcome.FAIL;
            return ended(Kind.CAS, key, value, found.value(), update.version(), start, outcome);
        } catch (RaftException e) {
            return ended(Kind.CAS, key, value, found.value(), MapCall.UNKNOWN_VERSION, start, Outcome.after(e));
        }
    }

    private MapCall ended(Kind kind, String key, long value, long expected, long version, long start, Outcome outcome) {
        MapCall call = new MapCall(number, kind, key, value, expected, version, start, calls.nowNs(), outcome);
        calls.add(call);
        return call;
    }

    private static byte[] bytes(long value) {
        return ByteBuffer.allocate(Long.BYTES).putLong(value).array();
    }

    private static long value(MapValue value) {
        return ByteBuffer.wrap(value.bytes()).getLong();
    }
}

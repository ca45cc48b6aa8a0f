package dev.pando.sqlite.internal.changes;

import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * What the SQL functions of one statement take from outside the database. The leader collects it on demand, and the
 * other members find it here. Used on the state machine thread.
 */
public final class Inputs {
    private static final int SEED_BYTES = 16;

    /** The results of calls that depend on the host or the connection, by a description of the call. */
    final Map<String, @Nullable Object> results = new LinkedHashMap<>();

    /** Null unless the statement has used random bytes. */
    byte @Nullable [] seed;

    /** Null unless the statement has read the clock, and seen another time than the date of its commit. */
    @Nullable Long dateMs;

    private final Supplier<RandomGenerator> seeds;
    private ByteBuffer block = ByteBuffer.allocate(0);
    private long blockCount;
    private long callCount;
    private long minimumBytes;

    public Inputs(Supplier<RandomGenerator> seeds) {
        this.seeds = seeds;
    }

    /** Returns inputs that cannot generate a seed of their own. */
    public static Inputs forReplay() {
        return new Inputs(() -> {
            throw new IllegalStateException("The statement needs random bytes, but used none on the leader.");
        });
    }

    /** Gives the statement a date of its own. Only {@link Changes#dated} changes can hold it. */
    public void recordDate(long statementDateMs) {
        dateMs = statementDateMs;
    }

    /** Returns the time that the statement's clock shows in a replay. */
    public long dateMs(long commitDateMs) {
        return dateMs == null ? commitDateMs : dateMs;
    }

    /** Returns the recorded result of a call, after recording the local one if there was none. */
    public @Nullable Object resultOf(String call, Supplier<@Nullable Object> local) {
        if (!results.containsKey(call)) {
            Object result = local.get();
            results.put(call, result);
            minimumBytes += call.length() + lengthOf(result);
        }
        return results.get(call);
    }

    private static int lengthOf(@Nullable Object value) {
        if (value instanceof String text) {
            return text.length();
        }
        return value instanceof byte[] blob ? blob.length : 0;
    }

    boolean isEmpty() {
        return seed == null && results.isEmpty();
    }

    /** Like {@link #resultOf}, for a function whose result changes during a statement. */
    public @Nullable Object nextResult(Supplier<@Nullable Object> local) {
        callCount++;
        return resultOf("#" + callCount, local);
    }

    /** Returns a lower bound on the encoded size. */
    public long minimumBytes() {
        return minimumBytes;
    }

    /** Continues the stream of SHA-256(seed, counter). Applications use these bytes as secret tokens. */
    public byte[] randomBytes(int length) {
        byte[] bytes = new byte[length];
        for (int i = 0; i < length; i++) {
            if (!block.hasRemaining()) {
                block = ByteBuffer.wrap(nextBlock());
            }
            bytes[i] = block.get();
        }
        return bytes;
    }

    private byte[] nextBlock() {
        if (seed == null) {
            byte[] generated = new byte[SEED_BYTES];
            seeds.get().nextBytes(generated);
            seed = generated;
        }
        byte[] input = ByteBuffer.allocate(seed.length + Long.BYTES)
                .put(seed)
                .putLong(blockCount)
                .array();
        blockCount++;
        try {
            return MessageDigest.getInstance("SHA-256").digest(input);
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("Every JVM must have SHA-256.", e);
        }
    }
}

package dev.pando.service.keys;

import dev.pando.CommandRejectedException;
import dev.pando.QuotaExceededException;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * A caller's key as the log holds it. The caller computes every part, so members of different releases agree on them.
 *
 * <p>A command holds 16 bytes of id, 8 of fingerprint, and the two limits in 4 bytes each. The hashed text is UTF-16BE.
 *
 * @param id the first 128 bits of the SHA-256 of the key's UTF-16 text, so that all keys have one size
 * @param fingerprint identifies the command, to detect that the key is used for another one
 */
public record RequestKey(UUID id, long fingerprint, KeyLimits limits) {
    /** The rejection of a key that was used for another command. Other releases recognize it, so it never changes. */
    public static final String REUSED = "The request key was already used for a different command. Use a new key for"
            + " each request. If retries differ, as in a timestamp, use withKey(key, request).";

    private static final int MAX_LENGTH = 256;
    public static final int BYTES = 3 * Long.BYTES + 2 * Integer.BYTES;

    public static UUID idOf(@Nullable String key) {
        if (key == null || key.isBlank()) {
            throw new IllegalArgumentException(
                    "The request key is missing. Give each request its own, such as a UUID.");
        }
        if (key.length() > MAX_LENGTH) {
            throw new IllegalArgumentException(
                    "A request key may have at most " + MAX_LENGTH + " characters, but has " + key.length() + ".");
        }
        ByteBuffer text = ByteBuffer.allocate(key.length() * Character.BYTES);
        text.asCharBuffer().put(key);
        return readId(sha256(text.array()));
    }

    /** Returns this key with a fingerprint that no other principal's command has. */
    public RequestKey boundTo(String principal) {
        return new RequestKey(id, bind(fingerprint, principal), limits);
    }

    /**
     * Mixes a principal into a command's fingerprint. A caller can choose a command with any plain fingerprint, so this
     * needs a cryptographic hash. Retries cross releases, so the algorithm never changes.
     */
    public static long bind(long fingerprint, String principal) {
        ByteBuffer both = ByteBuffer.allocate(Long.BYTES + principal.length() * Character.BYTES);
        both.putLong(fingerprint);
        both.asCharBuffer().put(principal);
        return sha256(both.array()).getLong();
    }

    private static ByteBuffer sha256(byte[] bytes) {
        try {
            return ByteBuffer.wrap(MessageDigest.getInstance("SHA-256").digest(bytes));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("Every JDK has SHA-256.", e);
        }
    }

    /**
     * Rejects a key that was used for another command, and a new key beyond the limit.
     *
     * @param used null if the key is new
     */
    public void check(@Nullable UsedKey used, int keptKeys, String service) {
        if (used != null && used.fingerprint != fingerprint) {
            throw new CommandRejectedException(REUSED);
        }
        if (used == null && keptKeys >= limits.maxKeys()) {
            throw new QuotaExceededException("Service '" + service + "' keeps " + keptKeys
                    + " request keys, and its limit is " + limits.maxKeys() + ". Retry when older keys have"
                    + " expired, or change the limits with Service.keepKeys().");
        }
    }

    public UsedKey usedAt(long timeMs, byte[] outcome) {
        return new UsedKey(id, fingerprint, limits.expiryAfter(timeMs), outcome);
    }

    public byte[] encode() {
        return ByteBuffer.allocate(BYTES)
                .putLong(id.getMostSignificantBits())
                .putLong(id.getLeastSignificantBits())
                .putLong(fingerprint)
                .putInt(limits.seconds())
                .putInt(limits.maxKeys())
                .array();
    }

    public static RequestKey decode(ByteBuffer bytes) {
        UUID id = readId(bytes);
        long fingerprint = bytes.getLong();
        int seconds = bytes.getInt();
        int maxKeys = bytes.getInt();
        return new RequestKey(id, fingerprint, new KeyLimits(seconds, maxKeys));
    }

    private static UUID readId(ByteBuffer bytes) {
        long high = bytes.getLong();
        long low = bytes.getLong();
        return new UUID(high, low);
    }
}

package dev.pando.http;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import org.jspecify.annotations.Nullable;

/** The bearer tokens that a server accepts, at most one for each {@link Access}. Immutable. */
final class BearerTokens {
    static final BearerTokens NONE = new BearerTokens(null, null);

    private static final int MIN_LENGTH = 16;
    private static final int MAX_LENGTH = 1_000;

    // Digests have a fixed length, so comparing them takes constant time.
    private final byte @Nullable [] fullDigest;
    private final byte @Nullable [] readDigest;

    private BearerTokens(byte @Nullable [] fullDigest, byte @Nullable [] readDigest) {
        this.fullDigest = fullDigest;
        this.readDigest = readDigest;
    }

    /** @throws IllegalArgumentException if the token is malformed, or already grants the other access */
    BearerTokens with(Access access, String token) {
        boolean isVisible = token.chars().allMatch(c -> c > ' ' && c < 127);
        if (token.length() < MIN_LENGTH || token.length() > MAX_LENGTH || !isVisible) {
            throw new IllegalArgumentException("A bearer token must have " + MIN_LENGTH + " to " + MAX_LENGTH
                    + " printable ASCII characters and no spaces; this one has " + token.length() + " characters.");
        }
        Access granted = accessOf(token);
        if (granted != null && granted != access) {
            throw new IllegalArgumentException(
                    "The read-only token and the full token are the same. Generate a different token for each.");
        }
        return access == Access.FULL
                ? new BearerTokens(digest(token), readDigest)
                : new BearerTokens(fullDigest, digest(token));
    }

    boolean isEmpty() {
        return fullDigest == null && readDigest == null;
    }

    boolean hasFullToken() {
        return fullDigest != null;
    }

    /** Returns the access that a token grants, or null if the token is absent or invalid. */
    @Nullable Access accessOf(@Nullable String token) {
        if (token == null) {
            return null;
        }
        byte[] digest = digest(token);
        if (MessageDigest.isEqual(digest, fullDigest)) {
            return Access.FULL;
        }
        return MessageDigest.isEqual(digest, readDigest) ? Access.READ : null;
    }

    private static byte[] digest(String token) {
        try {
            return MessageDigest.getInstance("SHA-256").digest(token.getBytes(StandardCharsets.UTF_8));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("SHA-256 is unavailable, although every Java runtime must provide it.", e);
        }
    }
}

package dev.pando.http.access;

import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The bearer tokens that a server accepts, at most one for each {@link Access}. Immutable. */
public final class BearerTokens {
    public static final BearerTokens NONE = new BearerTokens(null, null, Map.of());

    private static final int MIN_LENGTH = 16;
    private static final int MAX_LENGTH = 1_000;

    // Digests have a fixed length, so comparing them takes constant time.
    private final byte @Nullable [] fullDigest;
    private final byte @Nullable [] readDigest;

    private final Map<Access, Path> files;

    private BearerTokens(byte @Nullable [] fullDigest, byte @Nullable [] readDigest, Map<Access, Path> files) {
        this.files = files;
        this.fullDigest = fullDigest;
        this.readDigest = readDigest;
    }

    /** @throws IllegalArgumentException if the token is malformed, or already grants the other access */
    public BearerTokens with(Access access, String token) {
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
        return replace(access, digest(token), null);
    }

    /** Like {@link #with}, for the token in a file. A pipe can be read only once, so it is not among the {@link #files}. */
    public BearerTokens withFile(Access access, Path file) {
        String token = TokenFiles.read(file);
        Access granted = accessOf(token);
        if (granted != access && granted != null && files.containsKey(granted)) {
            throw new IllegalArgumentException(
                    files.get(granted) + " and " + file + " hold the same token; generate a different token for each");
        }
        try {
            return with(access, token).replace(access, digest(token), Files.isRegularFile(file) ? file : null);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(
                    "the first line of " + file + " is not a valid token: " + e.getMessage(), e);
        }
    }

    BearerTokens without(Access access) {
        return replace(access, null, null);
    }

    private BearerTokens replace(Access access, byte @Nullable [] digest, @Nullable Path file) {
        Map<Access, Path> changed = new TreeMap<>(files);
        changed.remove(access);
        if (file != null) {
            changed.put(access, file);
        }
        return access == Access.FULL
                ? new BearerTokens(digest, readDigest, changed)
                : new BearerTokens(fullDigest, digest, changed);
    }

    /** Returns the files to reload, that of the read-only token first. */
    Map<Access, Path> files() {
        return files;
    }

    boolean hasSameTokensAs(BearerTokens other) {
        return MessageDigest.isEqual(fullDigest, other.fullDigest)
                && MessageDigest.isEqual(readDigest, other.readDigest);
    }

    public boolean isEmpty() {
        return fullDigest == null && readDigest == null;
    }

    public boolean hasFullToken() {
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

package dev.pando.jdbc.internal.connection;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.pando.sqlite.internal.jdbc.Backend;
import dev.pando.sqlite.internal.jdbc.Overflow;
import dev.pando.sqlite.internal.jdbc.Rows;
import java.io.OutputStream;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Computes the SHA-256 of a {@link StepResult}, so that it can be compared without being kept. One thread uses it. */
final class Digest {
    private final MessageDigest sha256;

    Digest() {
        try {
            sha256 = MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("Every JVM must have SHA-256.", e);
        }
    }

    void add(@Nullable Object part) {
        if (part instanceof Step.Written written) {
            add(List.of(written.result(), written.changedRows(), written.lastRowId()));
        } else if (part instanceof Backend.Result result) {
            add(Arrays.asList(result.rows(), result.totalChanges(), String.valueOf(result.failure())));
        } else if (part instanceof Rows rows) {
            add(Arrays.asList(rows.columns(), rows.values(), rows.overflow()));
        } else if (part instanceof Overflow overflow) {
            add(overflow.digest());
        } else if (part instanceof Rows.StoredText stored) {
            addBytes("StoredText", stored.bytes());
        } else if (part instanceof List<?> list) {
            addBytes("List", Integer.toString(list.size()).getBytes(UTF_8));
            list.forEach(this::add);
        } else if (part instanceof byte[] bytes) {
            addBytes("Blob", bytes);
        } else {
            addBytes(
                    part == null ? "Null" : part.getClass().getName(),
                    String.valueOf(part).getBytes(UTF_8));
        }
    }

    private void addBytes(String type, byte[] bytes) {
        sha256.update((type + " " + bytes.length + " ").getBytes(UTF_8));
        sha256.update(bytes);
    }

    /** Returns a stream that adds its bytes to this digest, and passes them on. */
    OutputStream adding(OutputStream target) {
        return new DigestOutputStream(target, sha256);
    }

    String finish() {
        return Base64.getEncoder().encodeToString(sha256.digest());
    }
}

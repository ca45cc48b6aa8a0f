package dev.pando.http.access;

import dev.pando.access.AuditLog;
import dev.pando.core.encoding.Utf8Text;
import dev.pando.http.connection.BlockingExecutors;
import dev.pando.internal.Failures;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An operator can replace the file of the full token or of the read-only token while the server runs. This class holds
 * the tokens that are valid now. The server's timer makes it reload the files every second. While a file is missing or
 * invalid, its token is withdrawn. Thread-safe.
 */
public final class TokenFiles {
    private static final Logger log = LoggerFactory.getLogger(TokenFiles.class);

    /** The rest of a token file is not read. */
    private static final int MAX_BYTES = 1 << 16;

    private final BearerTokens configured;
    private final AuditLog audit;
    private final Executor reloader = BlockingExecutors.named("tokens");
    private final AtomicBoolean isReloading = new AtomicBoolean();
    private volatile BearerTokens current;

    /** The result of the previous read. Guarded by this. */
    private BearerTokens previous;

    private record Reading(BearerTokens tokens, List<String> problems) {}

    public TokenFiles(BearerTokens configured, AuditLog audit) {
        this.configured = configured;
        this.audit = audit;
        this.current = configured;
        this.previous = configured;
        apply(readAll()); // the options may be older than the files
    }

    BearerTokens current() {
        return current;
    }

    /** Returns whether the options have a token, even if it is withdrawn now. */
    boolean isConfigured() {
        return !configured.isEmpty();
    }

    /** Reloads on another thread, because the disk may be slow. */
    public void reloadInBackground() {
        if (configured.files().isEmpty()) {
            return;
        }
        boolean wasReloading = isReloading.getAndSet(true);
        if (!wasReloading) {
            reloader.execute(this::reload);
        }
    }

    /** A file may be half written, so new content counts only when two successive calls find it. */
    synchronized void reload() {
        try {
            Reading found = readAll();
            if (found.tokens().hasSameTokensAs(previous)) {
                apply(found);
            }
            previous = found.tokens();
        } finally {
            isReloading.set(false);
        }
    }

    private void apply(Reading found) {
        if (found.tokens().hasSameTokensAs(current)) {
            return;
        }
        current = found.tokens();
        audit.tokensLoaded(configured.files().values().toString());
        found.problems().forEach(why -> log.error("An HTTP token is withdrawn until its file is corrected: {}", why));
    }

    /** Reads the files. The read-only token comes first, so a token that both files hold is read-only. */
    private Reading readAll() {
        BearerTokens tokens = configured;
        for (Access access : configured.files().keySet()) {
            tokens = tokens.without(access);
        }
        List<String> problems = new ArrayList<>();
        for (Map.Entry<Access, Path> file : configured.files().entrySet()) {
            try {
                tokens = tokens.withFile(file.getKey(), file.getValue());
            } catch (IllegalArgumentException e) {
                problems.add(Failures.messageOf(e));
            }
        }
        return new Reading(tokens, problems);
    }

    /** Returns the first line that is not blank, without the spaces around it; empty if there is none. */
    static String read(Path file) {
        try (InputStream in = Files.newInputStream(file)) {
            byte[] start = in.readNBytes(MAX_BYTES);
            // Unlike strip(), the pattern also covers non-breaking spaces.
            String text = Utf8Text.decode(start, "the token file " + file)
                    .replaceAll("\\h", " ")
                    .stripLeading();
            String line = text.lines().findFirst().orElse("");
            boolean mayBeTruncated = start.length == MAX_BYTES && line.equals(text);
            if (mayBeTruncated) {
                throw new IllegalArgumentException(
                        file + " has no complete line in its first 64 KiB; give a file whose first line is the token");
            }
            return line.strip();
        } catch (IOException e) {
            throw new IllegalArgumentException("cannot read the token from " + file + ": " + e, e);
        }
    }
}

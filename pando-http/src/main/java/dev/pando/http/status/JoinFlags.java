package dev.pando.http.status;

import dev.pando.Raft;
import dev.pando.RaftOptions;
import dev.pando.transport.KeyStoreFile;
import dev.pando.transport.TlsOptions;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Derives the flags with which {@code pando join} matches a member's cluster-wide options and its security. They name
 * TLS files, but never contain a password. Options with their default value are left out.
 *
 * <p>If flags cannot express the options, the status has null for {@code joinFlags}.
 */
final class JoinFlags {
    private final List<String> arguments = new ArrayList<>();

    private JoinFlags() {}

    /** Returns the arguments, unquoted; empty if the member uses its own transport, authorizer or SSLContext. */
    static Optional<List<String>> of(RaftOptions options) {
        TlsOptions tls = options.tls();
        if (options.transport() != null || options.authorizer() != null || (tls != null && tls.context() != null)) {
            return Optional.empty();
        }
        JoinFlags flags = new JoinFlags();
        flags.addClusterOptions(options);
        flags.add("--access-file", options.accessFile());
        if (tls != null) {
            flags.addTls(tls);
        } else if (options.isInsecure()) {
            flags.arguments.add("--insecure");
        }
        return Optional.of(List.copyOf(flags.arguments));
    }

    private void addClusterOptions(RaftOptions options) {
        RaftOptions defaults = Raft.options();
        if (options.electionTimeoutMs() != defaults.electionTimeoutMs()) {
            add("--election-timeout", time(Duration.ofMillis(options.electionTimeoutMs())));
        }
        if (options.maxEntryBytes() != defaults.maxEntryBytes()) {
            add("--max-entry", size(options.maxEntryBytes()));
        }
        add("--remove-silent-after", time(options.removeSilentAfter()));
        if (options.retainBytes() != 0) {
            add("--retain-size", size(options.retainBytes()));
        }
        add("--retain-age", time(options.retainAge()));
        add("--archive", options.archive());
        if (!options.archiveInterval().equals(defaults.archiveInterval())) {
            add("--archive-interval", time(options.archiveInterval()));
        }
        if (!options.archiveRetention().equals(defaults.archiveRetention())) {
            add("--archive-retention", time(options.archiveRetention()));
        }
    }

    private void addTls(TlsOptions tls) {
        Path directory = certsDirectory(tls);
        if (directory != null) {
            add("--tls-dir", directory);
        } else {
            add("--tls-cert", tls.certificate());
            add("--tls-key", tls.key());
            add("--tls-ca", tls.authorities());
        }
        KeyStoreFile keyStore = tls.keyStore();
        if (keyStore != null) {
            add("--tls-keystore", keyStore.path());
            add("--tls-key-alias", keyStore.alias());
        }
        KeyStoreFile trustStore = tls.trustStore();
        if (trustStore != null) {
            add("--tls-truststore", trustStore.path());
        }
        add("--tls-name", tls.expectedName());
        if (!tls.memberMark().equals(TlsOptions.MEMBER)) {
            add("--tls-member", tls.memberMark());
        }
        tls.spiffeMembers().forEach(id -> add("--tls-spiffe-member", id));
        tls.spiffeClients().forEach(id -> add("--tls-spiffe-client", id));
    }

    /**
     * Returns the directory of the files if {@code pando certs} wrote them, or else null. Their names include this
     * member's host, so another member cannot use them.
     */
    private static @Nullable Path certsDirectory(TlsOptions tls) {
        Path certificate = tls.certificate();
        if (certificate == null
                || !String.valueOf(certificate.getFileName()).matches("member-.+\\.crt")
                || !certificate.resolveSibling("ca.crt").equals(tls.authorities())) {
            return null;
        }
        return Objects.requireNonNullElse(certificate.getParent(), Path.of("."));
    }

    /** Adds a flag unless its value is null. Attaches a value that would be read as a flag or as an argument file. */
    private void add(String flag, @Nullable Object value) {
        if (value == null) {
            return;
        }
        String text = value.toString();
        boolean isAmbiguous = text.startsWith("-") || text.startsWith("@");
        arguments.addAll(isAmbiguous ? List.of(flag + "=" + text) : List.of(flag, text));
    }

    private static @Nullable String time(@Nullable Duration time) {
        if (time == null) {
            return null;
        }
        if (time.toMillisPart() != 0) {
            return time.toMillis() + "ms";
        }
        return time.toSeconds() % 3_600 == 0 ? time.toHours() + "h" : time.toSeconds() + "s";
    }

    private static String size(long bytes) {
        if (bytes % (1 << 20) == 0) {
            return (bytes >> 20) + "MiB";
        }
        return bytes % (1 << 10) == 0 ? (bytes >> 10) + "KiB" : String.valueOf(bytes);
    }
}

package dev.pando.lab.chaos;

import static java.util.Objects.requireNonNull;

import dev.pando.cli.certs.Authority;
import dev.pando.cli.certs.Validity;
import dev.pando.lab.process.LoopbackCertificates;
import dev.pando.transport.TlsOptions;
import dev.pando.transport.tls.CertificateHost;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Manages the certificate, private key and trusted-CA files of a chaos run. Each member, the read replica and the
 * clients have separate files, and the certificate authority (CA) can be rotated during the run. Not thread-safe.
 */
final class Certificates {
    private static final String CLIENTS = "clients";

    /** The read replica that runs in this process. */
    private static final String REPLICA = "replica";

    private final Path folder;
    private final Authorities authorities;
    private Generation current;

    /** The TLS files, by owner. */
    private final Map<String, TlsOptions> files = new LinkedHashMap<>();

    /**
     * A CA and the certificates it signed, in PEM format. All members share one certificate and are told apart by the
     * ids they send.
     *
     * @param authority the CA certificate
     */
    record Generation(String authority, Authority.Issued member, Authority.Issued client) {
        private Authority.Issued of(String user) {
            return user.equals(CLIENTS) ? client : member;
        }
    }

    /** Creates CAs. */
    interface Authorities {
        Generation next() throws IOException;
    }

    /** Called after one owner's files have changed. */
    interface Reloader {
        /** Returns once the new files are in use. */
        void awaitReload() throws IOException, InterruptedException;
    }

    /** @param folder the directory for all files; created if missing */
    Certificates(Path folder, Authorities authorities) throws IOException {
        this.folder = folder;
        this.authorities = authorities;
        this.current = authorities.next();
    }

    /** Creates real certificates for localhost, the name that peers expect wherever the members run. */
    static Certificates in(Path folder) throws IOException {
        return new Certificates(folder, () -> {
            Validity validity = LoopbackCertificates.validity();
            Authority authority = Authority.create(validity);
            return new Generation(
                    authority.certificate(),
                    authority.member(List.of(CertificateHost.LOCALHOST), validity),
                    authority.client(CLIENTS, validity));
        });
    }

    TlsOptions ofClients() throws IOException {
        return of(CLIENTS);
    }

    TlsOptions ofReplica() throws IOException {
        return of(REPLICA);
    }

    /** @param number the member's number */
    TlsOptions ofMember(int number) throws IOException {
        return of("member-" + number);
    }

    void forget(int number) {
        files.remove("member-" + number);
    }

    private TlsOptions of(String user) throws IOException {
        TlsOptions known = files.get(user);
        if (known != null) {
            return known;
        }
        Path own = Files.createDirectories(folder.resolve(user));
        TlsOptions options = TlsOptions.of(own.resolve("own.crt"), own.resolve("own.key"), own.resolve("ca.crt"))
                .expectedName(CertificateHost.LOCALHOST.name());
        files.put(user, options);
        replace(requireNonNull(options.key()), current.of(user).key());
        replace(requireNonNull(options.certificate()), current.of(user).certificate());
        replace(requireNonNull(options.authorities()), current.authority());
        return options;
    }

    /**
     * Rotates the CA in three steps: trust both CAs, switch to certificates from the new CA, then trust only the new
     * CA. Each step is applied to all owners, one at a time, before the next begins.
     */
    void replaceAuthority(Reloader reloader) throws IOException, InterruptedException {
        Generation next = authorities.next();
        trust(current.authority() + next.authority(), reloader);
        for (Map.Entry<String, TlsOptions> user : files.entrySet()) {
            replace(
                    requireNonNull(user.getValue().key()),
                    next.of(user.getKey()).key());
            replace(
                    requireNonNull(user.getValue().certificate()),
                    next.of(user.getKey()).certificate());
            reloader.awaitReload();
        }
        trust(next.authority(), reloader);
        current = next;
    }

    private void trust(String certificates, Reloader reloader) throws IOException, InterruptedException {
        for (TlsOptions each : files.values()) {
            replace(requireNonNull(each.authorities()), certificates);
            reloader.awaitReload();
        }
    }

    /** Replaces a file atomically, so that no reader sees partial content. */
    private static void replace(Path file, String content) throws IOException {
        Path next = Files.writeString(file.resolveSibling(file.getFileName() + ".new"), content);
        Files.move(next, file, StandardCopyOption.ATOMIC_MOVE);
    }
}

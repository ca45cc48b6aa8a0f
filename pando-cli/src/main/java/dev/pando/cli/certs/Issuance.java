package dev.pando.cli.certs;

import dev.pando.cli.support.CommandException;
import dev.pando.transport.tls.CertificateHost;
import dev.pando.transport.tls.TlsDirectory;
import dev.pando.transport.tls.TlsDirectory.Pair;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.bouncycastle.cert.X509CertificateHolder;
import org.jspecify.annotations.Nullable;

/**
 * One run of {@code pando certs}. Certificates are prepared in memory and written by {@link #commit}, so a rejected
 * request changes no file. Not thread-safe.
 */
final class Issuance {
    static final int AUTHORITY_DAYS = 3650;

    enum Action {
        CREATED,
        RENEWED,
        REKEYED,
        KEPT
    }

    /**
     * What happened to one certificate.
     *
     * @param role {@code ca}, {@code member} or {@code client}
     * @param holder null for the CA
     */
    record Outcome(
            String role,
            Action action,
            Path certificate,
            Path key,
            Instant expires,
            @Nullable Holder holder) {}

    /** A member's or client's own directory, if any, and how an access file names it and its certificates. */
    record Holder(@Nullable Path directory, String principal, String serial, List<String> replacedSerials) {}

    /** @param certificate the new certificate as PEM, and likewise the key; null leaves the file as it is */
    private record Change(
            Action action,
            @Nullable String certificate,
            @Nullable String key) {}

    private final TlsDirectory directory;
    private final Path authorityKey;
    private final Authority authority;
    private final boolean isNewAuthority;
    private final Validity validity;
    private final List<CertificateHost> sharedHosts;
    private final Action onExisting;
    private final HolderDirectories holders;
    private final Map<Pair, Change> changes = new LinkedHashMap<>();

    /**
     * @param authorityKey the file with the CA's key, followed by its certificate
     * @param sharedHosts further names for every member certificate
     * @param onExisting whether existing certificates are kept, renewed or rekeyed
     */
    Issuance(TlsDirectory directory, Path authorityKey, int days, List<CertificateHost> sharedHosts, Action onExisting)
            throws IOException {
        Instant now = Instant.now();
        this.directory = directory;
        this.authorityKey = authorityKey;
        this.validity = Validity.ofDays(now, days);
        this.sharedHosts = sharedHosts;
        this.onExisting = onExisting;
        this.holders = new HolderDirectories(directory);
        this.isNewAuthority = !Files.exists(authorityKey);
        this.authority = isNewAuthority ? createAuthority(now) : loadAuthority(now);
    }

    private Authority createAuthority(Instant now) throws IOException {
        if (Files.exists(directory.authorities()) || !directory.list().isEmpty()) {
            throw new CommandException(directory.path() + " already has certificates, but their CA's key is not at "
                    + authorityKey + "; give its path with --ca-key, or use another --out for a new CA");
        }
        return Authority.create(Validity.ofDays(now, AUTHORITY_DAYS));
    }

    private Authority loadAuthority(Instant now) throws IOException {
        Path trusted = directory.authorities();
        Authority loaded = Authority.load(authorityKey, Files.exists(trusted) ? trusted : authorityKey);
        if (loaded.expires().isBefore(now)) {
            throw new CommandException("the CA of " + authorityKey + " expired on " + loaded.expires()
                    + "; create a new one with another --out and --ca-key");
        }
        return loaded;
    }

    void member(CertificateHost host) throws IOException {
        Pair files = directory.member(host);
        if (isAbsent(files)) {
            List<CertificateHost> hosts =
                    Stream.concat(Stream.of(host), sharedHosts.stream()).toList();
            create(files, authority.member(hosts, validity));
        } else {
            existing(files);
        }
    }

    void client(String name) throws IOException {
        Pair files = directory.client(name);
        if (isAbsent(files)) {
            create(files, authority.client(name, validity));
        } else {
            existing(files);
        }
    }

    private boolean isAbsent(Pair files) {
        boolean hasCertificate = Files.exists(files.certificate());
        if (!hasCertificate && Files.exists(files.key())) {
            throw new CommandException(files.key() + " has no certificate, and was not overwritten; restore "
                    + files.certificate() + ", or delete the key to get a new one");
        }
        if (!hasCertificate && onExisting == Action.REKEYED) { // a misspelt name must not pass for a replaced key
            throw new CommandException(
                    files.certificate() + " does not exist; check the name, or omit --rekey to create it");
        }
        return !hasCertificate;
    }

    private void create(Pair files, Authority.Issued issued) {
        changes.put(files, new Change(Action.CREATED, issued.certificate(), issued.key()));
    }

    /** Renews, rekeys or keeps a certificate. Its key is not needed, and may have been moved to its owner. */
    void existing(Pair files) throws IOException {
        X509CertificateHolder old = certificateOf(files);
        if (!authority.hasIssued(old)) {
            throw new CommandException(files.certificate() + " was not issued by the CA of " + authorityKey
                    + "; give its CA's key with --ca-key, or delete the certificate and its key to get new ones");
        }
        List<CertificateHost> added = files.isMember() ? sharedHosts : List.of();
        if (onExisting == Action.REKEYED) {
            Authority.Issued issued = authority.rekey(old, added, validity);
            changes.put(files, new Change(Action.REKEYED, issued.certificate(), issued.key()));
        } else if (onExisting == Action.RENEWED) {
            changes.put(files, new Change(Action.RENEWED, authority.renew(old, added, validity), null));
        } else if (Authority.namesAll(old, added)) {
            changes.put(files, new Change(Action.KEPT, null, null));
        } else {
            throw new CommandException(files.certificate() + " exists without the names of --san; add --renew");
        }
    }

    /** Writes the files, each key before its certificate, and returns the outcomes with the CA's first. */
    List<Outcome> commit() throws IOException {
        if (isNewAuthority) {
            AtomicFiles.createKey(authorityKey, authority.key() + authority.certificate());
        }
        if (!Files.exists(directory.authorities())) {
            AtomicFiles.writePublic(directory.authorities(), authority.certificate());
        }
        List<Outcome> outcomes = new ArrayList<>();
        Action action = isNewAuthority ? Action.CREATED : Action.KEPT;
        outcomes.add(new Outcome("ca", action, directory.authorities(), authorityKey, authority.expires(), null));
        for (Map.Entry<Pair, Change> change : changes.entrySet()) {
            outcomes.add(write(change.getKey(), change.getValue()));
        }
        return outcomes;
    }

    /** After a crash between a new key and its certificate, the two do not match until {@code --rekey} is repeated. */
    private Outcome write(Pair files, Change change) throws IOException {
        boolean isRekeyed = change.action() == Action.REKEYED;
        List<String> replaced = holders.replacedSerials(files);
        if (isRekeyed || change.action() == Action.RENEWED) {
            replaced = holders.recordReplacement(files, serialOf(certificateOf(files)));
        }
        if (change.key() != null && isRekeyed) {
            AtomicFiles.replaceKey(files.key(), change.key());
        } else if (change.key() != null) {
            AtomicFiles.createKey(files.key(), change.key());
        }
        if (change.certificate() != null) {
            AtomicFiles.writePublic(files.certificate(), change.certificate());
        }
        Path own = holders.update(files);
        X509CertificateHolder written = certificateOf(files);
        Holder holder = new Holder(own, Authority.principalOf(written), serialOf(written), replaced);
        Instant expires = written.getNotAfter().toInstant();
        String role = files.isMember() ? "member" : "client";
        return new Outcome(role, change.action(), files.certificate(), files.key(), expires, holder);
    }

    private static X509CertificateHolder certificateOf(Pair files) throws IOException {
        return Pem.certificates(files.certificate()).get(0);
    }

    private static String serialOf(X509CertificateHolder certificate) {
        return certificate.getSerialNumber().toString(16);
    }
}

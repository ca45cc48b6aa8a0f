package dev.pando.cli.lab.chaos;

import dev.pando.cli.lab.process.KeytoolAuthority;
import dev.pando.transport.TlsOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * The certificates of a run: everybody has files of its own, and the authority that has signed them can be replaced under way. For
 * one thread.
 */
final class Certificates {
    private static final String CLIENTS = "clients";

    /** The run's own member, a read replica. */
    private static final String REPLICA = "replica";

    private final Path folder;
    private final Authorities authorities;
    private Generation current;

    /** By whose they are. */
    private final Map<String, TlsOptions> files = new LinkedHashMap<>();

    /**
     * An authority, and what it has signed, as PEM. All members have the same: which of them they are, the ids say that they send.
     *
     * @param authority its own certificate
     */
    record Generation(String authority, KeytoolAuthority.Issued member, KeytoolAuthority.Issued client) {
        private KeytoolAuthority.Issued of(String user) {
            return user.equals(CLIENTS) ? client : member;
        }
    }

    /** Makes authorities. */
    interface Authorities {
        /** @param folder of its own, which is there */
        Generation next(Path folder) throws IOException, InterruptedException;
    }

    /** Somebody's files are others now. */
    interface Change {
        /** Returns when they are used. */
        void made() throws IOException, InterruptedException;
    }

    /** @param folder for all files; is made */
    Certificates(Path folder, Authorities authorities) throws IOException, InterruptedException {
        this.folder = folder;
        this.authorities = authorities;
        this.current = nextGeneration();
    }

    /** Real ones. */
    static Certificates in(Path folder) throws IOException, InterruptedException {
        return new Certificates(folder, own -> {
            KeytoolAuthority authority = new KeytoolAuthority(own);
            return new Generation(authority.certificate(), authority.member(), authority.client());
        });
    }

    private Generation nextGeneration() throws IOException, InterruptedException {
        Files.createDirectories(folder);
        return authorities.next(Files.createTempDirectory(folder, "authority-"));
    }

    TlsOptions ofClients() throws IOException {
        return of(CLIENTS);
    }

    TlsOptions ofReplica() throws IOException {
        return of(REPLICA);
    }

    /** @param number of a member */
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
        TlsOptions made = TlsOptions.of(own.resolve("own.crt"), own.resolve("own.key"), own.resolve("ca.crt"))
                .expectedName(KeytoolAuthority.MEMBER_NAME);
        files.put(user, made);
        replace(made.key(), current.of(user).key());
        replace(made.certificate(), current.of(user).certificate());
        replace(made.authorities(), current.authority());
        return made;
    }

    /** Each step for everybody, one after the other, before the next: trust both, show what the next has signed, trust that alone. */
    void replaceAuthority(Change change) throws IOException, InterruptedException {
        Generation next = nextGeneration();
        trust(current.authority() + next.authority(), change);
        for (Map.Entry<String, TlsOptions> user : files.entrySet()) {
            replace(user.getValue().key(), next.of(user.getKey()).key());
            replace(user.getValue().certificate(), next.of(user.getKey()).certificate());
            change.made();
        }
        trust(next.authority(), change);
        current = next;
    }

    private void trust(String certificates, Change change) throws IOException, InterruptedException {
        for (TlsOptions each : files.values()) {
            replace(each.authorities(), certificates);
            change.made();
        }
    }

    /** At once: nobody reads half of it. */
    private static void replace(Path file, String content) throws IOException {
        Path next = Files.writeString(file.resolveSibling(file.getFileName() + ".new"), content);
        Files.move(next, file, StandardCopyOption.ATOMIC_MOVE);
    }
}

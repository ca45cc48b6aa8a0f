package dev.pando.transport.tls;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The directory that {@code pando certs} writes, and that the CLI's and the JDBC driver's option {@code tls-dir} reads:
 * {@code ca.crt}, and a {@code .crt} and a {@code .key} file for each {@code member-HOST} and {@code client-NAME}. A
 * Kubernetes TLS secret has {@code tls.crt} and {@code tls.key} instead. The layout is flat, and its file names are
 * valid keys of such a secret.
 */
public record TlsDirectory(Path path) {
    /** The client that is created by default, and preferred to other clients. */
    public static final String DEFAULT_CLIENT = "admin";

    private static final String MEMBER = "member-";
    private static final String CLIENT = "client-";
    private static final String SECRET = "tls";
    private static final String CERTIFICATE = ".crt";

    /**
     * The files of one member or client, which need not exist.
     *
     * @param name the file name without its extension
     */
    public record Pair(Path directory, String name) {
        public Path certificate() {
            return directory.resolve(name + CERTIFICATE);
        }

        public Path key() {
            return directory.resolve(name + ".key");
        }

        public boolean isMember() {
            return name.startsWith(MEMBER);
        }

        private boolean isComplete() {
            return Files.exists(certificate()) && Files.exists(key());
        }
    }

    public Path authorities() {
        return path.resolve("ca" + CERTIFICATE);
    }

    public Pair member(CertificateHost host) {
        return new Pair(path, MEMBER + host.name().replace('*', '_').replace(':', '_'));
    }

    public Pair client(String name) {
        return new Pair(path, CLIENT + name);
    }

    /** Returns the members and clients that have a certificate here, sorted by name. */
    public List<Pair> list() throws IOException {
        if (!Files.exists(path)) {
            return List.of();
        }
        try (Stream<Path> files = Files.list(path)) {
            return files.map(file -> file.getFileName().toString())
                    .filter(name -> (name.startsWith(MEMBER) || name.startsWith(CLIENT)) && name.endsWith(CERTIFICATE))
                    .map(name -> name.substring(0, name.length() - CERTIFICATE.length()))
                    .sorted()
                    .map(name -> new Pair(path, name))
                    .toList();
        }
    }

    /**
     * Chooses the files of the member at that host: the only member's, or else those named after the expected name or
     * the host.
     *
     * @throws IllegalArgumentException if there are none
     */
    public Pair chooseForMember(Supplier<String> ownHost, @Nullable String expectedName) throws IOException {
        List<Pair> members = complete(true);
        if (members.size() <= 1) {
            return members.stream().findFirst().or(this::secret).orElseThrow(() -> missing(MEMBER, "HOST"));
        }
        String host = ownHost.get();
        return Stream.concat(Stream.ofNullable(expectedName), Stream.of(host))
                .flatMap(name -> CertificateHost.parse(name).coveredBy().stream())
                .map(this::member)
                .filter(members::contains)
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException(describe() + " has no certificate and key for"
                        + " this member's host " + host + ", only " + namesOf(members) + "; advertise one of those"
                        + " hosts, or add this one with `pando certs " + host + "`"));
    }

    /**
     * Chooses a client's files. On a host that was given only its member's files, the client uses those.
     *
     * @throws IllegalArgumentException if there are none, or no reason to prefer one client
     */
    public Pair chooseForClient() throws IOException {
        List<Pair> clients = complete(false);
        if (clients.contains(client(DEFAULT_CLIENT))) {
            return client(DEFAULT_CLIENT);
        }
        if (clients.size() > 1) {
            throw new IllegalArgumentException(describe() + " has several clients, " + namesOf(clients)
                    + "; choose one with --tls-cert and --tls-key");
        }
        List<Pair> members = complete(true);
        return clients.stream()
                .findFirst()
                .or(this::secret)
                .or(() -> members.stream().findFirst())
                .orElseThrow(() -> missing(CLIENT, "NAME"));
    }

    private List<Pair> complete(boolean ofMembers) throws IOException {
        return list().stream()
                .filter(pair -> pair.isMember() == ofMembers && pair.isComplete())
                .toList();
    }

    private Optional<Pair> secret() {
        return Optional.of(new Pair(path, SECRET)).filter(Pair::isComplete);
    }

    /** Returns the certificate of the only holder; empty if there are none or several. Its key need not exist. */
    public Optional<Path> onlyCertificate() throws IOException {
        List<Path> certificates = Stream.concat(list().stream(), Stream.of(new Pair(path, SECRET)))
                .map(Pair::certificate)
                .filter(Files::exists)
                .toList();
        return certificates.size() == 1 ? Optional.of(certificates.get(0)) : Optional.empty();
    }

    /** Returns the message for a path that is not a directory. */
    public String describeAbsence() {
        String advice = Stream.of(CLIENT, MEMBER)
                .map(prefix -> path.resolveSibling(prefix + path.getFileName()))
                .filter(Files::isDirectory)
                .map(holder -> "did you mean " + holder + "?")
                .findFirst()
                .orElse("create it with `pando certs`, and copy the right directory from pando-tls-holders here");
        return "The TLS path " + path + " is not a directory; " + advice;
    }

    private boolean hasHolderDirectory(String prefix) {
        try (Stream<Path> files = Files.list(path)) {
            return files.anyMatch(file -> file.getFileName().toString().startsWith(prefix) && Files.isDirectory(file));
        } catch (IOException e) {
            return false; // only the advice depends on it
        }
    }

    private IllegalArgumentException missing(String prefix, String placeholder) {
        String name = prefix + placeholder;
        if (hasHolderDirectory(prefix)) {
            return new IllegalArgumentException(
                    describe() + " has a directory for each holder; give one of them: " + path.resolve(name));
        }
        return new IllegalArgumentException(describe() + " has neither " + name + ".crt with " + name
                + ".key, nor tls.crt with tls.key; copy them from the directory that `pando certs` created");
    }

    private String describe() {
        return "The TLS directory " + path;
    }

    private static String namesOf(List<Pair> pairs) {
        return pairs.stream().map(Pair::name).collect(Collectors.joining(", "));
    }
}

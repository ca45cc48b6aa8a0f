package dev.pando.jdbc.internal.member;

import dev.pando.Member;
import dev.pando.RaftOptions;
import dev.pando.jdbc.internal.client.MemberLinks;
import dev.pando.jdbc.internal.client.RemoteBackend;
import dev.pando.jdbc.internal.store.DriverProvider;
import dev.pando.transport.Address;
import dev.pando.transport.TlsOptions;
import dev.pando.transport.tls.TlsDirectory;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The database of a client's URL, such as {@code jdbc:pando://host1,host2,host3}. Immutable.
 *
 * @param addresses of members, in the order in which they are tried
 * @param tls null for plaintext
 * @param shellUser the person who runs {@code pando sql}, whose writes the member always audits; otherwise null
 */
public record RemoteDatabase(
        List<String> addresses,
        @Nullable TlsOptions tls,
        @Nullable String shellUser) implements DriverUrl.Location, UrlDatabase {
    /** Follows the prefix in a client's URL. */
    static final String MARK = "//";

    private static final String EXAMPLE = DriverUrl.PREFIX + "//host1:10240,host2:10240,host3:10240";
    private static final String TLS_NAME = "tls-name";

    /**
     * Reads a URL, and removes the options that concern the network.
     *
     * @param path the text between the prefix and the question mark
     */
    static RemoteDatabase takeFrom(String path, Map<String, String> options) {
        List<String> addresses = addressesOf(path);
        TlsOptions tls = UrlTls.of(options, TlsDirectory::chooseForClient);
        String expectedName = options.remove(TLS_NAME);
        if (expectedName != null && tls == null) {
            throw new IllegalArgumentException("The option " + TLS_NAME + " needs the option tls-dir.");
        }
        options.keySet().removeAll(UrlTls.NAMES);
        options.keySet().removeAll(List.of("insecure", "user", "password")); // tools insist on the last two
        for (String name : MemberOptions.NAMES) {
            if (options.containsKey(name)) {
                throw new IllegalArgumentException("The option " + name + " belongs to a member, but a URL with two"
                        + " slashes connects as a client. Remove it, or name a directory as in " + DriverUrl.PREFIX
                        + "./data.");
            }
        }
        TlsOptions named = tls != null && expectedName != null ? tls.expectedName(expectedName) : tls;
        return new RemoteDatabase(addresses, named, /* shellUser= */ null);
    }

    private static List<String> addressesOf(String path) {
        String hosts = path.substring(MARK.length()).replaceFirst("/$", "");
        if (hosts.contains("@")) { // the text may hold a password, so the message omits it
            throw new IllegalArgumentException(
                    "The URL has a user or a password. Remove those, and name a certificate with the option tls-dir.");
        }
        if (hosts.startsWith("/")) {
            throw new IllegalArgumentException("A URL with two slashes lists members, as in " + EXAMPLE
                    + ". To run a member in a directory, write " + DriverUrl.PREFIX + hosts + ".");
        }
        List<String> listed = Address.split(List.of(hosts));
        if (listed.isEmpty() || hosts.matches(".*[/;&=].*")) {
            throw new IllegalArgumentException("A client's URL lists only members, as in " + EXAMPLE + ". A cluster has"
                    + " one database, which has no name. Options follow a question mark.");
        }
        return listed.stream()
                .map(address -> Address.parsePeer(address).toString())
                .distinct()
                .toList();
    }

    @Override
    public Connection connect(DriverUrl url) throws SQLException {
        return RemoteBackend.connect(MemberLinks.of(addresses, tls), url.connection(), shellUser);
    }

    @Override
    public DriverProvider database(DriverUrl url) {
        throw noMember();
    }

    @Override
    public void export(DriverUrl url, Path file) {
        throw new IllegalArgumentException(RemoteBackend.NO_COPY);
    }

    @Override
    public Member start(DriverUrl url, RaftOptions own) {
        throw noMember();
    }

    @Override
    public Member startForFramework(DriverUrl url, RaftOptions own, Map<String, String> defaults) {
        throw noMember();
    }

    private static IllegalArgumentException noMember() {
        return new IllegalArgumentException("A client's URL has no member in this process. To run one, name its"
                + " directory, as in " + DriverUrl.PREFIX + "./data.");
    }

    /** A client's threads and sockets end with its last connection, so nothing is left to stop. */
    @Override
    public void stop() {}

    @Override
    public void stopAndDisown() {}
}

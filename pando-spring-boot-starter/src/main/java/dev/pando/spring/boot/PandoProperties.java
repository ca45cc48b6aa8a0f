package dev.pando.spring.boot;

import dev.pando.RaftOptions;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.util.unit.DataSize;

/**
 * The member's configuration properties, with the prefix {@code pando}. Unset properties keep the defaults of
 * {@link RaftOptions}. Use a {@link RaftOptionsCustomizer} for options that have no property.
 *
 * @param enabled Whether to start a member.
 * @param listen Address to listen on, as HOST:PORT. HOST defaults to loopback, or to all interfaces with TLS or if
 *     insecure is true. Port 0 picks a free port.
 * @param advertise Address at which other members reach this one, as HOST:PORT. Default: the listen address.
 * @param dataDir The member's data directory. Default: pando-data/PORT under the working directory.
 * @param join Addresses of cluster members to join through, each as HOST:PORT. One reachable member is enough. If the
 *     data directory already holds a member, that member is resumed.
 * @param found Whether to bootstrap a new cluster if the data directory is empty; otherwise the member in it is
 *     resumed. Set this only for the first start of the first member. Cannot be combined with join.
 * @param tls Certificates for mutual authentication and encryption between members. Without them, and without insecure,
 *     the member is reachable only from its own host.
 * @param insecure Whether to allow non-loopback addresses without TLS. Anyone who can reach the port has full access.
 * @param readReplica Whether to join as a read replica, which does not vote.
 * @param priority Leader priority, 0 to 100; higher is preferred.
 * @param leaveOnStop Whether to leave the cluster when the application stops, and to join as a new member at the next
 *     start. Do not use with rolling restarts, because each restart would shrink the cluster.
 * @param electionTimeout Time without leader contact before an election, 50 ms to 1 min.
 * @param joinTimeout Timeout for joining and leaving.
 * @param appendTimeout Timeout for commands and reads.
 * @param maxEntrySize Maximum size of a command, up to 64 MB.
 * @param maps Names of replicated maps; each becomes a bean of that name. Like any state machine, a map is
 *     usable once every member has it.
 * @param counters Names of replicated counters; each becomes a bean of that name.
 * @param locks Names of replicated locks; each becomes a bean of that name.
 * @param elections Names of leader elections; each becomes a bean of that name.
 * @param queues Names of replicated queues; each becomes a bean of that name.
 * @param acceptMixedLog Whether to open a log that holds both raw entries and commands. With state machines, the raw
 *     entries are given up; without them, the log is raw.
 * @param maxConnections Maximum number of connected clients. Default: 16384.
 * @param retainSize Size to which a raw log is trimmed by deleting its oldest entries, at least 64 KB. Default: no limit.
 * @param retainAge Age at which the entries of a raw log are deleted, at least 1 s. Default: no limit.
 * @param peers The cluster's members, each as HOST or HOST:PORT, the same list on every instance. The member resumes,
 *     joins, replaces its lost predecessor or, if no peer has data, bootstraps. Use it instead of join and found.
 * @param accessFile File that grants roles to remote clients, reloaded when it changes. Without it or an Authorizer
 *     bean, every client has all rights.
 * @param witness Whether to join as a witness, which votes and stores the log but runs no state machines. Recipe beans
 *     still exist, but their calls fail.
 * @param rehearseFailover Whether to shorten the first failover by loading its code in advance, which takes about
 *     0.5 s of CPU time once per JVM.
 * @param allowNoPolicy Whether to start without an access policy although the last run enforced one, or the members to
 *     join all do. Every client then has all rights on this member.
 * @param attributes Facts about this member, such as its URL, that members and clients can read while it leads.
 * @param archive Where to back the cluster up continuously: s3://BUCKET/PREFIX, or a directory that all members share.
 * @param archiveInterval Time between uploads to the archive, 100 ms to 5 min. Default: 10 s.
 * @param archiveRetention How long archived points can at least be restored. Default: 7 days.
 * @param restoreTo The point of the archive from which to bootstrap if no member has data: latest, an index, or a time
 *     with a zone.
 * @apiNote Application API.
 */
@ConfigurationProperties("pando")
public record PandoProperties(
        @DefaultValue("true") boolean enabled,
        @DefaultValue(":10240") String listen,
        @Nullable String advertise,
        @Nullable Path dataDir,
        @DefaultValue List<String> join,
        @DefaultValue("false") boolean found,
        @Nullable Tls tls,
        @DefaultValue("false") boolean insecure,
        @DefaultValue("false") boolean readReplica,
        @DefaultValue("0") int priority,
        @DefaultValue("false") boolean leaveOnStop,
        @Nullable Duration electionTimeout,
        @Nullable Duration joinTimeout,
        @Nullable Duration appendTimeout,
        @Nullable DataSize maxEntrySize,
        @DefaultValue List<String> maps,
        @DefaultValue List<String> counters,
        @DefaultValue List<String> locks,
        @DefaultValue List<String> elections,
        @DefaultValue List<String> queues,
        @DefaultValue("false") boolean acceptMixedLog,
        @Nullable Integer maxConnections,
        @Nullable DataSize retainSize,
        @Nullable Duration retainAge,
        @DefaultValue List<String> peers,
        @Nullable Path accessFile,
        @DefaultValue("false") boolean witness,
        @DefaultValue("false") boolean rehearseFailover,
        @DefaultValue("false") boolean allowNoPolicy,
        @DefaultValue Map<String, String> attributes,
        @Nullable String archive,
        @Nullable Duration archiveInterval,
        @Nullable Duration archiveRetention,
        @Nullable String restoreTo) {

    /**
     * The member's certificate and trusted CAs, from PEM files, key stores or an SSL bundle. Files are reloaded when
     * they change.
     *
     * @param certificate PEM file with the member's certificate, followed by any intermediate certificates.
     * @param key PEM file with the certificate's private key.
     * @param authorities PEM file with the certificates of the CAs that sign member and client certificates.
     * @param keyStore Key store to use instead of certificate and key.
     * @param trustStore Trust store to use instead of authorities.
     * @param bundle Name of an SSL bundle with a key store and a trust store, to use instead of all files.
     * @param expectedName Name that members' certificates must be valid for. Default: the host being connected to.
     * @param memberMark Subject alternative name that only members' certificates have. Default: URI:pando:member.
     * @param spiffeMembers SPIFFE ids of members. Default for a member with a SPIFFE certificate: its own id.
     * @param spiffeClients SPIFFE ids that are admitted as clients.
     */
    public record Tls(
            @Nullable Path certificate,
            @Nullable Path key,
            @Nullable Path authorities,
            @Nullable Store keyStore,
            @Nullable Store trustStore,
            @Nullable String bundle,
            @Nullable String expectedName,
            @Nullable String memberMark,
            @DefaultValue List<String> spiffeMembers,
            @DefaultValue List<String> spiffeClients) {}

    /**
     * A PKCS #12 or JKS file.
     *
     * @param path The file.
     * @param password The store's password.
     * @param alias Alias of the private key, if the key store has several.
     * @param keyPassword The private key's password. Default: the store's.
     */
    public record Store(
            @Nullable Path path,
            @Nullable String password,
            @Nullable String alias,
            @Nullable String keyPassword) {

        /** Returns the path, never a password. */
        @Override
        public String toString() {
            return String.valueOf(path);
        }
    }
}

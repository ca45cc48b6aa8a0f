package dev.pando.spring.boot;

import dev.pando.Authorizer;
import dev.pando.Raft;
import dev.pando.RaftOptions;
import java.nio.file.Path;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.source.InvalidConfigurationPropertyValueException;
import org.springframework.boot.ssl.SslBundles;

/**
 * Builds {@link RaftOptions} from {@link PandoProperties}. A value that the library rejects is reported with the
 * property's name and origin.
 */
final class ConfiguredOptions {
    private final PandoProperties properties;
    private final Supplier<@Nullable SslBundles> bundles;
    private RaftOptions options = Raft.options();

    ConfiguredOptions(PandoProperties properties, Supplier<@Nullable SslBundles> bundles) {
        this.properties = properties;
        this.bundles = bundles;
    }

    RaftOptions options() {
        set("data-dir", properties.dataDir(), RaftOptions::dataDir);
        set("advertise", properties.advertise(), RaftOptions::advertise);
        set("peers", properties.peers().isEmpty() ? null : properties.peers(), this::withPeers);
        properties.attributes().forEach(this::setAttribute);
        set("priority", properties.priority(), RaftOptions::priority);
        set("max-connections", properties.maxConnections(), RaftOptions::maxConnections);
        set("election-timeout", properties.electionTimeout(), RaftOptions::electionTimeout);
        set("join-timeout", properties.joinTimeout(), RaftOptions::joinTimeout);
        set("append-timeout", properties.appendTimeout(), RaftOptions::appendTimeout);
        set("max-entry-size", properties.maxEntrySize(), (o, size) -> o.maxEntryBytes(Math.toIntExact(size.toBytes())));
        set("retain-size", properties.retainSize(), (o, size) -> o.retainBytes(size.toBytes()));
        set("retain-age", properties.retainAge(), RaftOptions::retainAge);
        setArchive(properties.archive());
        set("archive-interval", properties.archiveInterval(), RaftOptions::archiveInterval);
        set("archive-retention", properties.archiveRetention(), RaftOptions::archiveRetention);
        set("restore-to", properties.restoreTo(), RaftOptions::restoreTo);
        if (properties.insecure()) {
            options = options.insecure();
        }
        set("tls", properties.tls(), (o, tls) -> o.tls(ConfiguredTls.options(tls, bundles.get())));
        if (properties.readReplica()) {
            options = options.readReplica();
        }
        if (properties.rehearseFailover()) {
            options = options.rehearseFailover();
        }
        if (properties.allowNoPolicy()) {
            options = options.allowNoPolicy();
        }
        if (properties.acceptMixedLog()) {
            options = options.acceptMixedLog();
        }
        return options;
    }

    /** Does not report the value, which may have been rejected for its credentials. */
    private void setArchive(@Nullable String location) {
        if (location != null) {
            set("archive", "(not shown)", (o, hidden) -> o.archive(location));
        }
    }

    private void setAttribute(String name, String value) {
        set("attributes." + name, value, (o, text) -> o.attribute(name, text));
    }

    /** Applies {@code pando.witness} to the finished options, and rejects the properties that contradict it. */
    static RaftOptions withWitness(RaftOptions given, PandoProperties properties) {
        if (!properties.witness()) {
            return given;
        }
        rejectOnWitness(properties.found(), "A witness cannot bootstrap a cluster. Remove pando.found.");
        rejectOnWitness(properties.readReplica(), "A witness votes. Remove pando.read-replica.");
        rejectOnWitness(properties.priority() != 0, "A witness does not stay the leader. Remove pando.priority.");
        return given.withoutMachines().witness();
    }

    private static void rejectOnWitness(boolean isContradicted, String reason) {
        if (isContradicted) {
            throw new InvalidConfigurationPropertyValueException("pando.witness", true, reason);
        }
    }

    /** Adds the access file and the authorizer to options that lack them. */
    static RaftOptions withAccess(RaftOptions given, @Nullable Path file, @Nullable Authorizer authorizer) {
        RaftOptions result = authorizer == null || given.authorizer() != null ? given : given.authorizer(authorizer);
        if (file == null || result.accessFile() != null) {
            return result;
        }
        try {
            return result.accessFile(file);
        } catch (IllegalArgumentException e) {
            throw new InvalidConfigurationPropertyValueException(
                    "pando.access-file", file, String.valueOf(e.getMessage()));
        }
    }

    private RaftOptions withPeers(RaftOptions given, List<String> peers) {
        if (properties.found() || !properties.join().isEmpty()) {
            throw new IllegalArgumentException("pando.peers replaces pando.found and pando.join. Remove those two.");
        }
        return given.peers(peers);
    }

    private <T> void set(String name, @Nullable T value, BiFunction<RaftOptions, T, RaftOptions> change) {
        if (value == null) {
            return;
        }
        try {
            options = change.apply(options, value);
        } catch (IllegalArgumentException | ArithmeticException e) {
            throw new InvalidConfigurationPropertyValueException(
                    "pando." + name, value, String.valueOf(e.getMessage()));
        }
    }
}

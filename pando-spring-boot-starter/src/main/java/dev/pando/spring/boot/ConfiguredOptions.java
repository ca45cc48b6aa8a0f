package dev.pando.spring.boot;

import dev.pando.Raft;
import dev.pando.RaftOptions;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.source.InvalidConfigurationPropertyValueException;

/**
 * Builds {@link RaftOptions} from {@link PandoProperties}. A value that the library rejects is reported with the
 * property's name and origin.
 */
final class ConfiguredOptions {
    private final PandoProperties properties;
    private RaftOptions options = Raft.options();

    ConfiguredOptions(PandoProperties properties) {
        this.properties = properties;
    }

    RaftOptions options() {
        set("data-dir", properties.dataDir(), RaftOptions::dataDir);
        set("advertise", properties.advertise(), RaftOptions::advertise);
        set("priority", properties.priority(), RaftOptions::priority);
        set("max-connections", properties.maxConnections(), RaftOptions::maxConnections);
        set("election-timeout", properties.electionTimeout(), RaftOptions::electionTimeout);
        set("join-timeout", properties.joinTimeout(), RaftOptions::joinTimeout);
        set("append-timeout", properties.appendTimeout(), RaftOptions::appendTimeout);
        set("max-entry-size", properties.maxEntrySize(), (o, size) -> o.maxEntryBytes(Math.toIntExact(size.toBytes())));
        if (properties.insecure()) {
            options = options.insecure();
        }
        set("tls", properties.tls(), ConfiguredOptions::withTls);
        if (properties.readReplica()) {
            options = options.readReplica();
        }
        if (properties.acceptMixedLog()) {
            options = options.acceptMixedLog();
        }
        return options;
    }

    private static RaftOptions withTls(RaftOptions options, PandoProperties.Tls tls) {
        if (tls.certificate() == null || tls.key() == null || tls.authorities() == null) {
            throw new IllegalArgumentException("TLS needs three files. Set certificate, key and authorities.");
        }
        return options.tls(tls.certificate(), tls.key(), tls.authorities());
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

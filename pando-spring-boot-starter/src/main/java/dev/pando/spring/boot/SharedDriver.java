package dev.pando.spring.boot;

import dev.pando.Member;
import dev.pando.RaftOptions;
import dev.pando.jdbc.PandoDataSource;
import dev.pando.jdbc.internal.member.DriverUrl;
import dev.pando.jdbc.internal.member.UrlDatabase;
import dev.pando.jdbc.internal.member.UrlPrefixes;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.Map;
import java.util.Properties;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.context.properties.source.InvalidConfigurationPropertyValueException;

/** Starts the member through the JDBC driver, so that the data source shares it. Loaded only if the driver is used. */
record SharedDriver(String url) {
    private static final Logger log = LoggerFactory.getLogger(SharedDriver.class);

    private static final int VALIDATION_TIMEOUT_SECONDS = 5;

    /** Returns whether the URL lists the members to connect to, so that this instance runs none. */
    boolean isClient() {
        return UrlPrefixes.isOfClient(url);
    }

    /** Uses a connection of its own, because a busy pool does not mean that the cluster is out of reach. */
    boolean canConnect() {
        try (Connection connection = new PandoDataSource(url).getConnection()) {
            return connection.isValid(VALIDATION_TIMEOUT_SECONDS);
        } catch (SQLException e) {
            log.warn("The Pando health check could not connect. {}", e.getMessage());
            return false;
        }
    }

    Member start(RaftOptions options, PandoProperties properties, boolean isListenSet) {
        if (properties.witness()) {
            throw new InvalidConfigurationPropertyValueException(
                    "pando.witness", true, "A witness has no database, so it cannot serve spring.datasource.url.");
        }
        Map<String, String> placement = new HashMap<>();
        if (properties.found()) {
            placement.put("found", "true");
        }
        if (!properties.join().isEmpty()) {
            placement.put("join", String.join(",", properties.join()));
        }
        if (isListenSet || !placement.isEmpty()) {
            placement.put("listen", properties.listen());
        }
        DriverUrl parsed = DriverUrl.parse(url, new Properties());
        return UrlDatabase.of(parsed).startForFramework(parsed, options, placement);
    }

    void stop() {
        UrlDatabase.of(DriverUrl.parse(url, new Properties())).stopAndDisown();
    }
}

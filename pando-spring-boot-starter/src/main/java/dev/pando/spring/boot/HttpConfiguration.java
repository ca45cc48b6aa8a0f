package dev.pando.spring.boot;

import dev.pando.Member;
import dev.pando.RaftOptions;
import dev.pando.StartException;
import dev.pando.http.HttpOptions;
import dev.pando.http.HttpServer;
import dev.pando.jdbc.PandoDriver;
import dev.pando.service.Handlers;
import dev.pando.service.Service;
import dev.pando.transport.TlsOptions;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.context.properties.source.InvalidConfigurationPropertyValueException;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Lazy;

/** Serves the member and each {@link Handlers} bean over HTTP if {@code pando.http.listen} is set. */
@Configuration(proxyBeanMethods = false)
@ConditionalOnProperty(HttpConfiguration.LISTEN)
@ConditionalOnClass(name = HttpConfiguration.SERVER_CLASS)
@EnableConfigurationProperties(HttpProperties.class)
class HttpConfiguration {
    static final String LISTEN = "pando.http.listen";
    static final String SERVER_CLASS = "dev.pando.http.HttpServer";
    static final String SERVER_BEAN = "pandoHttpServer";

    private static final Logger log = LoggerFactory.getLogger(HttpConfiguration.class);

    /** The server depends on the member, so Spring closes the server first. */
    @Bean(SERVER_BEAN)
    @Lazy
    HttpServer pandoHttpServer(
            HttpProperties properties,
            Member member,
            RaftOptions memberOptions,
            ObjectProvider<Handlers<?, ?>> handlers,
            ApplicationContext context) {
        if (member instanceof AbsentMember) {
            throw new IllegalStateException(AbsentMember.REASON);
        }
        List<Service> services =
                new ArrayList<>(handlers.orderedStream().map(Handlers::service).toList());
        if (DataSourceOrder.driverUrl(context.getEnvironment()) != null
                && services.stream()
                        .noneMatch(service ->
                                service.name().equals(PandoDriver.service().name()))) {
            services.add(PandoDriver.service());
        }
        HttpOptions options =
                withProperties(HttpServer.options().services(services.toArray(Service[]::new)), properties);
        TlsOptions tls = memberOptions.tls();
        if (tls != null) {
            options = options.tls(tls);
        }
        options = PrometheusScrape.find(context).map(options::metrics).orElse(options);

        HttpServer server = start(options, member, properties.listen());
        log.info("Pando serves HTTP at {}", server.uri());
        return server;
    }

    @Bean
    HttpServerStarter pandoHttpServerStarter(ApplicationContext context) {
        return new HttpServerStarter(context);
    }

    private static HttpOptions withProperties(HttpOptions given, HttpProperties properties) {
        HttpOptions options = given;
        if (properties.tokenFile() != null) {
            options = with("pando.http.token-file", properties.tokenFile(), options::tokenFile);
        }
        if (properties.readTokenFile() != null) {
            options = with("pando.http.read-token-file", properties.readTokenFile(), options::readTokenFile);
        }
        if (properties.publicUrl() != null) {
            options = with("pando.http.public-url", properties.publicUrl(), options::publicUrl);
        }
        if (properties.allowedOrigins() != null) {
            options = with(
                    "pando.http.allowed-origins",
                    properties.allowedOrigins().toArray(String[]::new),
                    options::allowedOrigins);
        }
        return options;
    }

    private static <T> HttpOptions with(String property, T value, Function<T, HttpOptions> setter) {
        try {
            return setter.apply(value);
        } catch (IllegalArgumentException e) {
            throw new InvalidConfigurationPropertyValueException(property, value, String.valueOf(e.getMessage()));
        }
    }

    /** Omits the cause of a failure, which {@link PandoFailureAnalyzer} would report as a failure of the member. */
    private static HttpServer start(HttpOptions options, Member member, String listen) {
        try {
            return options.start(member, listen);
        } catch (IllegalArgumentException | StartException e) {
            String reason = String.valueOf(e.getMessage())
                    .replaceFirst("--tls-cert \\(.*?\\)", "pando.tls")
                    .replaceFirst("--http-public-url \\(.*?\\)", "pando.http.public-url")
                    .replaceFirst("--insecure \\(.*?\\)", "pando.insecure=true");
            throw new InvalidConfigurationPropertyValueException(LISTEN, listen, reason);
        }
    }
}

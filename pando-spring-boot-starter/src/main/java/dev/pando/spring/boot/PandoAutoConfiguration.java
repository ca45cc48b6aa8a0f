package dev.pando.spring.boot;

import dev.pando.Authorizer;
import dev.pando.Member;
import dev.pando.RaftOptions;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.ssl.SslBundles;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.core.env.Environment;

/**
 * Configures a {@link dev.pando.Member} bean, unless the application defines its own, and a bean for each recipe
 * (ready-made state machine) named in {@link PandoProperties}. With {@code pando-service}, the member runs each
 * {@code Handlers} bean, and the handlers named {@code shop} get a {@code ServiceClient} bean named {@code shopClient}.
 * With {@code pando-http}, the property {@code pando.http.listen} serves the member and its services over HTTP.
 *
 * <p>If {@code spring.datasource.url} is a client's URL, such as {@code jdbc:pando://host1,host2,host3}, no member and no
 * HTTP server starts. The other beans still exist, but a call that needs a member throws {@link IllegalStateException}.
 *
 * @apiNote Application API.
 */
@AutoConfiguration
@ConditionalOnProperty(prefix = "pando", name = "enabled", matchIfMissing = true)
@EnableConfigurationProperties(PandoProperties.class)
@Import({RecipeBeanRegistrar.class, ServiceConfiguration.class, HttpConfiguration.class, MissingHttpConfiguration.class
})
public class PandoAutoConfiguration {

    @Bean
    @ConditionalOnMissingBean
    RaftOptions pandoRaftOptions(
            PandoProperties properties,
            ObjectProvider<RaftOptionsCustomizer> customizers,
            ObjectProvider<SslBundles> bundles,
            ObjectProvider<Authorizer> authorizer,
            Environment environment) {
        TimeProperties.requireUnits(
                environment,
                "pando.election-timeout",
                "pando.join-timeout",
                "pando.append-timeout",
                "pando.retain-age",
                "pando.archive-interval",
                "pando.archive-retention");
        RaftOptions options = new ConfiguredOptions(properties, bundles::getIfUnique).options();
        for (RaftOptionsCustomizer customizer : customizers.orderedStream().toList()) {
            options = customizer.customize(options);
        }
        return ConfiguredOptions.withAccess(options, properties.accessFile(), authorizer.getIfAvailable());
    }

    @Bean
    @ConditionalOnMissingBean(Member.class)
    MemberFactory pandoMember(
            PandoProperties properties,
            RaftOptions options,
            ApplicationEventPublisher events,
            Environment environment,
            ObjectProvider<Authorizer> authorizer) {
        // The application may define the options bean itself. That must not turn access control off.
        RaftOptions guarded =
                ConfiguredOptions.withAccess(options, properties.accessFile(), authorizer.getIfAvailable());
        boolean isListenSet =
                Binder.get(environment).bind("pando.listen", String.class).isBound();
        return new MemberFactory(properties, guarded, events, isListenSet, DataSourceOrder.driverUrl(environment));
    }

    @Bean
    static DataSourceOrder pandoDataSourceOrder(Environment environment) {
        return new DataSourceOrder(environment);
    }
}

package dev.pando.spring.boot;

import org.springframework.beans.factory.config.BeanFactoryPostProcessor;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.context.properties.source.InvalidConfigurationPropertyValueException;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.env.Environment;

/** Fails the start of an application that sets {@code pando.http.listen} but lacks {@code pando-http}. */
@Configuration(proxyBeanMethods = false)
@ConditionalOnProperty(HttpConfiguration.LISTEN)
@ConditionalOnMissingClass(HttpConfiguration.SERVER_CLASS)
class MissingHttpConfiguration {

    /** A post-processor runs before the member starts to wait for its peers. */
    @Bean
    static BeanFactoryPostProcessor pandoHttpIsMissing() {
        return beans -> {
            throw new InvalidConfigurationPropertyValueException(
                    HttpConfiguration.LISTEN,
                    beans.getBean(Environment.class).getProperty(HttpConfiguration.LISTEN),
                    "Serving HTTP needs the dependency dev.pando:pando-http. Add it, or remove the property.");
        };
    }
}

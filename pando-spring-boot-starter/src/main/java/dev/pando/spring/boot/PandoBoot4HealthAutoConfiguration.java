package dev.pando.spring.boot;

import dev.pando.Member;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.health.autoconfigure.contributor.ConditionalOnEnabledHealthIndicator;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.context.annotation.Bean;

/**
 * Like {@link PandoHealthAutoConfiguration}, for Spring Boot 4, which has its health types in other packages.
 *
 * @apiNote Application API.
 */
@AutoConfiguration(after = PandoAutoConfiguration.class)
@ConditionalOnClass(name = "org.springframework.boot.health.contributor.HealthIndicator")
@ConditionalOnBean(Member.class)
public class PandoBoot4HealthAutoConfiguration {

    @Bean
    @ConditionalOnEnabledHealthIndicator("pando")
    @ConditionalOnMissingBean(name = "pandoHealthIndicator")
    HealthIndicator pandoHealthIndicator(Member member) {
        return new Boot4HealthIndicator(member);
    }
}

package dev.pando.spring.boot;

import dev.pando.Member;
import org.springframework.boot.actuate.autoconfigure.health.ConditionalOnEnabledHealthIndicator;
import org.springframework.boot.actuate.health.HealthIndicator;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.context.annotation.Bean;

/**
 * Adds the {@code pando} health indicator if the application uses the Actuator of Spring Boot 3.
 *
 * @apiNote Application API.
 */
@AutoConfiguration(after = PandoAutoConfiguration.class)
@ConditionalOnClass(
        name = { // by name: Spring ignores an annotation that it reads by reflection and that has a missing class
            "org.springframework.boot.actuate.health.HealthIndicator",
            "org.springframework.boot.actuate.autoconfigure.health.ConditionalOnEnabledHealthIndicator"
        })
@ConditionalOnBean(Member.class)
public class PandoHealthAutoConfiguration {

    @Bean
    @ConditionalOnEnabledHealthIndicator("pando")
    @ConditionalOnMissingBean(name = "pandoHealthIndicator")
    HealthIndicator pandoHealthIndicator(Member member) {
        return new MemberHealthIndicator(member);
    }
}

package dev.pando.spring.boot;

import dev.pando.Member;
import dev.pando.micrometer.PandoMetrics;
import io.micrometer.core.instrument.binder.MeterBinder;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.context.annotation.Bean;

/**
 * Registers the member's metrics if the application uses Micrometer.
 *
 * @apiNote Application API.
 */
@AutoConfiguration(after = PandoAutoConfiguration.class)
@ConditionalOnClass(MeterBinder.class)
@ConditionalOnBean(Member.class)
public class PandoMetricsAutoConfiguration {

    /** Returns null on a client of the JDBC driver, which has no member to measure. */
    @Bean
    @ConditionalOnMissingBean
    @Nullable PandoMetrics pandoMetrics(Member member) {
        return member instanceof AbsentMember ? null : new PandoMetrics(member);
    }
}

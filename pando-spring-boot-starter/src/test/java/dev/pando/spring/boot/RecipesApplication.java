package dev.pando.spring.boot;

import dev.pando.recipes.LeaderElection;
import dev.pando.recipes.ReplicatedCounter;
import dev.pando.recipes.ReplicatedMap;
import dev.pando.recipes.ReplicatedQueue;
import dev.pando.service.ServiceClient;
import java.util.List;
import net.javacrumbs.shedlock.core.LockProvider;
import org.springframework.aot.AotDetector;
import org.springframework.beans.factory.annotation.Qualifier;
import org.springframework.boot.ApplicationRunner;
import org.springframework.boot.SpringApplication;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.integration.support.locks.LockRegistry;

/**
 * The application that {@link ApplicationProcessTest} runs in its own JVM. It calls a counter and a service while its
 * beans are created, looks up Pando's other beans, prints what it found, and exits. It is a top-level class, because
 * Spring's ahead-of-time processing needs one.
 */
@Configuration(proxyBeanMethods = false)
@AutoConfigureWithoutDataSource
@Import(Sums.class)
public class RecipesApplication {
    public static void main(String[] args) {
        SpringApplication.run(RecipesApplication.class, args).close();
    }

    @Bean
    ApplicationRunner report(
            ReplicatedCounter visits,
            @Qualifier("highClient") ServiceClient sums,
            ConfigurableApplicationContext context) {
        long visitCount = visits.incrementAndGet();
        long sum = sums.submit(new Sums.Add(1));
        System.out.println("visits=" + visitCount + " sum=" + sum);
        return arguments -> {
            List.of(ReplicatedMap.class, ReplicatedQueue.class, LeaderElection.class, LockProvider.class)
                    .forEach(context::getBean);
            boolean isLocked = context.getBean(LockRegistry.class).obtain("l").tryLock();
            System.out.println("aot=" + AotDetector.useGeneratedArtifacts() + " locked=" + isLocked);
        };
    }
}

package dev.pando.spring.boot;

import dev.pando.recipes.LeaderElection;
import dev.pando.recipes.ReplicatedCounter;
import dev.pando.recipes.ReplicatedMap;
import dev.pando.recipes.ReplicatedQueue;
import java.util.List;
import net.javacrumbs.shedlock.core.LockProvider;
import org.springframework.aot.AotDetector;
import org.springframework.boot.ApplicationRunner;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.integration.support.locks.LockRegistry;

/** Uses a recipe while its beans are created, and then exits. AOT processing needs a top-level main class. */
@Configuration(proxyBeanMethods = false)
@EnableAutoConfiguration
public class RecipesApplication {
    public static void main(String[] args) {
        SpringApplication.run(RecipesApplication.class, args).close();
    }

    @Bean
    ApplicationRunner report(ReplicatedCounter visits, ConfigurableApplicationContext context) {
        System.out.println("visits=" + visits.incrementAndGet());
        return arguments -> {
            List.of(ReplicatedMap.class, ReplicatedQueue.class, LeaderElection.class, LockProvider.class)
                    .forEach(context::getBean);
            System.out.println("aot=" + AotDetector.useGeneratedArtifacts() + " locked="
                    + context.getBean(LockRegistry.class).obtain("l").tryLock());
        };
    }
}

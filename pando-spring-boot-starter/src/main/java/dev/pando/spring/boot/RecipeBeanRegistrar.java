package dev.pando.spring.boot;

import dev.pando.Member;
import dev.pando.RaftOptions;
import dev.pando.recipes.LeaderElection;
import dev.pando.recipes.ReplicatedCounter;
import dev.pando.recipes.ReplicatedLock;
import dev.pando.recipes.ReplicatedMap;
import dev.pando.recipes.ReplicatedQueue;
import java.util.List;
import java.util.function.BiFunction;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.BeanDefinitionBuilder;
import org.springframework.beans.factory.support.BeanDefinitionRegistry;
import org.springframework.beans.factory.support.BeanDefinitionRegistryPostProcessor;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.core.env.Environment;

/**
 * Defines a bean for each recipe (ready-made state machine) named in {@link PandoProperties}, and registers the recipe
 * with the member. Adds bean definitions before any bean is created, so that recipes can be injected like other beans.
 */
final class RecipeBeanRegistrar implements BeanDefinitionRegistryPostProcessor {
    private final Environment environment;

    RecipeBeanRegistrar(Environment environment) {
        this.environment = environment;
    }

    @Override
    public void postProcessBeanDefinitionRegistry(BeanDefinitionRegistry registry) {
        define(registry, "maps", ReplicatedMap.class, ReplicatedMap::register, ReplicatedMap::of);
        define(registry, "counters", ReplicatedCounter.class, ReplicatedCounter::register, ReplicatedCounter::of);
        define(registry, "locks", ReplicatedLock.class, ReplicatedLock::register, ReplicatedLock::of);
        define(registry, "elections", LeaderElection.class, LeaderElection::register, LeaderElection::of);
        define(registry, "queues", ReplicatedQueue.class, ReplicatedQueue::register, ReplicatedQueue::of);
    }

    private <T> void define(
            BeanDefinitionRegistry registry,
            String property,
            Class<T> type,
            BiFunction<RaftOptions, String, RaftOptions> register,
            BiFunction<Member, String, T> of) {
        for (String name : names(property)) {
            registry.registerBeanDefinition(
                    "pando machine " + name,
                    BeanDefinitionBuilder.genericBeanDefinition(
                                    RaftOptionsCustomizer.class, () -> options -> register.apply(options, name))
                            .getBeanDefinition());
            registry.registerBeanDefinition(
                    name,
                    BeanDefinitionBuilder.genericBeanDefinition(type, () -> of.apply(member(registry), name))
                            .getBeanDefinition());
        }
    }

    private List<String> names(String property) {
        return Binder.get(environment)
                .bind("pando." + property, Bindable.listOf(String.class))
                .orElse(List.of());
    }

    /** Looks up the member. An application's registry is also its bean factory. */
    private static Member member(BeanDefinitionRegistry registry) {
        return ((ConfigurableListableBeanFactory) registry).getBean(Member.class);
    }

    @Override
    public void postProcessBeanFactory(ConfigurableListableBeanFactory factory) {}
}

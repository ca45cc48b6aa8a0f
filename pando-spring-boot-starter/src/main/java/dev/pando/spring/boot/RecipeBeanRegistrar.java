package dev.pando.spring.boot;

import dev.pando.Member;
import dev.pando.RaftOptions;
import dev.pando.recipes.LeaderElection;
import dev.pando.recipes.ReplicatedCounter;
import dev.pando.recipes.ReplicatedLock;
import dev.pando.recipes.ReplicatedMap;
import dev.pando.recipes.ReplicatedQueue;
import java.util.List;
import java.util.Locale;
import org.springframework.beans.factory.support.BeanDefinitionBuilder;
import org.springframework.beans.factory.support.BeanDefinitionRegistry;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.annotation.ImportBeanDefinitionRegistrar;
import org.springframework.core.env.Environment;
import org.springframework.core.type.AnnotationMetadata;

/**
 * Defines a bean for each recipe (ready-made state machine) named in {@link PandoProperties}, and registers the recipe
 * with the member. The definitions use factory methods and constructors, because AOT processing cannot generate code
 * for an instance supplier.
 */
final class RecipeBeanRegistrar implements ImportBeanDefinitionRegistrar {
    private final Environment environment;

    /** The kinds of recipes. In lower case, each name is that of a property and of a factory method below. */
    enum Kind {
        MAPS,
        COUNTERS,
        LOCKS,
        ELECTIONS,
        QUEUES
    }

    record Registration(Kind kind, String name) implements RaftOptionsCustomizer {
        @Override
        public RaftOptions customize(RaftOptions options) {
            return switch (kind) {
                case MAPS -> ReplicatedMap.register(options, name);
                case COUNTERS -> ReplicatedCounter.register(options, name);
                case LOCKS -> ReplicatedLock.register(options, name);
                case ELECTIONS -> LeaderElection.register(options, name);
                case QUEUES -> ReplicatedQueue.register(options, name);
            };
        }
    }

    RecipeBeanRegistrar(Environment environment) {
        this.environment = environment;
    }

    @Override
    public void registerBeanDefinitions(AnnotationMetadata metadata, BeanDefinitionRegistry registry) {
        for (Kind kind : Kind.values()) {
            String property = kind.name().toLowerCase(Locale.ROOT);
            for (String name : names(property)) {
                registry.registerBeanDefinition(
                        "pando machine " + name,
                        BeanDefinitionBuilder.rootBeanDefinition(Registration.class)
                                .addConstructorArgValue(kind)
                                .addConstructorArgValue(name)
                                .getBeanDefinition());
                registry.registerBeanDefinition(
                        name,
                        BeanDefinitionBuilder.rootBeanDefinition(RecipeBeanRegistrar.class, property)
                                .addConstructorArgValue(name)
                                .setAutowireMode(RootBeanDefinition.AUTOWIRE_CONSTRUCTOR)
                                .getBeanDefinition());
            }
        }
    }

    private List<String> names(String property) {
        return Binder.get(environment)
                .bind("pando." + property, Bindable.listOf(String.class))
                .orElse(List.of());
    }

    static ReplicatedMap maps(String name, Member member) {
        return ReplicatedMap.of(member, name);
    }

    static ReplicatedCounter counters(String name, Member member) {
        return ReplicatedCounter.of(member, name);
    }

    static ReplicatedLock locks(String name, Member member) {
        return ReplicatedLock.of(member, name);
    }

    static LeaderElection elections(String name, Member member) {
        return LeaderElection.of(member, name);
    }

    static ReplicatedQueue queues(String name, Member member) {
        return ReplicatedQueue.of(member, name);
    }
}

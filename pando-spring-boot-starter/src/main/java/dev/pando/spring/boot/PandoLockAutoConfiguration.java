package dev.pando.spring.boot;

import dev.pando.Member;
import dev.pando.Peer;
import dev.pando.recipes.FencedLocks;
import dev.pando.recipes.ReplicatedLock;
import java.util.List;
import java.util.Optional;
import net.javacrumbs.shedlock.core.ExtensibleLockProvider;
import net.javacrumbs.shedlock.core.LockProvider;
import org.springframework.beans.factory.ObjectFactory;
import org.springframework.beans.factory.config.BeanFactoryPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.AutoConfigureOrder;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnSingleCandidate;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.context.properties.source.InvalidConfigurationPropertyValueException;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Lazy;
import org.springframework.core.Ordered;
import org.springframework.core.env.Environment;
import org.springframework.core.task.TaskExecutor;
import org.springframework.integration.support.locks.LockRegistry;
import org.springframework.scheduling.TaskScheduler;

/**
 * Adapts the application's only or primary {@link ReplicatedLock} to {@link FencedLocks} and, if their classes are
 * present, to Spring Integration's {@code LockRegistry} and ShedLock's {@code LockProvider}. Runs last, so that it also
 * backs off for the beans of other auto-configurations.
 *
 * @apiNote Application API.
 */
@AutoConfiguration(after = PandoAutoConfiguration.class)
@AutoConfigureOrder(Ordered.LOWEST_PRECEDENCE)
@ConditionalOnSingleCandidate(ReplicatedLock.class)
@EnableConfigurationProperties(LockProperties.class)
public class PandoLockAutoConfiguration {

    @Bean
    @ConditionalOnMissingBean
    FencedLocks pandoFencedLocks(
            ReplicatedLock locks,
            LockProperties properties,
            ConfigurableListableBeanFactory beans,
            Environment environment) {
        TimeProperties.requireUnits(environment, "pando.lock.lease");
        closeAfterExecutors("pandoFencedLocks", beans);
        try {
            return FencedLocks.of(locks, owner(properties, beans), properties.lease());
        } catch (IllegalArgumentException e) {
            throw new InvalidConfigurationPropertyValueException(
                    "pando.lock", properties, String.valueOf(e.getMessage()));
        }
    }

    private static String owner(LockProperties properties, ConfigurableListableBeanFactory beans) {
        if (properties.owner() != null) {
            return properties.owner();
        }
        Member member = beans.getBeanProvider(Member.class).getIfUnique();
        // A test's mock of the member has no address.
        return Optional.ofNullable(member)
                .filter(bean -> !(bean instanceof AbsentMember))
                .map(Member::self)
                .map(Peer::address)
                .orElse("process " + ProcessHandle.current().pid());
    }

    /**
     * Makes Spring destroy the executors before an adapter bean. An executor may wait for its last tasks while it is
     * destroyed, and closing the adapter first would release the locks of those tasks.
     */
    private static void closeAfterExecutors(String adapter, ConfigurableListableBeanFactory beans) {
        for (Class<?> type : List.of(TaskExecutor.class, TaskScheduler.class)) {
            String[] executors =
                    beans.getBeanNamesForType(type, /* includeNonSingletons= */ false, /* allowEagerInit= */ false);
            for (String executor : executors) {
                beans.registerDependentBean(adapter, executor);
            }
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(name = "org.springframework.integration.support.locks.LockRegistry")
    static class SpringIntegration {
        /**
         * Also serves Spring Integration's {@code LockRegistryLeaderInitiator}. The initiator locks again at each
         * heartbeat. That call throws once the lock is lost, and the initiator then steps down.
         */
        @Bean
        @ConditionalOnMissingBean
        LockRegistry pandoLockRegistry(FencedLocks pandoFencedLocks) {
            return new FencedLockRegistry(pandoFencedLocks);
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(name = "net.javacrumbs.shedlock.core.ExtensibleLockProvider")
    static class ShedLock {
        @Bean
        @ConditionalOnMissingBean(LockProvider.class)
        ShedLockProvider pandoLockProvider(
                ReplicatedLock locks, LockProperties properties, ConfigurableListableBeanFactory beans) {
            closeAfterExecutors("pandoLockProvider", beans);
            return new ShedLockProvider(locks, owner(properties, beans));
        }

        /**
         * An application may declare its own provider that wraps Pando's, such as a {@code KeepAliveLockProvider}.
         * ShedLock needs a single {@code LockProvider} bean, so Pando's provider is then not a bean. This processor
         * still lets the application inject it, as an {@code ExtensibleLockProvider}.
         */
        @Bean
        static BeanFactoryPostProcessor pandoLockProviderInjection() {
            return ShedLock::makeProviderInjectable;
        }

        private static void makeProviderInjectable(ConfigurableListableBeanFactory beans) {
            String[] providers = beans.getBeanNamesForType(
                    ExtensibleLockProvider.class, /* includeNonSingletons= */ true, /* allowEagerInit= */ false);
            if (providers.length == 0) {
                ObjectFactory<ExtensibleLockProvider> factory = () -> extensibleProvider(beans);
                beans.registerResolvableDependency(ExtensibleLockProvider.class, factory);
            }
        }

        /** Prefers a bean that was declared as a plain provider, but has turned out to be extensible. */
        private static ExtensibleLockProvider extensibleProvider(ConfigurableListableBeanFactory beans) {
            return beans.getBeanProvider(ExtensibleLockProvider.class)
                    .getIfAvailable(() -> beans.getBean(WrappedProvider.class).provider());
        }

        @Bean
        @Lazy
        WrappedProvider pandoWrappedLockProvider(
                ReplicatedLock locks, LockProperties properties, ConfigurableListableBeanFactory beans) {
            closeAfterExecutors("pandoWrappedLockProvider", beans);
            return new WrappedProvider(new ShedLockProvider(locks, owner(properties, beans)));
        }

        /** Lets Spring close Pando's provider without seeing a second {@code LockProvider} bean. */
        record WrappedProvider(ShedLockProvider provider) implements AutoCloseable {
            @Override
            public void close() {
                provider.close();
            }
        }
    }
}

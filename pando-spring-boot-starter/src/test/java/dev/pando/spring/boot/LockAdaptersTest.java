package dev.pando.spring.boot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pando.ClosedException;
import dev.pando.Member;
import dev.pando.Raft;
import dev.pando.recipes.FencedLocks;
import dev.pando.recipes.LockHolder;
import dev.pando.recipes.ReplicatedLock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Stream;
import net.javacrumbs.shedlock.core.ClockProvider;
import net.javacrumbs.shedlock.core.ExtensibleLockProvider;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.LockProvider;
import net.javacrumbs.shedlock.core.SimpleLock;
import net.javacrumbs.shedlock.spring.annotation.EnableSchedulerLock;
import net.javacrumbs.shedlock.spring.annotation.SchedulerLock;
import net.javacrumbs.shedlock.support.KeepAliveLockProvider;
import net.javacrumbs.shedlock.support.LockException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.integration.leader.DefaultCandidate;
import org.springframework.integration.support.leader.LockRegistryLeaderInitiator;
import org.springframework.integration.support.locks.DefaultLockRegistry;
import org.springframework.integration.support.locks.LockRegistry;
import org.springframework.scheduling.concurrent.ThreadPoolTaskScheduler;

/**
 * Tests the adapters for Spring Integration's {@code LockRegistry} and ShedLock's {@code LockProvider}. Each
 * {@code run} starts and closes one Spring application. The applications share a member that outlives them, so a test
 * can inspect the lock table afterwards.
 */
@Tag("slow")
@Tag("real-clock")
final class LockAdaptersTest {
    private static final Duration HOUR = Duration.ofHours(1);

    private final Member member = ReplicatedLock.register(
                    ReplicatedLock.register(Raft.options().ephemeral(), "locks"), "more")
            .start("127.0.0.1:0");
    private final ReplicatedLock table = ReplicatedLock.of(member, "locks");
    private final BlockingQueue<String> events = new LinkedBlockingQueue<>();
    private final ApplicationContextRunner application = new ApplicationContextRunner()
            .withConfiguration(AutoConfigurations.of(PandoAutoConfiguration.class, PandoLockAutoConfiguration.class))
            .withInitializer(context -> context.getBeanFactory().registerSingleton("member", member))
            .withPropertyValues("pando.locks=locks");

    @AfterEach
    void close() {
        member.close();
    }

    private static LockConfiguration task(String name, Duration atLeast) {
        return new LockConfiguration(ClockProvider.now(), name, HOUR, atLeast);
    }

    /** Starts a candidate for leadership, whose events go to {@link #events} as "ID EventClass". */
    private LockRegistryLeaderInitiator campaign(ConfigurableApplicationContext context, String id) {
        LockRegistryLeaderInitiator initiator = new LockRegistryLeaderInitiator(
                context.getBean(LockRegistry.class), new DefaultCandidate(id, "leader"));
        initiator.setHeartBeatMillis(50);
        initiator.setApplicationEventPublisher(
                event -> events.add(id + " " + event.getClass().getSimpleName()));
        initiator.start();
        return initiator;
    }

    @Test
    void leaderInitiatorNoticesALossAndCampaignsAgain() {
        // The next renewal, after a third of the lease, reveals the loss. The rest of the lease must outlast a stall.
        ApplicationContextRunner candidate = application.withPropertyValues("pando.lock.lease=9s");
        ApplicationContextRunner rival = candidate.withPropertyValues("pando.lock.owner=b");

        candidate.run(first -> rival.run(second -> loseRegainAndPassLeadership(first, second)));

        assertThat(table.holder("leader")).isEmpty();
    }

    private void loseRegainAndPassLeadership(
            ConfigurableApplicationContext first, ConfigurableApplicationContext second) throws InterruptedException {
        LockRegistryLeaderInitiator a = campaign(first, "a");
        assertThat(events.take()).isEqualTo("a OnGrantedEvent");

        // Takes the lock away without the leader's knowledge.
        table.unlock("leader", table.holder("leader").orElseThrow().token());
        assertThat(List.of(events.take(), events.take())).containsExactly("a OnRevokedEvent", "a OnGrantedEvent");

        LockRegistryLeaderInitiator b = campaign(second, "b");
        assertThat(table.holder("leader").map(LockHolder::owner))
                .contains(member.self().address());
        a.stop();
        assertThat(List.of(events.take(), events.take()))
                .containsExactlyInAnyOrder("a OnRevokedEvent", "b OnGrantedEvent");
        assertThat(table.holder("leader").map(LockHolder::owner)).contains("b");
        b.stop();
    }

    @Test
    void registryKeepsNothingPerKey() {
        application.run(context -> {
            var registry = context.getBean(LockRegistry.class);
            for (int i = 0; i < 20; i++) {
                assertThat(registry.obtain("key " + i).tryLock()).isTrue();
                registry.obtain("key " + i).unlock();
            }
            assertThat(context.getBean(FencedLocks.class)).extracting("holds").isEqualTo(Map.of());
            assertThatIllegalArgumentException().isThrownBy(() -> registry.obtain(new Object()));
        });
    }

    @EnableSchedulerLock(defaultLockAtMostFor = "1h")
    static class Job {
        @SchedulerLock(name = "job", lockAtLeastFor = "30m")
        public void run(Runnable work) {
            work.run();
        }
    }

    @Test
    void annotatedTaskRunsInOneApplication() {
        for (String id : List.of("a", "b")) {
            application
                    .withUserConfiguration(Job.class)
                    .run(context -> context.getBean(Job.class).run(() -> events.add(id)));
        }
        assertThat(events).containsExactly("a");
    }

    /** Collects tasks for the test to run. ShedLock 6 schedules one periodic task, and ShedLock 7 each extension. */
    static final class Extensions extends ScheduledThreadPoolExecutor {
        final List<Runnable> tasks = new ArrayList<>();

        Extensions() {
            super(1);
        }

        @Override
        public ScheduledFuture<?> scheduleAtFixedRate(Runnable task, long delay, long period, TimeUnit unit) {
            tasks.add(task);
            return super.scheduleAtFixedRate(task, delay, period, unit);
        }

        @Override
        public ScheduledFuture<?> schedule(Runnable task, long delay, TimeUnit unit) {
            tasks.add(task);
            return super.schedule(task, delay, unit);
        }
    }

    static class KeepAlive {
        @Bean
        Extensions extensions() {
            return new Extensions();
        }

        @Bean
        LockProvider lockProvider(ExtensibleLockProvider pando, Extensions extensions) {
            return new KeepAliveLockProvider(pando, extensions);
        }
    }

    @Test
    void keepAliveProviderWrapsPandosAndExtendsItsLocks() {
        application.withUserConfiguration(KeepAlive.class, Job.class).run(context -> {
            context.getBean(Job.class).run(() -> {
                // Halves the lease. The keep-alive task must then restore the full hour.
                table.renew("job", table.holder("job").orElseThrow().token(), HOUR.dividedBy(2));
                List.copyOf(context.getBean(Extensions.class).tasks).forEach(Runnable::run);
                assertThat(table.holder("job").orElseThrow().expiresAtMs()).isGreaterThanOrEqualTo(HOUR.toMillis());
                events.add("extended");
            });
        });
        assertThat(events).containsExactly("extended");
    }

    @Test
    void registryReturnsTheSameLockForANameInUse() {
        application.run(context -> {
            var registry = context.getBean(LockRegistry.class);
            Object lock = registry.obtain("a");
            System.gc();
            assertThat(lock).isSameAs(registry.obtain("a")).isNotSameAs(registry.obtain("b"));
        });
    }

    @Test
    void closingReleasesFencedLocksAfterExecutorsButNotTheLockOfARunningTask() {
        Supplier<List<String>> held = () -> Stream.of("registry", "task")
                .filter(name -> table.holder(name).isPresent())
                .toList();
        List<SimpleLock> running = new ArrayList<>();
        // The scheduler records which locks are still held when Spring destroys it.
        application
                .withBean(ThreadPoolTaskScheduler.class, () -> new ThreadPoolTaskScheduler() {
                    @Override
                    public void destroy() {
                        super.destroy();
                        events.addAll(held.get());
                    }
                })
                .run(context -> {
                    assertThat(context.getBean(LockRegistry.class)
                                    .obtain("registry")
                                    .tryLock())
                            .isTrue();
                    running.add(context.getBean(LockProvider.class)
                            .lock(task("task", Duration.ZERO))
                            .orElseThrow());
                });
        assertThat(events).containsExactly("registry", "task");
        assertThat(held.get()).containsExactly("task");

        running.get(0).unlock();
        assertThat(held.get()).isEmpty();
    }

    @Test
    void closedMemberFailsALockButNotAnUnlock() {
        application.run(context -> {
            LockProvider provider = context.getBean(LockProvider.class);
            SimpleLock lock = provider.lock(task("task", Duration.ZERO)).orElseThrow();
            member.close();
            lock.unlock();
            assertThatThrownBy(() -> provider.lock(task("task", Duration.ZERO)))
                    .isInstanceOf(LockException.class)
                    .hasRootCauseInstanceOf(ClosedException.class);
        });
    }

    @Test
    void adaptersBackOffForTheApplicationsBeansAndMissingClasses() {
        for (ApplicationContextRunner runner : List.of(
                application
                        .withBean(DefaultLockRegistry.class, () -> new DefaultLockRegistry())
                        .withBean(LockProvider.class, () -> task -> Optional.empty()),
                application.withClassLoader(
                        new FilteredClassLoader("org.springframework.integration", "net.javacrumbs")))) {
            runner.run(context -> assertThat(context)
                    .hasSingleBean(FencedLocks.class)
                    .doesNotHaveBean("pandoLockRegistry")
                    .doesNotHaveBean("pandoLockProvider"));
        }
    }

    @Test
    void adaptersNeedAnOnlyOrPrimaryLockTable() {
        for (String property : List.of("pando.locks=", "pando.locks=locks,more", "pando.enabled=false")) {
            ApplicationContextRunner runner = application.withPropertyValues(property);
            runner.run(context -> assertThat(context)
                    .doesNotHaveBean(FencedLocks.class)
                    .doesNotHaveBean(LockRegistry.class)
                    .doesNotHaveBean(LockProvider.class));
            runner.withBean("own", ReplicatedLock.class, () -> table, bean -> bean.setPrimary(true))
                    .run(context -> assertThat(context)
                            .hasSingleBean(LockRegistry.class)
                            .hasSingleBean(LockProvider.class));
        }
    }
}

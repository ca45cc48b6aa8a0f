package dev.pando.spring.boot;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.Listener;
import dev.pando.Member;
import dev.pando.recipes.FencedLock;
import dev.pando.recipes.ReplicatedLock;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.integration.support.locks.DistributedLock;
import org.springframework.integration.support.locks.LockRegistry;

/** The lock types that only Spring Integration 7 has. */
@Tag("real-clock")
final class DistributedLockTest {
    private static final Duration HOUR = Duration.ofHours(1);

    record Registries(LockRegistry<DistributedLock> distributed, LockRegistry<FencedLock> fenced, LockRegistry<?> any) {}

    @Test
    void distributedLockIsAFencedLockWhoseLeaseIsTheTimeToLive(@TempDir Path dir) {
        new ApplicationContextRunner()
                .withConfiguration(AutoConfigurations.of(PandoAutoConfiguration.class, PandoLockAutoConfiguration.class))
                .withPropertyValues("pando.listen=127.0.0.1:0", "pando.data-dir=" + dir, "pando.found=true", "pando.locks=locks")
                .withBean(Registries.class)
                .run(context -> {
                    Registries registries = context.getBean(Registries.class);
                    ReplicatedLock table = context.getBean(ReplicatedLock.class);
                    DistributedLock lock = registries.distributed().obtain("a");

                    lock.lock(HOUR);

                    // Waits, commit by commit, until the lock table shows the lease of an hour.
                    try (Listener commits = context.getBean(Member.class).log().listen(1)) {
                        while (table.holder("a").orElseThrow().expiresAtMs() < HOUR.toMillis()) {
                            commits.next();
                        }
                    }
                    assertThat(registries.fenced().obtain("a").token()).isEqualTo(table.holder("a").orElseThrow().token());
                    // The lock is reentrant, so it takes two unlocks to free it for another owner.
                    assertThat(lock.tryLock(Duration.ZERO, Duration.ofMillis(1))).isTrue();
                    lock.unlock();
                    lock.unlock();
                    assertThat(table.tryLock("a", "other", HOUR).acquired()).isTrue();
                    assertThat(lock.tryLock(Duration.ofMillis(1), HOUR)).isFalse();
                });
    }
}

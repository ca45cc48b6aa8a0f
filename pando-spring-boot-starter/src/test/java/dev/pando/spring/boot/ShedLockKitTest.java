package dev.pando.spring.boot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import dev.pando.Member;
import dev.pando.Raft;
import dev.pando.recipes.LockHandle;
import dev.pando.recipes.LockHolder;
import dev.pando.recipes.ReplicatedLock;
import dev.pando.testsupport.RealClock;
import java.time.Duration;
import java.util.Optional;
import net.javacrumbs.shedlock.core.ExtensibleLockProvider;
import net.javacrumbs.shedlock.core.SimpleLock;
import net.javacrumbs.shedlock.test.support.AbstractExtensibleLockProviderIntegrationTest;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Runs ShedLock's own tests for lock providers. Those that need a lease of two seconds to outlast their next step would
 * fail after a stall, so they are replaced by equivalents with long leases.
 */
@Tag("slow")
@Tag("real-clock")
final class ShedLockKitTest extends AbstractExtensibleLockProviderIntegrationTest {
    private static final Duration HOUR = Duration.ofHours(1);

    /**
     * A short timeout makes the cluster's clock, by which leases expire, advance in small steps. A sole voter stays the
     * leader whatever the timeout.
     */
    private static final Duration ELECTION_TIMEOUT = Duration.ofMillis(200);

    private final Member member = ReplicatedLock.register(
                    Raft.options().ephemeral().electionTimeout(ELECTION_TIMEOUT), "locks")
            .start("127.0.0.1:0");
    private final ReplicatedLock locks = ReplicatedLock.of(member, "locks");
    private final ShedLockProvider provider = new ShedLockProvider(locks, "kit");

    @AfterEach
    void close() {
        provider.close();
        member.close();
    }

    @Override
    protected ExtensibleLockProvider getLockProvider() {
        return provider;
    }

    @Override
    protected void assertUnlocked(String name) {
        Optional<LockHandle> lock = locks.acquire(name, "other", Duration.ofMinutes(1), RealClock.TIMEOUT);
        assertThat(lock).isPresent();
        lock.get().close();
    }

    @Override
    protected void assertLocked(String name) {
        assertThat(locks.holder(name).map(LockHolder::owner)).contains("kit");
    }

    @Test
    @Override
    public void shouldLockAtLeastFor() {
        // The two durations are lockAtMostFor and lockAtLeastFor.
        provider.lock(lockConfig("long", HOUR, HOUR)).orElseThrow().unlock();
        provider.lock(lockConfig("brief", HOUR, Duration.ofMillis(200)))
                .orElseThrow()
                .unlock();

        assertThat(provider.lock(lockConfig("long"))).isEmpty();
        assertUnlocked("brief");
    }

    @Test
    @Override
    public void shouldBeAbleToExtendLock() {
        SimpleLock extended = extendTo(lockForAnHour(), HOUR.multipliedBy(2));

        extended.unlock();

        assertUnlocked(LOCK_NAME1);
    }

    @Test
    @Override
    public void shouldBeAbleToExtendMultipleTimes() {
        SimpleLock once = extendTo(lockForAnHour(), HOUR.multipliedBy(2));
        SimpleLock twice = extendTo(once, HOUR.multipliedBy(3));

        twice.unlock();

        assertUnlocked(LOCK_NAME1);
    }

    @Test
    @Override
    public void shouldNotBeAbleToExtendUnlockedLock() {
        SimpleLock lock = lockForAnHour();
        lock.unlock();

        assertUnlocked(LOCK_NAME1);
        assertThatIllegalStateException().isThrownBy(() -> lock.extend(HOUR, Duration.ZERO));
    }

    private SimpleLock lockForAnHour() {
        SimpleLock lock =
                provider.lock(lockConfig(LOCK_NAME1, HOUR, Duration.ZERO)).orElseThrow();
        assertLocked(LOCK_NAME1);
        return lock;
    }

    /** Extends a lock to a lease that is an hour longer than its current one. */
    private SimpleLock extendTo(SimpleLock lock, Duration lease) {
        long beforeMs = locks.holder(LOCK_NAME1).orElseThrow().expiresAtMs();
        SimpleLock extended = lock.extend(lease, Duration.ZERO).orElseThrow();
        assertLocked(LOCK_NAME1);
        assertThat(locks.holder(LOCK_NAME1).orElseThrow().expiresAtMs())
                .isGreaterThanOrEqualTo(beforeMs + HOUR.toMillis());
        return extended;
    }
}

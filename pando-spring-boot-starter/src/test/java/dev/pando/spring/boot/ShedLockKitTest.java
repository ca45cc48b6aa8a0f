package dev.pando.spring.boot;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.Member;
import dev.pando.Raft;
import dev.pando.recipes.LockHandle;
import dev.pando.recipes.LockHolder;
import dev.pando.recipes.ReplicatedLock;
import java.time.Duration;
import java.util.Optional;
import net.javacrumbs.shedlock.core.ExtensibleLockProvider;
import net.javacrumbs.shedlock.test.support.AbstractExtensibleLockProviderIntegrationTest;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs ShedLock's own tests for lock providers. */
@Tag("slow")
final class ShedLockKitTest extends AbstractExtensibleLockProviderIntegrationTest {
    /** How far replicated time may fall behind the kit's clock on a busy machine. */
    private static final int LAG_MS = 1_500;

    private final Member member = ReplicatedLock.register(
                    Raft.options().ephemeral().electionTimeout(Duration.ofMillis(200)), "locks")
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
        Optional<LockHandle> lock = locks.acquire(name, "other", Duration.ofMinutes(1), Duration.ofMillis(LAG_MS));
        assertThat(lock).isPresent();
        lock.get().close();
    }

    @Override
    protected void assertLocked(String name) {
        assertThat(locks.holder(name).map(LockHolder::owner)).contains("kit");
    }

    @Test
    @Override
    public void shouldLockAtLeastFor() throws InterruptedException {
        doTestShouldLockAtLeastFor(LAG_MS);
    }
}

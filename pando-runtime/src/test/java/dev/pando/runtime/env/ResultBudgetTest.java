package dev.pando.runtime.env;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.Queue;
import org.junit.jupiter.api.Test;

/** The result caches of a process share one limit. Each is guaranteed half of an equal share. */
final class ResultBudgetTest {
    private static final long LIMIT = 120_000;

    private final ResultBudget budget = new ResultBudget(LIMIT);
    private final Queue<Runnable> tasks = new ArrayDeque<>();

    /** A cache that tracks only its size. When the budget asks it to shrink, it queues a task that does so. */
    private final class Cache {
        final ResultBudget.Account account = budget.open(() -> tasks.add(() -> add(0)));
        long bytes;

        void add(long more) {
            bytes = account.update(bytes + more);
        }
    }

    @Test
    void busyCachesShareByDemandAndAnIdleOneKeepsOnlyItsGuarantee() {
        Cache idle = new Cache();
        Cache slow = new Cache();
        Cache fast = new Cache();
        idle.add(LIMIT);
        assertThat(idle.bytes).isEqualTo(LIMIT);

        for (int i = 0; i < 5_000; i++) {
            slow.add(100);
            fast.add(200);
            while (!tasks.isEmpty()) {
                tasks.remove().run();
            }
            assertThat(idle.bytes + slow.bytes + fast.bytes).isLessThanOrEqualTo(LIMIT);
        }

        // Half of an equal share among three caches.
        assertThat(idle.bytes).isEqualTo(LIMIT / 6);
        assertThat((double) fast.bytes / slow.bytes).isBetween(1.9, 2.1);
    }

    @Test
    void aClosedCacheReturnsItsBytes() {
        Cache closed = new Cache();
        Cache open = new Cache();
        closed.add(LIMIT);
        closed.account.close();
        closed.add(1);

        open.add(LIMIT);

        assertThat(open.bytes).isEqualTo(LIMIT);
    }
}

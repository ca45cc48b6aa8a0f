package dev.pando.jdbc.internal.store;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * Checks the order and the leases in the queue of a {@link WriteLock}, which also defines the handlers' turn. The last
 * argument of each call is the time in milliseconds. The first of {@code requestedByHandler} is a session's id.
 */
final class WriteLockTest {
    private static final long LEASE_MS = 10;

    /** The session of a handler that runs for a deadline instead of a caller. */
    private static final long DEADLINE = 0;

    /** Requests the lock, and checks that the result survives encoding. */
    private static WriteLock request(WriteLock lock, String owner, long nowMs) {
        WriteLock next = lock.requestedBy(new WriteLock.Request(owner, LEASE_MS), nowMs);
        assertThat(WriteLock.decode(next.encode())).isEqualTo(next);
        return next;
    }

    @Test
    void processesReceiveTheLockInTheOrderOfTheirRequests() {
        WriteLock lock = WriteLock.FREE;
        for (String owner : List.of("host a", "host b", "host c", "host b")) {
            lock = request(lock, owner, 1);
        }

        lock = request(lock.without("host a", 2), "host a", 2);

        assertThat(lock.queue()).map(WriteLock.Request::owner).containsExactly("host b", "host c", "host a");
        assertThat(lock.expiresMs()).isEqualTo(2 + LEASE_MS);
    }

    @Test
    void onlyAnExpiredHolderLosesTheLock() {
        WriteLock renewed = request(request(WriteLock.FREE, "a", 0), "a", 5); // expires at 15

        assertThat(request(renewed, "b", 14).holder()).isEqualTo("a");
        assertThat(request(renewed, "b", 15).holder()).isEqualTo("b");
        assertThat(request(renewed, "a", 99).holder()).isEqualTo("a");
        assertThat(renewed.without("b", 15)).isEqualTo(renewed);
    }

    @Test
    void handlersShareOneTurnWhichEndsOnceAllHaveRun() {
        WriteLock waiting = request(request(WriteLock.FREE, "a", 0).requestedByHandler(7, 1), "b", 2)
                .requestedByHandler(8, 2);
        WriteLock turn = waiting.without("a", 3).requestedByHandler(7, 4);
        WriteLock served = turn.requestedByHandler(8, 4);

        assertThat(waiting.isOpenToHandlers()).isFalse();
        assertThat(request(turn, "b", 500).isOpenToHandlers()).isTrue();
        assertThat(turn.requestedByHandler(9, 4)).isEqualTo(turn);
        assertThat(served.isOpenToHandlers()).isTrue();
        assertThat(served.activeHolder()).isEmpty();
        assertThat(request(served, "b", 5).holder()).isEqualTo("b");
    }

    @Test
    void callersThatHaveGoneDelayATransactionByOneLeaseTogether() {
        WriteLock lock = request(WriteLock.FREE, "a", 0);
        for (long session = 1; session <= 1_000; session++) {
            lock = lock.requestedByHandler(session, 1);
        }

        assertThat(lock.queue()).hasSizeLessThan(100);
        assertThat(request(lock.without("a", 2), "b", 1_002).holder()).isEqualTo("b");
    }

    @Test
    void deadlineThatIsNoLongerDueDelaysNoTransaction() {
        WriteLock turn = request(request(WriteLock.FREE, "a", 0).requestedByHandler(DEADLINE, 1), "b", 1)
                .without("a", 2);

        assertThat(turn.isOpenToHandlers()).isTrue();
        assertThat(turn.activeHolder()).isEmpty();
    }
}

package dev.pando.recipes;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.Consistency;
import dev.pando.Machine;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The callers of a client or member that stops gracefully leave every queue. Runs in virtual time. */
@Tag("extended")
final class ClosingWaitersTest {
    private static final Duration HOUR = Duration.ofHours(1);

    enum Stop {
        CLIENT_CLOSES,
        MEMBER_CLOSES,
        MEMBER_LEAVES
    }

    private static CompletableFuture<Optional<LockHandle>> acquire(
            ThreeMembers<?, ?> members, ReplicatedLock locks, String owner) {
        return locks.acquisition("lock", owner, HOUR, HOUR, members.newTimer()).result();
    }

    /** @param waitedMs 0 to stop while the commands that join the queue are in flight */
    @ParameterizedTest
    @CsvSource({
        "CLIENT_CLOSES, 0",
        "CLIENT_CLOSES, 500",
        "MEMBER_CLOSES, 0",
        "MEMBER_CLOSES, 500",
        "MEMBER_LEAVES, 0",
        "MEMBER_LEAVES, 500"
    })
    void onlyTheWaitersOfOthersStayInALocksQueue(Stop stop, long waitedMs) {
        var members = new ThreeMembers<>(1, ReplicatedLock.type("l"), number -> new LockMachine());
        ReplicatedLock others = new ReplicatedLock(members.handle(Route.MEMBER, 0));
        members.await(others.tryLockAsync("lock", "holder", Long.MAX_VALUE));
        Route route = stop == Stop.CLIENT_CLOSES ? Route.CLIENT : Route.MEMBER;
        ReplicatedLock locks = new ReplicatedLock(members.handle(route, 1));
        members.await(
                locks.acquisition("other", "me", HOUR, HOUR, members.newTimer()).result()); // opens the session
        CompletableFuture<?> staying = acquire(members, others, "staying");
        members.runFor(100);
        List<CompletableFuture<Optional<LockHandle>>> waits = Stream.generate(() -> acquire(members, locks, "closed"))
                .limit(3)
                .toList();
        members.runFor(waitedMs);

        switch (stop) {
            case CLIENT_CLOSES -> members.closeLastClient();
            case MEMBER_CLOSES -> members.member(1).closeAsync(/* isEphemeral= */ false);
            case MEMBER_LEAVES -> members.await(members.member(1).leaveAsync());
        }
        members.runFor(200);

        List<LockStatus> held = members.await(others.listAsync("lock", null, 1, Consistency.LINEARIZABLE));
        assertThat(held.get(0).waiters()).containsExactly("staying");
        assertThat(waits).allMatch(CompletableFuture::isCompletedExceptionally);
        assertThat(staying).isNotDone();
    }

    @Test
    void closedClientsTakersReceiveNoItem() {
        var members = new ThreeMembers<>(1, ReplicatedQueue.type("q"), number -> new QueueMachine());
        Machine<QueueCommand, QueueCommand.Result> client = members.handle(Route.CLIENT, 1);
        CompletableFuture<?> take = new QueueTakers(client, members::newTimer).take(HOUR.toMillis(), HOUR.toMillis());
        members.runFor(500);

        members.closeLastClient();
        ReplicatedQueue queue = new ReplicatedQueue(members.handle(Route.MEMBER, 0));
        members.await(queue.offerAsync(new byte[] {1}));
        members.runFor(200);

        assertThat(take).isCompletedExceptionally();
        assertThat(members.await(queue.takeAsync(HOUR))).isPresent();
    }
}

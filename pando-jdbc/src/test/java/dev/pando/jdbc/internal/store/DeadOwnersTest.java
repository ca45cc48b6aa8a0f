package dev.pando.jdbc.internal.store;

import static dev.pando.internal.service.Attendance.Presence.GONE;
import static dev.pando.internal.service.Attendance.Presence.RESPONSIVE;
import static dev.pando.internal.service.Attendance.Presence.UNRESPONSIVE;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.internal.service.Attendance;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/**
 * Checks how {@link DeadOwners} removes dead processes from the write lock's queue. An owner such as {@code "up:1 a"}
 * is a member's address and the id of one run of that member. The first owner in a queue holds the lock.
 */
final class DeadOwnersTest {
    private static final long LEASE_MS = 100;
    private static final long NOW_MS = 7;

    private static final Attendance MEMBERS = new Attendance(Map.of(
            "up:1",
            RESPONSIVE,
            "up:10",
            RESPONSIVE,
            "paused:1",
            UNRESPONSIVE,
            "paused:2",
            UNRESPONSIVE,
            "down:1",
            GONE));

    private static WriteLock queueOf(String... owners) {
        WriteLock lock = WriteLock.FREE;
        for (String owner : owners) {
            lock = lock.requestedBy(new WriteLock.Request(owner, LEASE_MS), 0);
        }
        return lock;
    }

    /** Returns the lock after the leader has checked its owners, with no other change. */
    private static WriteLock review(WriteLock lock) {
        return DeadOwners.withoutAbsent(lock, lock, /* sender= */ "", MEMBERS, NOW_MS);
    }

    /** Like {@link #review}, when the holder releases the lock. */
    private static WriteLock release(WriteLock lock) {
        return DeadOwners.withoutAbsent(lock, lock.without(lock.holder(), NOW_MS), /* sender= */ "", MEMBERS, NOW_MS);
    }

    private static List<String> owners(WriteLock lock) {
        return lock.queue().stream().map(WriteLock.Request::owner).toList();
    }

    @Test
    void holderThatIsGonePassesAWholeLeaseToTheFirstResponsiveWaiter() {
        WriteLock next = review(queueOf("down:1 a", "removed:1 a", "paused:1 a", "up:1 a", "paused:2 a"));

        assertThat(owners(next)).containsExactly("up:1 a", "paused:2 a");
        assertThat(next.expiresMs()).isEqualTo(NOW_MS + LEASE_MS);
    }

    @Test
    void waiterThatIsGoneLeavesWithoutChangingTheLease() {
        assertThat(review(queueOf("up:1 a", "down:1 a", "up:10 a"))).isEqualTo(queueOf("up:1 a", "up:10 a"));
    }

    @Test
    void unresponsiveHolderKeepsItsLease() {
        WriteLock lock = queueOf("paused:1 a", "up:1 a");

        assertThat(review(lock)).isEqualTo(lock);
    }

    @Test
    void unresponsiveWaitersKeepTheirPlacesUntilTheirTurnComes() {
        WriteLock lock = queueOf("up:1 a", "paused:1 a", "paused:2 a");

        assertThat(review(lock)).isEqualTo(lock);
        assertThat(release(lock)).isEqualTo(WriteLock.FREE);
    }

    @Test
    void unresponsiveMemberReceivesTheLockThatItHasJustRequested() {
        WriteLock granted = queueOf("paused:1 a");

        assertThat(DeadOwners.withoutAbsent(WriteLock.FREE, granted, "paused:1 a", MEMBERS, NOW_MS))
                .isEqualTo(granted);
    }

    @Test
    void requestThatOutlivesItsSenderTakesNoLock() {
        assertThat(DeadOwners.withoutAbsent(WriteLock.FREE, queueOf("down:1 a"), "down:1 a", MEMBERS, NOW_MS))
                .isEqualTo(WriteLock.FREE);
    }

    @Test
    void handlersBehindDeadOwnersGetTheirTurnAndKeepIt() {
        WriteLock turn = review(queueOf("down:1 a", "paused:1 a").requestedByHandler(/* session= */ 5, /* nowMs= */ 0));

        assertThat(owners(turn)).containsExactly("handlers 5");
        assertThat(review(turn)).isEqualTo(turn);
    }

    @Test
    void newRunRemovesOnlyTheOtherRunsOfItsAddress() {
        WriteLock lock = queueOf("up:1 old", "up:10 a", "up:1 older", "up:1 new");

        assertThat(owners(DeadOwners.withoutEarlierRuns(lock, "up:1 new", NOW_MS)))
                .containsExactly("up:10 a", "up:1 new");
    }
}

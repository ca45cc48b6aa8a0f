package dev.pando.runtime.peer;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.core.entry.LogEntry;
import dev.pando.core.entry.Proposal;
import dev.pando.core.membership.MemberId;
import dev.pando.core.message.Message.AppendRequest;
import dev.pando.core.message.Message.Synced;
import dev.pando.internal.loop.EventLoop;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Which commit index updates a leader delays, and for how long. */
final class CommitIndexCoalescerTest {
    private static final MemberId LEADER = new MemberId(0, 1);
    private static final MemberId FOLLOWER = new MemberId(0, 2);
    private static final MemberId OTHER = new MemberId(0, 3);

    private final TimerLoop loop = new TimerLoop();
    private final List<AppendRequest> sent = new ArrayList<>();
    private final CommitIndexCoalescer coalescer = new CommitIndexCoalescer(loop, 300_000_000, sent::add);

    /** A loop that supports only timers, and whose time the test advances. */
    private static final class TimerLoop implements EventLoop {
        private final TreeMap<Long, Runnable> timers = new TreeMap<>();
        private long nowNanos = 1_000_000_000;
        private long batchingDelayNanos;

        @Override
        public long batchingDelayNanos(long usualNanos) {
            return Math.max(usualNanos, batchingDelayNanos);
        }

        /** Advances time by this many microseconds. */
        void pass(long micros) {
            long until = nowNanos + micros * 1_000;
            while (!timers.isEmpty() && timers.firstKey() <= until) {
                nowNanos = timers.firstKey();
                timers.pollFirstEntry().getValue().run();
            }
            nowNanos = until;
        }

        @Override
        public Timer schedule(long delayNanos, Runnable task) {
            assertThat(timers).isEmpty(); // all followers share one timer
            timers.put(nowNanos + delayNanos, task);
            return () -> {};
        }

        @Override
        public long nanoTime() {
            return nowNanos;
        }

        @Override
        public void execute(Runnable task) {
            throw new UnsupportedOperationException();
        }

        @Override
        public void admit(long bytes, Runnable task) {
            throw new UnsupportedOperationException();
        }

        @Override
        public void executeHere(Runnable task) {
            throw new UnsupportedOperationException();
        }

        @Override
        public void afterTasks(Runnable hook) {
            throw new UnsupportedOperationException();
        }

        @Override
        public void close() {
            throw new UnsupportedOperationException();
        }
    }

    private static AppendRequest request(MemberId to, long term, long previous, int entries, long commit, long round) {
        List<LogEntry> carried = new ArrayList<>();
        for (int i = 1; i <= entries; i++) {
            carried.add(LogEntry.encode(0, previous + i, term, 1, Proposal.data(new byte[1])));
        }
        return new AppendRequest(LEADER, to, term, previous, term, carried, commit, round, false);
    }

    private static AppendRequest commitUpdate(MemberId to, long previous, long commit) {
        return request(to, 3, previous, 0, commit, 7);
    }

    /** Returns whether the coalescer keeps the request. A request that it sends at once is not recorded. */
    private boolean isDelayed(AppendRequest request, boolean isAwaited) {
        int before = sent.size();
        coalescer.sendOrDelay(request, isAwaited);
        boolean isKept = sent.size() == before;
        if (!isKept) {
            assertThat(sent.removeLast()).isEqualTo(request);
        }
        return isKept;
    }

    @Test
    void awaitedUpdateIsDelayedIfTheFollowerCanCommitByItself() {
        assertThat(isDelayed(request(FOLLOWER, 3, 20, 2, 20, 7), false)).isFalse();
        coalescer.announced(new Synced(LEADER, FOLLOWER, 3, 21, 0));
        assertThat(isDelayed(commitUpdate(FOLLOWER, 22, 21), true)).isTrue();
        assertThat(isDelayed(commitUpdate(FOLLOWER, 22, 21), true))
                .as("a heartbeat")
                .isFalse();
        assertThat(isDelayed(commitUpdate(FOLLOWER, 22, 22), true)).isFalse();
    }

    @BeforeEach
    void sendEntries() {
        assertThat(isDelayed(request(FOLLOWER, 3, 10, 2, 10, 7), false)).isFalse();
        assertThat(isDelayed(request(OTHER, 3, 10, 2, 10, 7), false)).isFalse();
    }

    @Test
    void updateIsDelayedForTwoMilliseconds() {
        AppendRequest first = commitUpdate(FOLLOWER, 12, 12);
        assertThat(isDelayed(first, false)).isTrue();
        loop.pass(1_999);
        assertThat(sent).isEmpty();
        loop.pass(1);
        assertThat(sent).containsExactly(first);
        loop.pass(10_000);
        assertThat(sent).hasSize(1);
    }

    @Test
    void aBusyHostDelaysAnUpdateByUpToATenthOfTheElectionTimeout() {
        loop.batchingDelayNanos = 100_000_000;
        AppendRequest update = commitUpdate(FOLLOWER, 12, 12);
        assertThat(isDelayed(update, false)).isTrue();
        loop.pass(29_999);
        assertThat(sent).isEmpty();
        loop.pass(1);
        assertThat(sent).containsExactly(update);
    }

    @Test
    void requestWithEntriesReplacesADelayedUpdate() {
        assertThat(isDelayed(commitUpdate(FOLLOWER, 12, 12), false)).isTrue();
        assertThat(isDelayed(request(FOLLOWER, 3, 12, 1, 12, 7), false)).isFalse();
        loop.pass(10_000);
        assertThat(sent).isEmpty();
    }

    @Test
    void latestUpdateIsSentAtTheFirstUpdatesDeadline() {
        assertThat(isDelayed(commitUpdate(FOLLOWER, 12, 11), false)).isTrue();
        loop.pass(1_500);
        AppendRequest latest = commitUpdate(FOLLOWER, 12, 12);
        assertThat(isDelayed(latest, false)).isTrue();
        loop.pass(500);
        assertThat(sent).containsExactly(latest);
    }

    @Test
    void eachFollowersUpdateHasItsOwnDeadline() {
        AppendRequest first = commitUpdate(FOLLOWER, 12, 12);
        AppendRequest second = commitUpdate(OTHER, 12, 12);
        assertThat(isDelayed(first, false)).isTrue();
        loop.pass(1_000);
        assertThat(isDelayed(second, false)).isTrue();
        loop.pass(1_000);
        assertThat(sent).containsExactly(first);
        loop.pass(999);
        assertThat(sent).hasSize(1);
        loop.pass(1);
        assertThat(sent).containsExactly(first, second);
    }

    @Test
    void awaitedUpdateIsNotDelayed() {
        assertThat(isDelayed(commitUpdate(FOLLOWER, 12, 11), false)).isTrue();
        assertThat(isDelayed(commitUpdate(FOLLOWER, 12, 12), true)).isFalse();
        loop.pass(10_000);
        assertThat(sent).isEmpty(); // the second update replaced the first
    }

    @Test
    void readRoundsProbesAndFirstRequestsAreNotDelayed() {
        assertThat(isDelayed(request(FOLLOWER, 3, 12, 0, 12, 8), false)).isFalse(); // a round of reads
        assertThat(isDelayed(request(FOLLOWER, 3, 5, 0, 5, 8), false)).isFalse(); // a probe
        assertThat(isDelayed(request(FOLLOWER, 4, 5, 0, 5, 8), false)).isFalse(); // first of a new term
        assertThat(isDelayed(request(new MemberId(0, 4), 4, 0, 0, 0, 0), false)).isFalse(); // first to a new follower
    }

    @Test
    void releaseSendsEachDelayedUpdateOnce() {
        AppendRequest first = commitUpdate(FOLLOWER, 12, 12);
        AppendRequest second = commitUpdate(OTHER, 12, 12);
        assertThat(isDelayed(first, false)).isTrue();
        assertThat(isDelayed(second, false)).isTrue();
        coalescer.release();
        assertThat(sent).containsExactly(first, second);
        coalescer.release();
        loop.pass(10_000);
        assertThat(sent).hasSize(2);
    }

    @Test
    void clearDiscardsDelayedUpdates() {
        assertThat(isDelayed(commitUpdate(FOLLOWER, 12, 12), false)).isTrue();
        coalescer.clear();
        coalescer.release();
        loop.pass(10_000);
        assertThat(sent).isEmpty();
    }
}

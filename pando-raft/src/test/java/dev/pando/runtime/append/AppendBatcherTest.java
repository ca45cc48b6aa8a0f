package dev.pando.runtime.append;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.internal.AppendBatcher;
import dev.pando.runtime.ManualLoop;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

/** When a node takes what its callers have appended, and for whom it waits. */
class AppendBatcherTest {
    private static final long US = 1_000;

    private final ManualLoop loop = new ManualLoop();

    /** How many at which microsecond. */
    private final List<String> taken = new ArrayList<>();

    private final AppendBatcher<PendingAppend<?>> batcher =
            new AppendBatcher<>(loop, appends -> taken.add(appends.size() + " at " + loop.nanoTime() / US));

    private static PendingPayload pending() {
        return new PendingPayload(new PendingBytesLimiter(1), new byte[1]);
    }

    /** So many are answered now; some come back, each so many microseconds later. */
    private void round(int answered, int... backAfterUs) {
        long now = loop.nanoTime();
        batcher.completing(answered);
        for (int us : backAfterUs) {
            loop.runUntil(now + us * US);
            assertThat(batcher.add(pending())).isTrue();
            loop.runUntil(now + us * US);
        }
    }

    @Test
    void who_is_alone_is_taken_at_once() {
        round(0, 5);
        round(1, 5);
        assertThat(taken).containsExactly("1 at 5", "1 at 10");
    }

    @Test
    void who_comes_while_others_are_under_way_goes_when_these_are_answered() {
        round(0, 5, 10, 20, 90);
        batcher.completing(1); // and is back with those who waited
        loop.runUntil(100 * US);
        batcher.add(pending());
        loop.runUntil(100 * US);
        assertThat(taken).containsExactly("1 at 5", "4 at 100");
    }

    @Test
    void who_comes_while_others_are_under_way_waits_for_no_answer_that_takes_long() {
        round(0, 5, 10, 20);
        loop.runUntil(10_000 * US);
        assertThat(taken).containsExactly("1 at 5", "2 at 505");
    }

    @Test
    void a_busy_host_waits_longer_for_the_batch_in_flight_and_its_callers_but_not_with_a_lone_append() {
        loop.setBatchingDelayNanos(40_000 * US);
        round(0, 5, 10, 20_000);
        round(1, 15_000);
        round(0, 100);
        loop.runUntil(200_000 * US);
        assertThat(taken).containsExactly("1 at 5", "3 at 35000", "1 at 75000");
    }

    @Test
    void answers_that_follow_one_another_keep_nobody_waiting() {
        round(0, 5, 10);
        for (int us = 400; us <= 4_000; us += 400) {
            batcher.completing(1);
            loop.runUntil(us * US);
        }
        assertThat(taken).containsExactly("1 at 5", "1 at 510");
    }

    @Test
    void many_wait_for_no_answer() {
        round(0, 5);
        int[] all = new int[258];
        Arrays.fill(all, 1);
        round(0, all);
        assertThat(taken).containsExactly("1 at 5", "256 at 6");
    }

    @Test
    void who_was_answered_together_goes_together_again() {
        round(4, 10, 20, 90, 150);
        round(4, 10, 20, 90, 150);
        assertThat(taken).containsExactly("4 at 150", "4 at 300");
    }

    @Test
    void those_who_were_apart_come_together() {
        round(3, 10);
        round(2, 10, 20, 30, 40); // while two of the three are still awaited
        assertThat(taken).containsExactly("5 at 50");
    }

    @Test
    void who_does_not_come_is_not_waited_for_for_long() {
        round(4, 10, 50);
        loop.runUntil(10_000 * US);
        assertThat(taken).containsExactly("2 at 500");
    }

    @Test
    void who_comes_much_later_is_not_one_of_them() {
        round(4, 2_000);
        assertThat(taken).containsExactly("1 at 2000");
    }

    @Test
    void where_nobody_comes_back_it_is_seldom_tried() {
        List<Integer> tried = new ArrayList<>();
        for (int round = 1; round <= 200; round++) {
            taken.clear();
            round(4, 10);
            if (taken.isEmpty()) {
                tried.add(round);
            }
            loop.runUntil(loop.nanoTime() + 1_000 * US);
        }
        assertThat(tried).containsExactly(1, 3, 7, 15, 31, 63, 127, 191);
    }

    @Test
    void who_comes_too_late_has_not_come_back_either() {
        round(4, 600);
        loop.runUntil(10_000 * US);
        taken.clear();
        round(4, 10); // not waited for: the round before was in vain
        assertThat(taken).containsExactly("1 at 10010");
    }

    @Test
    void a_good_many_are_enough() {
        int[] all = new int[400];
        for (int i = 0; i < all.length; i++) {
            all[i] = i;
        }
        round(400, all);
        assertThat(taken.get(0)).isEqualTo("256 at 255");
    }

    @Test
    void what_has_come_is_taken_where_it_may_not_wait() {
        round(4, 10, 20);
        batcher.flush();
        loop.runUntil(10_000 * US);
        assertThat(taken).containsExactly("2 at 20");
    }

    @Test
    void nothing_is_taken_any_more_once_it_is_closed() {
        round(4, 10, 20);
        assertThat(batcher.close()).hasSize(2);
        assertThat(batcher.add(pending())).isFalse();
        loop.runUntil(10_000 * US);
        assertThat(taken).isEmpty();
    }

    @Test
    void loneAppendSetsNoTimerUntilAnotherWaitsBehindIt() {
        round(0, 5);
        assertThat(loop.timers()).isZero();

        round(0, 100);
        assertThat(loop.timers()).isOne();
    }

    @Test
    void appendAfterALoneAppendsDeadlineIsTakenAtOnce() {
        round(0, 5, 600);

        assertThat(taken).containsExactly("1 at 5", "1 at 600");
    }
}

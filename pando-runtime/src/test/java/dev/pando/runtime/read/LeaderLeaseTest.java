package dev.pando.runtime.read;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class LeaderLeaseTest {
    @Test
    void leaseLastsOneTickLessThanTheElectionTimeoutLessATenthForClockDrift() {
        LeaderLease lease = new LeaderLease(/* electionTicks= */ 20, /* tickMs= */ 50);
        LeaderLease.Scope scope = new LeaderLease.Scope(1, 1);
        long roundStartNanos = 7;
        long expiryNanos = roundStartNanos + MILLISECONDS.toNanos(855); // 90% of 19 ticks

        lease.extend(scope, roundStartNanos);

        assertThat(lease.isValid(scope, expiryNanos - 1)).isTrue();
        assertThat(lease.isValid(scope, expiryNanos)).isFalse();
    }
}

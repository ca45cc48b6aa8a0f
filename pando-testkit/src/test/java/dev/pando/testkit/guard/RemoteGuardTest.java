package dev.pando.testkit.guard;

import dev.pando.testkit.guard.CountedCluster.Route;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The counts of {@link GuardTest} for commands that reach the leader over the network. They include the client's. */
@Tag("slow")
final class RemoteGuardTest {
    @Test
    void costOfAClientsCommandsMatchesTheTable() {
        GuardTest.assertCosts(Route.CLIENT_OF_LEADER, """
                in flight     syncs    writes   disk KB   packets   wire KB     tasks  wake-ups   heap KB
                        1    3000.0    6000.5   13654.4   10115.0    1873.8   21237.0    7122.0   29474.0
                       16     187.9     375.7    1694.4     385.1     936.8    1207.7     571.4    4885.2
                      256      13.7      26.6     953.9      28.9     883.2      89.1      40.4    3393.9
                """);
    }

    @Test
    void costOfAFollowersCommandsMatchesTheTable() {
        GuardTest.assertCosts(Route.FOLLOWER, """
                in flight     syncs    writes   disk KB   packets   wire KB     tasks  wake-ups   heap KB
                        1    3000.0    6000.5   13642.7    8097.5    1738.8   21697.5    7598.0   27069.0
                       16     187.9     375.8    1694.6     384.4     937.9    1300.1     539.5    4565.9
                      256      12.4      24.7     948.5      30.2     878.5      92.9      37.8    3079.2
                """);
    }

    @Test
    void costOfAClientsForwardedCommandsMatchesTheTable() {
        GuardTest.assertCosts(Route.CLIENT_OF_FOLLOWER, """
                in flight     syncs    writes   disk KB   packets   wire KB     tasks  wake-ups   heap KB
                       16     187.9     375.8    1694.3     510.4    1204.5    1333.0     571.4    5563.3
                      256      13.3      26.4     952.3      40.7    1144.1      99.6      40.0    3940.6
                """);
    }
}

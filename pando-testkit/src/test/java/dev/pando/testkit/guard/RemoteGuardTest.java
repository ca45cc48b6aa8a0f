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
                        1    3000.0    6000.0   13654.4   10115.0    1873.8   21237.0    7122.0   28699.0
                       16     187.9     375.6    1690.0     385.1     936.8    1207.7     571.4    5122.9
                      256      13.7      26.6     953.9      28.9     883.2      89.1      40.4    3714.1
                """);
    }

    @Test
    void costOfAFollowersCommandsMatchesTheTable() {
        GuardTest.assertCosts(Route.FOLLOWER, """
                in flight     syncs    writes   disk KB   packets   wire KB     tasks  wake-ups   heap KB
                        1    3000.0    6000.0   13638.0    9113.0    1823.7   22228.5    7115.0   26498.1
                       16     187.9     375.7    1690.0     447.3     940.0    1394.4     570.8    4794.0
                      256      23.8      43.9     996.0      56.8     880.7     172.7      57.2    3458.4
                """);
    }

    @Test
    void costOfAClientsForwardedCommandsMatchesTheTable() {
        GuardTest.assertCosts(Route.CLIENT_OF_FOLLOWER, """
                in flight     syncs    writes   disk KB   packets   wire KB     tasks  wake-ups   heap KB
                       16     187.9     375.7    1690.0     573.3    1208.5    1397.4     572.9    5817.8
                      256      24.2      44.6     997.1      73.7    1146.6     179.8      62.1    4318.4
                """);
    }
}

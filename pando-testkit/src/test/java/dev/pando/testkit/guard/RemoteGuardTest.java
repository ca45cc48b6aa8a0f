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
                        1    3000.0    3000.0   13439.0   10115.0    1873.8   21237.0    7122.0   25581.1
                       16     187.9     187.9    1678.6     385.1     936.8    1207.7     571.4    4651.0
                      256      13.7      13.7     953.1      28.9     883.2      89.1      40.4    3422.0
                """);
    }

    @Test
    void costOfAFollowersCommandsMatchesTheTable() {
        GuardTest.assertCosts(Route.FOLLOWER, """
                in flight     syncs    writes   disk KB   packets   wire KB     tasks  wake-ups   heap KB
                        1    3000.0    3000.0   13422.6    9113.0    1823.7   22228.5    7115.0   23294.9
                       16     187.9     187.9    1678.6     447.3     940.0    1394.4     570.8    4320.6
                      256      23.8      23.8     994.8      56.8     880.7     172.7      57.2    3159.7
                """);
    }

    @Test
    void costOfAClientsForwardedCommandsMatchesTheTable() {
        GuardTest.assertCosts(Route.CLIENT_OF_FOLLOWER, """
                in flight     syncs    writes   disk KB   packets   wire KB     tasks  wake-ups   heap KB
                       16     187.9     187.9    1678.6     573.3    1208.5    1397.4     572.9    5344.0
                      256      24.2      24.2     995.8      73.7    1146.6     179.8      62.1    4019.4
                """);
    }
}

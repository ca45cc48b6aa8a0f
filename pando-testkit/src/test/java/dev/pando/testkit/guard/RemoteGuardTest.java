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
                        1    3000.0    3000.0   13439.0   10115.0    1873.8   21237.0    7122.0   25371.0
                       16     375.0     375.0    2460.2     756.9     969.7    2704.2    1072.1    5768.1
                      256      24.4      24.4     996.6      50.1     884.7     153.4      58.3    3470.0
                """);
    }

    @Test
    void costOfAFollowersCommandsMatchesTheTable() {
        GuardTest.assertCosts(Route.FOLLOWER, """
                in flight     syncs    writes   disk KB   packets   wire KB     tasks  wake-ups   heap KB
                        1    3000.0    3000.0   13422.6    9113.0    1823.7   22228.5    7115.0   23146.4
                       16     375.0     375.0    2462.2     885.9     981.6    2957.8    1069.6    5432.2
                      256      23.8      23.8     994.8      56.5     880.7     172.2      56.6    3168.9
                """);
    }

    @Test
    void costOfAClientsForwardedCommandsMatchesTheTable() {
        GuardTest.assertCosts(Route.CLIENT_OF_FOLLOWER, """
                in flight     syncs    writes   disk KB   packets   wire KB     tasks  wake-ups   heap KB
                       16     375.0     375.0    2460.2    1132.0    1258.5    3079.4    1069.9    6640.8
                      256      35.8      35.8    1043.5     108.4    1149.2     289.9      97.9    4101.0
                """);
    }
}

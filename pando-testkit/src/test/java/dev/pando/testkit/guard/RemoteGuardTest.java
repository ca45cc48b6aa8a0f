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
                        1    3000.0    3000.0   13422.6   10100.0    1688.9   21225.5    7126.5   23264.5
                       16     375.0     375.0    2458.1     755.0     938.0    2701.4    1071.1    5047.2
                      256      24.4      24.4     996.6      50.1     884.7     153.4      58.3    2975.6
                """);
    }

    @Test
    void costOfAFollowersCommandsMatchesTheTable() {
        GuardTest.assertCosts(Route.FOLLOWER, """
                in flight     syncs    writes   disk KB   packets   wire KB     tasks  wake-ups   heap KB
                        1    3000.0    3000.0   13422.6    9098.0    1638.9   22217.0    7118.0   21102.7
                       16     375.0     375.0    2460.2     881.0     949.5    2952.0    1064.5    4707.7
                      256      23.8      23.8     994.8      56.5     880.7     172.2      56.6    2676.1
                """);
    }

    @Test
    void costOfAClientsForwardedCommandsMatchesTheTable() {
        GuardTest.assertCosts(Route.CLIENT_OF_FOLLOWER, """
                in flight     syncs    writes   disk KB   packets   wire KB     tasks  wake-ups   heap KB
                       16     375.0     375.0    2458.1    1133.4    1227.1    3079.8    1068.9    6090.9
                      256      35.8      35.8    1043.5     108.4    1149.1     289.9      97.9    3605.9
                """);
    }
}

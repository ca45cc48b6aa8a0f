package dev.pando.testkit.guard;

import dev.pando.testkit.guard.CountedCluster.Route;
import org.junit.jupiter.api.Test;

/** The counts of {@link GuardTest} for commands that reach the leader over the network. They include the client's. */
final class RemoteGuardTest {
    @Test
    void commandsOfAClientCostWhatIsStated() {
        GuardTest.assertCosts(Route.CLIENT_OF_LEADER, """
                in flight     syncs    writes   disk KB   packets   wire KB     tasks  wake-ups   heap KB
                        1    3000.0    3000.0   13455.4   10098.0    1684.1   22223.5    8126.0   24859.7
                       16     375.0     375.0    2509.6     756.1     937.8    2702.4    1066.4    5164.6
                      256      34.5      34.5    1093.4     101.3     888.6     278.8      97.4    3122.9
                """);
    }

    @Test
    void commandsOfAFollowerCostWhatIsStated() {
        GuardTest.assertCosts(Route.FOLLOWER, """
                in flight     syncs    writes   disk KB   packets   wire KB     tasks  wake-ups   heap KB
                        1    3000.0    3000.0   13469.7    9098.0    1634.4   22217.0    8113.0   22864.8
                       16     375.0     375.0    2509.6     878.1     948.8    2949.0    1066.3    4864.8
                      256      33.4      33.4    1089.0     108.6     884.7     289.1      91.5    2787.9
                """);
    }

    @Test
    void commandsThatAFollowerForwardsForAClientCostWhatIsStated() {
        GuardTest.assertCosts(Route.CLIENT_OF_FOLLOWER, """
                in flight     syncs    writes   disk KB   packets   wire KB     tasks  wake-ups   heap KB
                       16     375.0     375.0    2509.6    1133.4    1226.7    3079.8    1068.9    6061.3
                      256      34.9      34.9    1094.9     146.9    1151.9     326.5      98.4    3706.5
                """);
    }
}

package dev.pando.testkit.guard;

import dev.pando.testkit.guard.CountedCluster.Route;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The counts of {@link GuardTest} for commands that reach the leader over the network. They include the client's. */
@Tag("slow")
final class RemoteGuardTest {
    @Test
    void commandsOfAClientCostWhatIsStated() {
        GuardTest.assertCosts(Route.CLIENT_OF_LEADER, """
                in flight     syncs    writes   disk KB   packets   wire KB     tasks  wake-ups   heap KB
                        1    3000.0    3000.0   13422.6   10098.0    1688.1   22223.5    8126.0   25169.2
                       16     375.0     375.0    2458.1     756.1     938.0    2702.4    1066.4    5201.4
                      256      34.5      34.5    1040.1     101.3     888.6     278.8      97.4    3128.3
                """);
    }

    @Test
    void commandsOfAFollowerCostWhatIsStated() {
        GuardTest.assertCosts(Route.FOLLOWER, """
                in flight     syncs    writes   disk KB   packets   wire KB     tasks  wake-ups   heap KB
                        1    3000.0    3000.0   13439.0    9098.0    1638.4   22217.0    8113.0   23174.4
                       16     375.0     375.0    2460.2     878.1     949.2    2949.0    1066.3    4902.5
                      256      33.4      33.4    1035.3     108.6     884.7     289.1      91.5    2793.0
                """);
    }

    @Test
    void commandsThatAFollowerForwardsForAClientCostWhatIsStated() {
        GuardTest.assertCosts(Route.CLIENT_OF_FOLLOWER, """
                in flight     syncs    writes   disk KB   packets   wire KB     tasks  wake-ups   heap KB
                       16     375.0     375.0    2458.1    1133.4    1227.1    3079.8    1068.9    6090.9
                      256      35.8      35.8    1043.2     108.3    1149.1     293.7      93.8    3623.5
                """);
    }
}

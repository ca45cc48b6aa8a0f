package dev.pando.testkit.guard;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.testkit.guard.CountedCluster.Route;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks, on virtual time, that a follower of three voters commits as soon as the leader would. */
@Tag("slow")
final class ForwardingLatencyTest {
    @ParameterizedTest
    @CsvSource({
        "FOLLOWER, LEADER, 1",
        "FOLLOWER, LEADER, 8",
        "CLIENT_OF_FOLLOWER, CLIENT_OF_LEADER, 1",
        "CLIENT_OF_FOLLOWER, CLIENT_OF_LEADER, 8"
    })
    void forwardingAddsNoTime(Route forwarded, Route direct, int commands) {
        assertThat(burstNanos(forwarded, commands)).isEqualTo(burstNanos(direct, commands));
    }

    private static long burstNanos(Route route, int commands) {
        CountedCluster cluster = new CountedCluster(route);
        cluster.runCommands(1, 1); // opens the session
        long startNanos = cluster.nowNanos();
        long[] endNanos = new long[1];
        cluster.runCommands(commands, commands, 256, completed -> endNanos[0] = cluster.nowNanos());
        return endNanos[0] - startNanos;
    }
}

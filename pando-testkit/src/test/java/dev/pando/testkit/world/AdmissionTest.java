package dev.pando.testkit.world;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.core.membership.Change;
import dev.pando.core.membership.MemberId;
import dev.pando.core.membership.Reconfiguration;
import dev.pando.core.membership.Server;
import dev.pando.transport.Packet;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A server is admitted only at its own request. */
final class AdmissionTest {
    private final SimulatedCluster cluster = SimulatedCluster.of(2, 1);

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void clientCannotAddAServer(boolean asJoiner) {
        Server thirdParty = new Server(new MemberId(5, 6), "127.0.0.9:10240");
        Packet request = asJoiner
                ? new Packet.Join(7, thirdParty, false, null, 1, false)
                : new Packet.Reconfigure(7, Reconfiguration.of(new Change.AddLearner(thirdParty)), false);
        for (SimulatedMachine member : List.copyOf(cluster.machines())) {
            Requester requester = Requester.sendFrom(cluster.machine(), member, request);
            cluster.runUntil(requester::isClosed, 10_000, "the connection is closed");
            assertThat(requester.responses()).isEmpty();
            assertThat(cluster.configuration(member).servers()).hasSize(2);
        }
    }
}

package dev.pando;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.testsupport.ReservedPorts;
import dev.pando.transport.Address;
import java.io.IOException;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Two members on real sockets and a slow link. The simulator's {@code SlowLinkTest} checks elections and timing. */
@Tag("real-clock")
@Tag("extended")
final class SlowPeersTest {
    @RegisterExtension
    final ReservedPorts ports = new ReservedPorts();

    @Test
    void aLargeEntryReachesTheFollower() throws IOException {
        byte[] payload = new byte[256 << 10];
        new SplittableRandom(1).nextBytes(payload);
        try (SlowRelay first = new SlowRelay();
                SlowRelay second = new SlowRelay();
                Member leader = behind(first).start(listenAddress(first));
                Member follower = behind(second).join(listenAddress(second), List.of(first.address()))) {
            long index = leader.log().append(payload).index();

            try (Listener entries = follower.log().listen(index)) {
                assertThat(entries.next().payload()).isEqualTo(payload);
            }
        }
    }

    private static RaftOptions behind(SlowRelay relay) {
        return TestOptions.realClock().ephemeral().advertise(relay.address());
    }

    /** The relay needs the port before the member has joined. */
    private String listenAddress(SlowRelay relay) {
        String address = ports.address();
        relay.forwardTo(Address.parse(address).port());
        return address;
    }
}

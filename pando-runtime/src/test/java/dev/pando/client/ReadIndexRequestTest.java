package dev.pando.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.transport.Packet;
import org.junit.jupiter.api.Test;

/** The read index that a client requests must not depend on the leader's clock. */
final class ReadIndexRequestTest {
    @Test
    void theRequestDoesNotAllowALease() {
        ClientWorld world = new ClientWorld();
        world.a.script((connection, packet) -> packet instanceof Packet.ReadIndex read
                && connection.send(0, new Packet.ReadIndexReply(read.requestId(), 42)));

        long index = world.await(world.connected(world.a).readIndex(ClientWorld.seconds(10)));

        assertThat(index).isEqualTo(42);
        assertThat(world.a.receivedPackets(Packet.ReadIndex.class))
                .extracting(Packet.ReadIndex::leaseSuffices)
                .containsExactly(false);
    }
}

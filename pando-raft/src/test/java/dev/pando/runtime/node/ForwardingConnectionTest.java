package dev.pando.runtime.node;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.transport.Connection;
import dev.pando.transport.Packet;
import org.junit.jupiter.api.Test;

final class ForwardingConnectionTest {
    @Test
    void connectionsOfOlderPeersReportProgressOnASlowLink() {
        Connection busy = new BusyConnection(7);

        assertThat(new LevelOneConnection(busy).transferProgress()).isEqualTo(7);
        assertThat(new UnversionedConnection(busy).transferProgress()).isEqualTo(7);
    }

    private record BusyConnection(long transferProgress) implements Connection {
        @Override
        public boolean send(long group, Packet packet) {
            return true;
        }

        @Override
        public long queuedBytes() {
            return 0;
        }

        @Override
        public String remoteAddress() {
            return "older";
        }

        @Override
        public void close() {}
    }
}

package dev.pando.transport.tcp;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pando.testkit.contract.TransportContract;
import dev.pando.testsupport.RealClock;
import dev.pando.transport.Transport;
import dev.pando.transport.testing.RecordingAcceptor;
import java.net.UnknownHostException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The contract over real sockets on loopback. */
@Tag("real-clock")
class TcpTransportContractTest extends TransportContract {
    @Override
    protected Transport newTransport(String name) {
        return new TcpTransport(
                TcpOptions.builder().closeTimeout(RealClock.TIMEOUT).build());
    }

    @Override
    protected String host(String name) {
        return "127.0.0.1";
    }

    @Test
    void listeningOnAHostThatDoesNotResolveThrowsUnknownHost() {
        try (Transport transport = newTransport("server")) {
            assertThatThrownBy(() -> transport.listen("host.invalid:1", new RecordingAcceptor(LoopbackServer.WELCOME)))
                    .isInstanceOf(UnknownHostException.class);
        }
    }
}

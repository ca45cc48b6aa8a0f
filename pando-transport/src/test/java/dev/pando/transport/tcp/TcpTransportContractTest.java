package dev.pando.transport.tcp;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pando.testkit.contract.TransportContract;
import dev.pando.transport.Transport;
import dev.pando.transport.testing.RecordingAcceptor;
import java.net.UnknownHostException;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** The contract over real sockets on loopback. */
class TcpTransportContractTest extends TransportContract {
    @Override
    protected Transport newTransport(String name) {
        return new TcpTransport(
                TcpOptions.builder().closeTimeout(Duration.ofSeconds(20)).build());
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

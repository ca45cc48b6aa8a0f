package dev.pando.host.mux;

import dev.pando.testkit.contract.TransportContract;
import dev.pando.testsupport.RealClock;
import dev.pando.transport.Hello;
import dev.pando.transport.Transport;
import dev.pando.transport.tcp.TcpOptions;
import dev.pando.transport.tcp.TcpTransport;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The transport contract for a client's channels over TCP, which the host serves from a selector. */
@Tag("real-clock")
@Tag("extended")
final class TcpChannelContractTest extends TransportContract {
    @RegisterExtension
    static final Without UNREACHABLE_GROUPS = Without.UNREACHABLE_GROUPS;

    @RegisterExtension
    static final Without NAME_LOOKUPS = new Without(
            "Only the network transport resolves names.",
            Set.of("anInvalidAddressIsUnreachable", "anAddressThatDoesNotResolveOrIsMalformedCannotBeListenedOn"));

    @Override
    protected Hello hello() {
        return Hello.client(CLUSTER, MEMBER);
    }

    @Override
    protected Transport newTransport(String name) {
        Transport network = new TcpTransport(
                TcpOptions.builder().closeTimeout(RealClock.TIMEOUT).build());
        return new ContractTransport(
                network,
                name.equals("server")
                        ? TcpChannelsTest.host(network, 1)
                        : Multiplexer.forClient(network, TcpChannelsTest::loop));
    }

    @Override
    protected String host(String name) {
        return "127.0.0.1";
    }
}

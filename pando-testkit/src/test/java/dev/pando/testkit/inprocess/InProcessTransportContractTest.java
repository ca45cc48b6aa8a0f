package dev.pando.testkit.inprocess;

import dev.pando.testkit.contract.TransportContract;
import dev.pando.transport.Transport;
import org.junit.jupiter.api.Tag;

/** The transport contract over the in-process network. */
@Tag("real-clock")
final class InProcessTransportContractTest extends TransportContract {
    private final InProcessNetwork network = new InProcessNetwork();

    @Override
    protected Transport newTransport(String name) {
        return network.transport(name);
    }
}

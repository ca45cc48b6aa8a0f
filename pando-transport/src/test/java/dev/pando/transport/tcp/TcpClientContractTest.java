package dev.pando.transport.tcp;

import dev.pando.transport.Hello;
import org.junit.jupiter.api.Tag;

/** The contract for a client, which the member serves from a selector. */
@Tag("extended")
final class TcpClientContractTest extends TcpTransportContractTest {
    @Override
    protected Hello hello() {
        return Hello.client(CLUSTER, MEMBER);
    }
}

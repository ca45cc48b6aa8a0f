package dev.pando.transport.tcp;

import dev.pando.transport.Hello;

/** The contract for a client, which the member serves from a selector. */
final class TcpClientContractTest extends TcpTransportContractTest {
    @Override
    protected Hello hello() {
        return Hello.client(CLUSTER, MEMBER);
    }
}

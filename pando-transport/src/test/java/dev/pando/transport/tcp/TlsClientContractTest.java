package dev.pando.transport.tcp;

import dev.pando.transport.Hello;

/** The contract over TLS for a client, which the member serves from a selector. */
final class TlsClientContractTest extends TlsContractTest {
    @Override
    protected Hello hello() {
        return Hello.client(CLUSTER, MEMBER);
    }
}

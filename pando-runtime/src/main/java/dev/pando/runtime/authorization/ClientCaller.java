package dev.pando.runtime.authorization;

import dev.pando.access.Caller;
import dev.pando.transport.Connection;
import dev.pando.transport.Principal;

/**
 * A remote client's connection, and the identity by which {@link RequestGate} authorizes its requests.
 *
 * @param isProbe whether a starting member has connected without TLS; it may read the status without a grant
 */
public record ClientCaller(Connection connection, Caller caller, boolean isProbe) {
    public Principal principal() {
        return caller.principal();
    }
}

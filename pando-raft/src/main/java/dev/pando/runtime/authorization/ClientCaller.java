package dev.pando.runtime.authorization;

import dev.pando.access.Caller;
import dev.pando.core.feature.FeatureLevel;
import dev.pando.transport.Connection;
import dev.pando.transport.Packet;
import dev.pando.transport.Principal;

/**
 * A remote client's connection, and the identity by which {@link RequestGate} authorizes its requests.
 *
 * @param level the connection's protocol level
 * @param isProbe whether a starting member has connected without TLS; it may read the status without a grant
 */
public record ClientCaller(Connection connection, Caller caller, int level, boolean isProbe) {
    public Principal principal() {
        return caller.principal();
    }

    /** Returns the rejection for a request that access control denies. An older client does not know {@code DENIED}. */
    Packet.Refusal denial(String message) {
        boolean knowsDenied = level >= FeatureLevel.ACCESS_DENIALS;
        Packet.Refusal.Code code = knowsDenied ? Packet.Refusal.Code.DENIED : Packet.Refusal.Code.INVALID;
        return new Packet.Refusal(code, null, message);
    }
}

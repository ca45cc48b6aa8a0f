package dev.pando.runtime.node;

import dev.pando.access.Caller;
import dev.pando.core.feature.FeatureLevel;
import dev.pando.transport.Connection;
import dev.pando.transport.Packet;
import dev.pando.transport.Principal;

/**
 * A remote client's connection, and who has opened it.
 *
 * @param level the connection's protocol level
 * @param isProbe whether a starting member has connected without TLS; it may read the status without a grant
 */
record ClientCaller(Connection connection, Caller caller, int level, boolean isProbe) {
    Principal principal() {
        return caller.principal();
    }

    Packet.Refusal denial(String message) {
        boolean hasCode = level >= FeatureLevel.ACCESS_DENIALS;
        return new Packet.Refusal(hasCode ? Packet.Refusal.Code.DENIED : Packet.Refusal.Code.INVALID, null, message);
    }
}

package dev.pando.host.mux;

import dev.pando.internal.channel.ClientShare;

/** Gives tests in other packages a share with a host's limits. */
public final class ClientShares {
    private ClientShares() {}

    /** Returns the share of a host's only client in its only group. */
    public static ClientShare limited() {
        MuxWorld world = new MuxWorld(1);
        return ClientShare.of(
                world.pair(world.client("client"), world.host("host", 1), "g").far().connection);
    }
}

package dev.pando.transport.tls;

import java.nio.ByteBuffer;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult.HandshakeStatus;
import javax.net.ssl.SSLException;

/** Runs a TLS handshake between two engines in memory. A handshake that fails here would fail over the network. */
final class SelfHandshake {
    private static final ByteBuffer EMPTY = ByteBuffer.allocate(0);
    /** More steps than any real handshake needs, so that a bug cannot cause an endless loop. */
    private static final int MAX_STEPS = 1_000;

    private SelfHandshake() {}

    static void run(SSLEngine client, SSLEngine server) throws SSLException {
        ByteBuffer toServer = ByteBuffer.allocate(4 * client.getSession().getPacketBufferSize());
        ByteBuffer toClient = ByteBuffer.allocate(4 * client.getSession().getPacketBufferSize());
        client.beginHandshake();
        server.beginHandshake();
        for (int i = 0; i < MAX_STEPS; i++) {
            boolean isClientDone = step(client, toClient, toServer);
            if (step(server, toServer, toClient) && isClientDone) {
                return;
            }
        }
        throw new SSLException("the handshake did not complete");
    }

    /** @return whether the engine has finished its handshake */
    private static boolean step(SSLEngine engine, ByteBuffer in, ByteBuffer out) throws SSLException {
        HandshakeStatus status = engine.getHandshakeStatus();
        switch (status) {
            case NEED_TASK -> TlsTasks.run(engine);
            case NEED_WRAP -> engine.wrap(EMPTY, out);
            case NEED_UNWRAP, NEED_UNWRAP_AGAIN -> {
                in.flip();
                engine.unwrap(in, ByteBuffer.allocate(engine.getSession().getApplicationBufferSize()));
                in.compact();
            }
            default -> {
                return true;
            }
        }
        return false;
    }
}

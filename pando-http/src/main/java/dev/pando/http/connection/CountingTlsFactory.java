package dev.pando.http.connection;

import java.io.IOException;
import java.nio.ByteBuffer;
import javax.net.ssl.SSLEngine;
import org.eclipse.jetty.io.AbstractConnection;
import org.eclipse.jetty.io.Connection;
import org.eclipse.jetty.io.EndPoint;
import org.eclipse.jetty.io.ssl.SslConnection;
import org.eclipse.jetty.server.Connector;
import org.eclipse.jetty.server.SslConnectionFactory;

/**
 * Creates TLS connections that report the plaintext bytes received to their {@link ClientEndPoint}. Without TLS, the
 * endpoint counts the bytes itself.
 */
public final class CountingTlsFactory extends SslConnectionFactory {
    public CountingTlsFactory(ReloadingTlsContext certificates, String protocol) {
        super(certificates, protocol);
        addBean(new RejectedCertificateLog());
    }

    @Override
    protected SslConnection newSslConnection(Connector connector, EndPoint client, SSLEngine engine) {
        return new SslConnection(
                connector.getByteBufferPool(), connector.getExecutor(), getSslContextFactory(), client, engine) {
            @Override
            protected SslEndPoint newSslEndPoint() {
                return new SslEndPoint() {
                    @Override
                    public void setConnection(Connection http) {
                        super.setConnection(http);
                        // Jetty has just enlarged the input buffer to 16 KiB, which every waiting request would hold.
                        ((AbstractConnection) http).setInputBufferSize(ConnectionBuffers.INPUT_BUFFER_BYTES);
                    }

                    @Override
                    public int fill(ByteBuffer buffer) throws IOException {
                        int bytes = super.fill(buffer);
                        ((ClientEndPoint) unwrap()).received(bytes);
                        return bytes;
                    }
                };
            }
        };
    }
}

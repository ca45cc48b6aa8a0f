package dev.pando.http.connection;

import dev.pando.transport.tls.TlsErrors;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLException;
import org.eclipse.jetty.io.ssl.SslHandshakeListener;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs why a certificate was rejected in an HTTPS handshake, since the caller gets only a TLS alert. Thread-safe. */
final class RejectedCertificateLog implements SslHandshakeListener {
    private static final Logger LOG = LoggerFactory.getLogger(RejectedCertificateLog.class);

    /** Limits the messages, which unauthenticated callers can cause. */
    private static final long INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(10);

    private long loggedNanos = System.nanoTime() - INTERVAL_NANOS;

    @Override
    public synchronized void handshakeFailed(Event event, Throwable failure) {
        long nowNanos = System.nanoTime();
        boolean isDue = nowNanos - loggedNanos >= INTERVAL_NANOS;
        if (isDue && failure instanceof SSLException rejection && TlsErrors.concernsCertificate(rejection)) {
            loggedNanos = nowNanos;
            LOG.info("An HTTPS caller failed the TLS handshake: {}.", TlsErrors.describe(rejection));
        }
    }
}

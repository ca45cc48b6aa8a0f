package dev.pando.http.server;

import javax.net.ssl.SSLSession;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.SecureRequestCustomizer;

/**
 * Requires that a host name in an HTTPS request is one of the certificate's names. IP addresses and localhost are
 * exempt: probes and scrapers use them, certificates rarely list them, and DNS rebinding cannot produce them.
 */
public final class TlsHostCheck extends SecureRequestCustomizer {
    @Override
    protected void checkSni(Request request, SSLSession session) {
        if (!Guard.isLiteralHost(Request.getServerName(request))) {
            super.checkSni(request, session);
        }
    }
}

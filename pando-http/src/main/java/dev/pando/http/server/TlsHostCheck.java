package dev.pando.http.server;

import dev.pando.http.problem.ClientText;
import javax.net.ssl.SSLSession;
import org.eclipse.jetty.http.HttpException;
import org.eclipse.jetty.http.HttpURI;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.SecureRequestCustomizer;

/**
 * Requires that a host name in an HTTPS request is one of the certificate's names. IP addresses and localhost are
 * exempt: probes and scrapers use them, certificates rarely list them, and DNS rebinding cannot produce them.
 */
public final class TlsHostCheck extends SecureRequestCustomizer {
    @Override
    protected void checkSni(Request request, SSLSession session) {
        String host = Request.getServerName(request);
        if (Guard.isLiteralHost(host)) {
            return;
        }
        try {
            super.checkSni(host.endsWith(".") ? withoutFinalDot(request, host) : request, session);
        } catch (HttpException.RuntimeException e) {
            throw new HttpException.RuntimeException(
                    e.getCode(),
                    "the server's certificate does not list the host '" + ClientText.brief(host)
                            + "'. Use a name that it lists, or add this name to the certificate.",
                    e);
        }
    }

    /** An absolute DNS name ends in a dot, but a certificate lists it without one. */
    private static Request withoutFinalDot(Request request, String host) {
        HttpURI uri = HttpURI.build(request.getHttpURI()).host(host.substring(0, host.length() - 1));
        return new Request.Wrapper(request) {
            @Override
            public HttpURI getHttpURI() {
                return uri;
            }
        };
    }
}

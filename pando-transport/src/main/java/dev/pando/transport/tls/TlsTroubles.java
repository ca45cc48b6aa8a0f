package dev.pando.transport.tls;

import java.security.cert.CertificateException;
import javax.net.ssl.SSLException;

/** Says what a handshake failed for. */
public final class TlsTroubles {
    private static final String ALERT = "Received fatal alert: ";

    private TlsTroubles() {}

    /** The reason, to follow a colon; without a full stop. */
    public static String inWords(SSLException trouble) {
        for (Throwable cause = trouble.getCause(); cause != null; cause = cause.getCause()) {
            if (cause instanceof CertificateException certificate) {
                return String.valueOf(certificate.getMessage());
            }
        }
        String message = String.valueOf(trouble.getMessage());
        // Newer JDKs put the alert's name in parentheses before this text.
        int alert = message.indexOf(ALERT);
        if (alert >= 0) {
            return "it refused this end's certificate or TLS version (" + message.substring(alert + ALERT.length())
                    + "); its log says why";
        }
        return message;
    }
}

package dev.pando.transport.tls;

import dev.pando.transport.internal.Failures;
import java.security.cert.CertificateException;
import javax.net.ssl.SSLException;

/** Explains why a TLS handshake failed. */
public final class TlsErrors {
    /** Precedes the peer's alert in the JDK's message. The JDK has no exception type for a received alert. */
    private static final String ALERT = "Received fatal alert: ";

    private TlsErrors() {}

    /** Returns the reason as a clause to follow a colon, without a final period. */
    public static String describe(SSLException failure) {
        // The reason may quote names that an unauthenticated peer has chosen.
        return reason(failure).replaceAll("[\\p{C}\\p{Zl}\\p{Zp}]", "?");
    }

    /** Returns whether the peer has rejected this side's certificate. */
    static boolean isCertificateAlert(SSLException failure) {
        return Failures.messageOf(failure).matches(".*" + ALERT + "(\\w*certificate\\w*|unknown_ca)");
    }

    /** Returns whether either side has rejected the other's certificate. */
    public static boolean concernsCertificate(SSLException failure) {
        return isCertificateAlert(failure) || failure.getCause() instanceof CertificateException;
    }

    private static String reason(SSLException failure) {
        for (Throwable cause = failure.getCause(); cause != null; cause = cause.getCause()) {
            if (cause instanceof CertificateException certificate) {
                return Failures.messageOf(certificate);
            }
        }
        String message = Failures.messageOf(failure);
        // Newer JDKs put the alert's name in parentheses before this text.
        int alert = message.indexOf(ALERT);
        if (alert >= 0) {
            return "the peer rejected this side's certificate or TLS version ("
                    + message.substring(alert + ALERT.length()) + "); see the peer's log for the reason";
        }
        return message;
    }
}

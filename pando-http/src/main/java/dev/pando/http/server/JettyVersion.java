package dev.pando.http.server;

import dev.pando.StartException;

/**
 * Rejects a Jetty with which the server would start, but fail its requests. An application's dependency management can
 * select such a version. The check looks for a class, because a merged jar does not keep Jetty's version number.
 */
public final class JettyVersion {
    /** A class that the server needs, and that older versions of Jetty lack. */
    private static final String NEWEST_CLASS = "org.eclipse.jetty.io.EndPoint$SslSessionData";

    private JettyVersion() {}

    public static void check() {
        try {
            Class.forName(NEWEST_CLASS, false, JettyVersion.class.getClassLoader());
        } catch (ClassNotFoundException e) {
            throw new StartException(
                    "The application's Jetty is too old for pando-http. Use Jetty 12.1, or 12.0.9 or later. With"
                            + " Spring Boot, upgrade it or set the build property jetty.version.",
                    e);
        }
    }
}

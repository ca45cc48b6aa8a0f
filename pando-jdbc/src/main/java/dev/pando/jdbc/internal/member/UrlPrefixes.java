package dev.pando.jdbc.internal.member;

import java.util.List;
import java.util.Optional;

/**
 * The prefixes under which the driver accepts a URL. Some tools choose their SQL dialect from the URL, and have no
 * extension point, so the driver has forms that look like SQLite to them. Plain sqlite-jdbc opens no file for any of
 * these forms, so a tool cannot bypass the cluster by mistake. Stateless.
 */
public final class UrlPrefixes {
    /** JobRunr and Exposed look for {@code jdbc:sqlite} without a colon, while sqlite-jdbc demands that colon. */
    private static final String LIKE_SQLITE = "jdbc:sqlite-pando:";

    /** The form that the metadata reports. jOOQ looks for {@code :sqlite:} anywhere. */
    static final String REPORTED = LIKE_SQLITE + "sqlite:";

    /**
     * ORMLite demands {@code jdbc:sqlite:}, so sqlite-jdbc claims this form too. SQLite rejects a URI with a host before
     * it opens anything, and {@code DriverManager.getConnection} then tries the next driver.
     */
    private static final String SHARED = "jdbc:sqlite:file://pando:";

    /** Each prefix precedes those with which it begins. */
    private static final List<String> ALL =
            List.of(REPORTED, LIKE_SQLITE, SHARED, DriverUrl.PREFIX + "sqlite:", DriverUrl.PREFIX);

    private UrlPrefixes() {}

    public static boolean accepts(String url) {
        return prefixOf(url).isPresent();
    }

    /** Returns whether a URL lists the addresses of members, and so starts none. */
    public static boolean isOfClient(String url) {
        return prefixOf(url)
                .filter(prefix -> url.substring(prefix.length()).strip().startsWith(RemoteDatabase.MARK))
                .isPresent();
    }

    /** Returns whether sqlite-jdbc claims a URL too, so that its error may hide that of this driver. */
    public static boolean isShared(String url) {
        return url.startsWith(SHARED);
    }

    static Optional<String> prefixOf(String url) {
        return ALL.stream().filter(url::startsWith).findFirst();
    }
}

package dev.pando.sqlite.internal.changes;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.util.Map;
import java.util.TimeZone;
import java.util.TreeMap;

/**
 * The properties with which sqlite-jdbc turns dates into stored values. The leader replicates the encoded form through
 * the log, and each member stores the same bytes as the cluster's settings. Immutable.
 *
 * @param zone the JVM's time zone, in which dates are written as text; empty unless {@code dateClass} is TEXT
 * @param revision the application raises it to replace the settings that its cluster has recorded
 */
public record DateSettings(String dateClass, String precision, String pattern, String zone, int revision) {
    /** The first encoded byte, which differs from the formats of {@link Changes}. Needs protocol level 7. */
    public static final byte FORMAT = 6;

    /** The defaults of sqlite-jdbc. */
    public static final DateSettings DEFAULT =
            new DateSettings("INTEGER", "MILLISECONDS", "yyyy-MM-dd HH:mm:ss.SSS", "", 0);

    public static final String CLASS = "date_class";
    public static final String PRECISION = "date_precision";
    public static final String PATTERN = "date_string_format";
    public static final String REVISION = "date_revision";

    /** Returns sqlite-jdbc's properties, sorted by name. */
    public Map<String, String> properties() {
        return new TreeMap<>(Map.of(CLASS, dateClass, PRECISION, precision, PATTERN, pattern));
    }

    /** Returns the properties, and the JVM's flag for the time zone if that matters. */
    public Map<String, String> settings() {
        Map<String, String> settings = properties();
        if (!zone.isEmpty()) {
            settings.put("-Duser.timezone", zone);
        }
        return settings;
    }

    /** Compares everything except the revision. */
    public boolean convertsLike(DateSettings other) {
        return dateClass.equals(other.dateClass)
                && precision.equals(other.precision)
                && pattern.equals(other.pattern)
                && hasZoneOf(other);
    }

    /** A zone may have several names, such as UTC and Etc/UTC. */
    private boolean hasZoneOf(DateSettings other) {
        return zone.equals(other.zone) || TimeZone.getTimeZone(zone).hasSameRules(TimeZone.getTimeZone(other.zone));
    }

    public byte[] encode() {
        byte[] lines = String.join("\n", dateClass, precision, zone, pattern).getBytes(UTF_8);
        return ByteBuffer.allocate(1 + Integer.BYTES + lines.length)
                .put(FORMAT)
                .putInt(revision)
                .put(lines)
                .array();
    }

    public static DateSettings decode(byte[] encoded) {
        ByteBuffer in = ByteBuffer.wrap(encoded).position(1);
        int revision = in.getInt();
        String[] lines = UTF_8.decode(in).toString().split("\n", 4);
        return new DateSettings(lines[0], lines[1], lines[3], lines[2], revision);
    }
}

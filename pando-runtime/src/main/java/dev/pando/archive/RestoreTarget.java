package dev.pando.archive;

import dev.pando.core.membership.ClusterId;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A point as a user has named it: {@code latest}, an index or a time, perhaps after a cluster's id and {@code @}.
 *
 * @param cluster the first digits of the cluster's id; empty for any cluster
 */
public record RestoreTarget(String text, String cluster, Position position) {
    private static final Pattern FORM = Pattern.compile("(?:([0-9a-f]{4,32})@)?(.*)", Pattern.DOTALL);

    /** The date, the time of day, and the zone. */
    private static final Pattern TIME = Pattern.compile(
            "(?:(\\d{4}-\\d\\d-\\d\\d)[t ]+)?(\\d\\d?:\\d\\d(?::\\d\\d(?:\\.\\d{1,9})?)?) *(z|utc|[+-][\\d:]+)?");

    /** Where in a history the point is. */
    public sealed interface Position {}

    record Latest() implements Position {}

    record Index(long index) implements Position {}

    /** The last entry whose date is not after this one. */
    record Time(long dateMs) implements Position {}

    /**
     * @param local the zone of a time that states none; null to reject such a time
     * @throws IllegalArgumentException if the text is no point
     */
    public static RestoreTarget parse(String text, @Nullable ZoneId local) {
        Matcher form = FORM.matcher(text.strip().toLowerCase(Locale.ROOT));
        boolean _ = form.matches(); // every text does
        String cluster = Objects.requireNonNullElse(form.group(1), "");
        return new RestoreTarget(text.strip(), cluster, positionOf(form.group(2), text, local));
    }

    private static Position positionOf(String position, String text, @Nullable ZoneId local) {
        if (position.equals("latest")) {
            return new Latest();
        }
        if (position.matches("[1-9]\\d{0,17}")) {
            return new Index(Long.parseLong(position));
        }
        Matcher time = TIME.matcher(position);
        if (!time.matches()) {
            throw new IllegalArgumentException("'" + text + "' is not a point. Use latest, an index such as 812, or a"
                    + " time such as 2027-01-08T14:03:07Z.");
        }
        try {
            return new Time(instantOf(time, text, local).toEpochMilli());
        } catch (DateTimeException e) {
            throw new IllegalArgumentException("'" + text + "' is not a valid time: " + e.getMessage(), e);
        }
    }

    private static Instant instantOf(Matcher time, String text, @Nullable ZoneId local) {
        String date = time.group(1);
        String stated = time.group(3);
        ZoneId zone = stated == null ? local : ZoneId.of(stated.toUpperCase(Locale.ROOT));
        if (zone == null || (local == null && date == null)) {
            throw new IllegalArgumentException("The time '" + text + "' needs a date and a zone, because a member's"
                    + " clock may be set to another zone than yours. Write it as in 2027-01-08T14:03:07Z or"
                    + " 2027-01-08T15:03:07+01:00.");
        }
        LocalDate day = date == null ? LocalDate.now(zone) : LocalDate.parse(date);
        String clock = time.group(2).indexOf(':') == 1 ? "0" + time.group(2) : time.group(2);
        LocalDateTime meant = day.atTime(LocalTime.parse(clock));
        List<ZoneOffset> offsets = zone.getRules().getValidOffsets(meant);
        if (offsets.size() != 1) {
            throw new DateTimeException("the clocks of " + zone + " were changed then. Add an offset, as in +01:00.");
        }
        return meant.toInstant(offsets.getFirst());
    }

    /** Returns whether the target means another point at each use, so that a cluster may keep it in its options. */
    boolean isMoving() {
        return position instanceof Latest && cluster.isEmpty();
    }

    boolean admits(ClusterId id) {
        return id.toString().startsWith(cluster);
    }
}

package dev.pando.archive;

import dev.pando.Archive;
import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/** Writes points and dates for people, in the local zone, and in a form that {@link RestoreTarget} accepts. Stateless. */
public final class PointText {
    private static final DateTimeFormatter DATE =
            DateTimeFormatter.ofPattern("uuuu-MM-dd'T'HH:mm:ss.SSSXXX", Locale.ROOT);

    private PointText() {}

    public static String of(Instant date) {
        return DATE.format(date.atZone(ZoneId.systemDefault()));
    }

    public static String of(Archive.Point point) {
        return point + " (" + of(point.date()) + ")";
    }

    static String of(List<Archive.Point> points) {
        return points.stream().map(PointText::of).collect(Collectors.joining(", "));
    }

    /** Adds how a time was understood, because its zone may be a surprise. */
    public static String of(RestoreTarget target) {
        if (!(target.position() instanceof RestoreTarget.Time(long dateMs))) {
            return target.text();
        }
        return target.text() + " (" + of(Instant.ofEpochMilli(dateMs)) + ")";
    }
}

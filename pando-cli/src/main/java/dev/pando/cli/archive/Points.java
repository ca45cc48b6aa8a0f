package dev.pando.cli.archive;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.pando.Archive;
import dev.pando.cli.output.Json;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.Locale;

/** Prints the points of an archive. Stateless. */
final class Points {
    /** The commands accept this form again. */
    private static final DateTimeFormatter DATE =
            DateTimeFormatter.ofPattern("uuuu-MM-dd'T'HH:mm:ss.SSSXXX", Locale.ROOT);

    private Points() {}

    /** Returns the date in the local zone. */
    static String date(Archive.Point point) {
        return DATE.format(point.date().atZone(ZoneId.systemDefault()));
    }

    static String text(Archive.Point point) {
        return point + " (" + date(point) + ")";
    }

    static ObjectNode json(Archive.Point point) {
        return Json.object()
                .put("cluster", point.cluster().toString())
                .put("index", point.index())
                .put("date", point.date().toString());
    }

    static ObjectNode json(Archive.Span span) {
        ObjectNode node = Json.object();
        node.set("first", json(span.first()));
        node.set("last", json(span.last()));
        return node;
    }
}

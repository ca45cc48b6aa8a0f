package dev.pando.cli.archive;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.pando.Archive;
import dev.pando.cli.output.Json;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** Selects the points of an archive, and describes them as JSON. Stateless. */
final class Points {
    private Points() {}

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

    static Optional<Archive.Point> newest(List<Archive.Span> spans) {
        return spans.stream().map(Archive.Span::last).max(Comparator.comparing(Archive.Point::date));
    }
}

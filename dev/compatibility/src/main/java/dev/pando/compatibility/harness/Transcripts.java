package dev.pando.compatibility.harness;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** Compares what was acknowledged with what was read back. Both are lists of lines, one for each stored item. */
public final class Transcripts {
    private Transcripts() {}

    /** Returns a line of "index payload" for each data entry, given the JSON of entries with text payloads. */
    public static List<String> ofEntries(List<JsonNode> entries) {
        return entries.stream()
                .filter(entry -> entry.required("kind").asText().equals("data"))
                .map(entry -> entry.required("index") + " "
                        + entry.required("payload").asText())
                .toList();
    }

    /** Describes the first difference. An empty list of acknowledgements is a difference too: it proves nothing. */
    public static Optional<String> difference(List<String> acknowledged, List<String> read) {
        if (acknowledged.isEmpty()) {
            return Optional.of("nothing was acknowledged");
        }
        for (int i = 0; i < Math.max(acknowledged.size(), read.size()); i++) {
            if (!quote(acknowledged, i).equals(quote(read, i))) {
                return Optional.of(String.format(
                        Locale.ROOT,
                        "item %d was acknowledged as %s but read as %s (%d acknowledged, %d read)",
                        i + 1,
                        quote(acknowledged, i),
                        quote(read, i),
                        acknowledged.size(),
                        read.size()));
            }
        }
        return Optional.empty();
    }

    private static String quote(List<String> lines, int index) {
        return index < lines.size() ? "'" + lines.get(index) + "'" : "nothing";
    }
}

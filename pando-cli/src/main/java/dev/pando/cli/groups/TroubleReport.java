package dev.pando.cli.groups;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.pando.Trouble;
import dev.pando.cli.output.Json;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Renders a listing's troubles. One lost host can affect thousands of groups, so equal troubles share an entry. */
final class TroubleReport {
    private TroubleReport() {}

    /** A trouble without its group. */
    private record Entry(String description, List<Trouble.Remedy> remedies) {}

    /** Returns at most {@code maxPerKind} entries of each kind, each followed by its remedies. */
    static List<String> lines(List<Trouble> troubles, int maxPerKind) {
        Map<Trouble.Kind, Map<Entry, List<String>>> byKind = new LinkedHashMap<>();
        for (Trouble trouble : troubles) {
            byKind.computeIfAbsent(trouble.kind(), unused -> new LinkedHashMap<>())
                    .computeIfAbsent(new Entry(trouble.description(), trouble.remedies()), unused -> new ArrayList<>())
                    .add(trouble.group());
        }
        List<String> lines = new ArrayList<>();
        byKind.forEach((kind, entries) -> {
            entries.entrySet().stream()
                    .limit(maxPerKind)
                    .forEach(each -> lines.addAll(linesOf(kind, each.getKey(), each.getValue())));
            int hidden = entries.values().stream()
                    .skip(maxPerKind)
                    .mapToInt(List::size)
                    .sum();
            if (hidden > 0) {
                lines.add("[" + kind.label() + "] " + hidden + " more; `pando groups list --trouble` shows all");
            }
        });
        return lines;
    }

    private static List<String> linesOf(Trouble.Kind kind, Entry entry, List<String> groups) {
        String names = GroupSelection.abbreviate(groups);
        List<String> lines = new ArrayList<>();
        lines.add("[" + kind.label() + "] " + (names.isEmpty() ? "" : names + ": ")
                + GroupsSubcommand.withCliAdvice(entry.description()));
        for (Trouble.Remedy remedy : entry.remedies()) {
            lines.add("  - " + (remedy.condition().isEmpty() ? "" : remedy.condition() + ": ") + remedy.command());
        }
        return lines;
    }

    static ObjectNode json(Trouble trouble) {
        ObjectNode node = Json.object()
                .put("kind", trouble.kind().label())
                .put("notice", trouble.kind().isNotice())
                .put("group", trouble.group())
                .put("clusterId", trouble.cluster().map(Object::toString).orElse(null))
                .put("host", trouble.host())
                .put("description", trouble.description());
        ArrayNode remedies = node.putArray("remedies");
        for (Trouble.Remedy remedy : trouble.remedies()) {
            remedies.addObject()
                    .put("action", remedy.action().label())
                    .put("when", remedy.condition())
                    .put("command", remedy.command());
        }
        return node;
    }
}

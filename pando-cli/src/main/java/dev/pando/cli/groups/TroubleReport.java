package dev.pando.cli.groups;

import dev.pando.Trouble;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Renders the problems that {@code pando groups list} has found. Each {@link Trouble} has a kind, a description and
 * remedies, which are steps for the operator. One lost host can affect thousands of groups, so troubles with the same
 * kind, description and remedies share one entry of the text.
 */
final class TroubleReport {
    private TroubleReport() {}

    /** A trouble without its group. */
    private record Entry(String description, List<Trouble.Remedy> remedies) {}

    /** Returns at most {@code maxPerKind} entries of each kind, each followed by its remedies. */
    static List<String> lines(List<Trouble> troubles, int maxPerKind) {
        Map<Trouble.Kind, Map<Entry, List<String>>> byKind = new LinkedHashMap<>();
        for (Trouble trouble : troubles) {
            Map<Entry, List<String>> groupsByEntry =
                    byKind.computeIfAbsent(trouble.kind(), unused -> new LinkedHashMap<>());
            Entry entry = new Entry(trouble.description(), trouble.remedies());
            List<String> groups = groupsByEntry.computeIfAbsent(entry, unused -> new ArrayList<>());
            groups.add(trouble.group());
        }
        List<String> lines = new ArrayList<>();
        byKind.forEach((kind, groupsByEntry) -> lines.addAll(linesOfKind(kind, groupsByEntry, maxPerKind)));
        return lines;
    }

    private static List<String> linesOfKind(Trouble.Kind kind, Map<Entry, List<String>> groupsByEntry, int maxEntries) {
        List<String> lines = new ArrayList<>();
        groupsByEntry.entrySet().stream()
                .limit(maxEntries)
                .forEach(shown -> lines.addAll(linesOf(kind, shown.getKey(), shown.getValue())));
        int hidden = groupsByEntry.values().stream()
                .skip(maxEntries)
                .mapToInt(List::size)
                .sum();
        if (hidden > 0) {
            lines.add("[" + kind.label() + "] " + hidden + " more; `pando groups list --trouble` shows all");
        }
        return lines;
    }

    private static List<String> linesOf(Trouble.Kind kind, Entry entry, List<String> groups) {
        String names = GroupSelection.abbreviate(groups);
        List<String> lines = new ArrayList<>();
        String subject = names.isEmpty() ? "" : names + ": ";
        lines.add("[" + kind.label() + "] " + subject + GroupsSubcommand.withCliAdvice(entry.description()));
        for (Trouble.Remedy remedy : entry.remedies()) {
            String condition = remedy.condition().isEmpty() ? "" : remedy.condition() + ": ";
            lines.add("  - " + condition + remedy.command());
        }
        return lines;
    }
}

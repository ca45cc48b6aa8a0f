package dev.pando.compatibility.surface;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;

/** The names that one build offers to its users. A later build may add names, but must keep these. */
final class Surface {
    enum Category {
        MODULE("module declaration"),
        SPRING_PROPERTY("Spring property name"),
        CLI("CLI item"),
        CLI_JSON("CLI JSON field"),
        JSON_KEY("JSON key constant"),
        OPENAPI("OpenAPI item"),
        HTTP("HTTP response item"),
        METRIC("metric item");

        private final String label;

        Category(String label) {
            this.label = label;
        }
    }

    /** An input that the user of an item, such as a command or a route, must supply. */
    private record Requirement(Category category, String item, String input) {}

    private static final Pattern MEMBER_ID = Pattern.compile("[0-9a-f]{32}");

    /** By category and name: the types that the item was seen to have. Empty if it has none or was always null. */
    private final Map<Category, Map<String, Set<String>>> items = new EnumMap<>(Category.class);

    private final List<Requirement> requirements = new ArrayList<>();
    private final List<String> failures = new ArrayList<>();

    void add(Category category, String item) {
        types(category, item);
    }

    void add(Category category, String item, String type) {
        types(category, item).add(type);
    }

    /** Adds another server's surface under a prefix, so that an equal name here cannot hide a loss there. */
    void addAll(String prefix, Surface other) {
        other.items.forEach((category, names) ->
                names.forEach((item, types) -> types(category, prefix + item).addAll(types)));
        other.requirements.forEach(each -> require(each.category(), prefix + each.item(), each.input()));
        other.failures.forEach(failure -> fail(prefix + failure));
    }

    void require(Category category, String item, String input) {
        requirements.add(new Requirement(category, item, input));
    }

    /** Records that the build did not behave as every release must, such as by exiting with another code. */
    void fail(String failure) {
        failures.add(failure);
    }

    /** Adds the path and type of every field in a JSON document. Keys that are member ids all count as one field. */
    void addJson(Category category, String source, JsonNode document) {
        addFields(category, source + ": ", document);
    }

    private void addFields(Category category, String path, JsonNode node) {
        if (node.isArray()) {
            node.forEach(element -> addFields(category, path + "[]", element));
        }
        for (Map.Entry<String, JsonNode> field : node.properties()) {
            String fieldPath = path + "." + (MEMBER_ID.matcher(field.getKey()).matches() ? "{id}" : field.getKey());
            Set<String> types = types(category, fieldPath);
            if (!field.getValue().isNull()) {
                types.add(field.getValue().getNodeType().name().toLowerCase(Locale.ROOT));
            }
            addFields(category, fieldPath, field.getValue());
        }
    }

    /** Lists what a user of this surface, a release, would find missing or changed in a later build's surface. */
    List<String> breaksIn(Surface later) {
        List<String> breaks = new ArrayList<>();
        failures.forEach(failure -> breaks.add("in the release, " + failure));
        breaks.addAll(later.failures);
        for (Category category : Category.values()) {
            if (items(category).isEmpty()) {
                breaks.add("no " + category.label + " was found in the release");
            }
            items(category).forEach((item, types) -> {
                Set<String> laterTypes = later.items(category).get(item);
                if (laterTypes == null) {
                    breaks.add("missing " + category.label + ": " + item);
                } else if (!types.isEmpty() && !laterTypes.isEmpty() && Collections.disjoint(types, laterTypes)) {
                    breaks.add("changed " + category.label + ": " + item + " was " + types + ", is " + laterTypes);
                }
            });
        }
        for (Requirement requirement : later.requirements) {
            if (items(requirement.category()).containsKey(requirement.item()) && !requirements.contains(requirement)) {
                breaks.add(requirement.item() + " now requires " + requirement.input());
            }
        }
        return breaks;
    }

    String summary() {
        List<String> counts = new ArrayList<>();
        items.forEach((category, names) -> counts.add(names.size() + " " + category.label + "s"));
        return String.join(", ", counts);
    }

    /** One line for each item, for people who want to see what is covered. */
    List<String> lines() {
        List<String> lines = new ArrayList<>();
        items.forEach((category, names) -> names.forEach(
                (item, types) -> lines.add(category.label + ": " + item + (types.isEmpty() ? "" : " " + types))));
        return lines;
    }

    private Map<String, Set<String>> items(Category category) {
        return items.getOrDefault(category, Map.of());
    }

    private Set<String> types(Category category, String item) {
        return items.computeIfAbsent(category, unused -> new TreeMap<>())
                .computeIfAbsent(item, unused -> new TreeSet<>());
    }
}

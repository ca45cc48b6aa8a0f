package dev.pando.service.values;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Finds data that a changed type reads without an error, but does not write back: a list's duplicates in a set, or an
 * instant's microseconds in a date. Immutable.
 *
 * @param retypedPaths the parts whose types have changed, in the form of {@link UndecodableException#path}
 */
public record LostParts(Set<String> retypedPaths) {
    /** Returns the path of a part that differs after a row is read and written, or null if there is none. */
    public @Nullable String find(JsonNode stored, JsonNode rewritten) {
        return find(stored, rewritten, "");
    }

    private @Nullable String find(JsonNode stored, JsonNode rewritten, String path) {
        if (retypedPaths.contains(path) && differs(stored, rewritten)) {
            return path;
        }
        for (int i = 0; stored.isArray() && i < stored.size(); i++) {
            String lost = find(stored.path(i), rewritten.path(i), path);
            if (lost != null) {
                return lost;
            }
        }
        for (Map.Entry<String, JsonNode> field : stored.properties()) {
            String inner = path + "." + field.getKey();
            // Any other name is a map's key, which a path leaves out, or leads to no changed part.
            boolean isStep = retypedPaths.stream().anyMatch(retyped -> (retyped + ".").startsWith(inner + "."));
            if (isStep || retypedPaths.contains(path)) {
                String lost = find(field.getValue(), rewritten.path(field.getKey()), isStep ? inner : path);
                if (lost != null) {
                    return lost;
                }
            }
        }
        return null;
    }

    private static boolean differs(JsonNode stored, JsonNode rewritten) {
        if (stored.isNull() || rewritten.isMissingNode()) {
            return false;
        }
        if (stored.isContainerNode()) {
            return rewritten.size() < stored.size();
        }
        boolean areNumbers = stored.isNumber() && rewritten.isNumber();
        return areNumbers
                ? stored.decimalValue().compareTo(rewritten.decimalValue()) != 0
                : !stored.asText().equals(rewritten.asText());
    }
}

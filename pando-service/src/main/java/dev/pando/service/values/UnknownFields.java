package dev.pando.service.values;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.util.RawValue;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;

/**
 * When an old release overwrites a row, this class copies the fields that it does not know into the new value. It
 * compares three documents: the <i>stored</i> one, the <i>known</i> one, which is the stored one after decoding and
 * encoding, and the <i>written</i> one.
 *
 * <p>A field belongs to the object at its path. An element of a list has no path, because the list may have been
 * reordered, so it is recognized only if it is unchanged.
 *
 * <p>It sees only the fields that Jackson reports as unknown. It cannot protect what an application's deserializer or
 * {@code defaultImpl} discards, or a class that {@code @JsonFormat} writes as an array.
 */
final class UnknownFields {
    private static final ObjectMapper TREES = new ObjectMapper(JsonType.newFactory());

    private final Set<String> names;

    private int copiedCount;

    UnknownFields(Set<String> names) {
        this.names = names;
    }

    /** Returns how many fields {@link #carryOver} has found a place for. */
    int copiedCount() {
        return copiedCount;
    }

    /**
     * See {@link RowJson#overwrite}.
     *
     * @param unknownCount how many unknown fields the stored document has
     */
    byte[] carryOver(byte[] stored, byte[] known, byte[] written, int unknownCount) {
        try {
            JsonNode storedTree = parse(stored);
            JsonNode knownTree = parse(known);
            if (count(storedTree, knownTree) < unknownCount) { // as below a renamed field
                throw cannotKeep("their place in the row is unclear");
            }
            JsonNode result = parse(written);
            copy(storedTree, knownTree, result);
            return TREES.writeValueAsBytes(result);
        } catch (IOException e) {
            throw new IllegalArgumentException("Cannot keep the row's unknown fields: " + e.getMessage(), e);
        }
    }

    private boolean isUnknown(String name, JsonNode known) {
        return known.isObject() && !known.has(name) && names.contains(name);
    }

    /** Returns how many unknown fields have a place that {@link #copy} can find. */
    private int count(JsonNode stored, JsonNode known) {
        int count = 0;
        for (Map.Entry<String, JsonNode> field : stored.properties()) {
            String name = field.getKey();
            count += isUnknown(name, known) ? 1 : count(field.getValue(), known.path(name));
        }
        if (areParallelLists(stored, known)) {
            for (int i = 0; i < stored.size(); i++) {
                count += count(stored.get(i), known.get(i));
            }
        }
        return count;
    }

    private static boolean areParallelLists(JsonNode stored, JsonNode known) {
        return stored.isArray() && known.isArray() && stored.size() == known.size();
    }

    /** A part that the handler has removed takes its unknown fields with it, as a removed row does. */
    private void copy(JsonNode stored, JsonNode known, JsonNode written) {
        if (written instanceof ObjectNode object) {
            for (Map.Entry<String, JsonNode> field : stored.properties()) {
                String name = field.getKey();
                if (isUnknown(name, known)) {
                    object.putIfAbsent(name, field.getValue());
                    copiedCount++;
                } else {
                    copy(field.getValue(), known.path(name), object.path(name));
                }
            }
        } else if (written.isArray() && areParallelLists(stored, known)) {
            copyElements(stored, known, written);
        }
    }

    private void copyElements(JsonNode stored, JsonNode known, JsonNode written) {
        Map<JsonNode, Deque<Integer>> unmatched = new HashMap<>();
        for (int i = 0; i < known.size(); i++) {
            unmatched.computeIfAbsent(known.get(i), any -> new ArrayDeque<>()).add(i);
        }
        boolean hasNewElement = false;
        Map<JsonNode, JsonNode> lastMatched = new HashMap<>();
        for (JsonNode element : written) {
            Deque<Integer> positions = unmatched.get(element);
            if (positions == null || positions.isEmpty()) {
                hasNewElement = true;
                continue;
            }
            int position = positions.remove();
            lastMatched.put(known.get(position), stored.get(position));
            copy(stored.get(position), known.get(position), element);
        }
        for (Deque<Integer> positions : unmatched.values()) {
            for (int position : positions) {
                JsonNode twin = lastMatched.get(known.get(position));
                boolean mayRemain = hasNewElement || (twin != null && !twin.equals(stored.get(position)));
                if (mayRemain && count(stored.get(position), known.get(position)) > 0) {
                    throw cannotKeep("at least one is in an element of a list, which the handler may have changed");
                }
            }
        }
    }

    IllegalArgumentException cannotKeep(String reason) {
        return new IllegalArgumentException("The row has fields that this release does not know, " + names + ", and "
                + reason
                + ". Retry once all members have the release that wrote them. If no running release uses such a field,"
                + " name it in @JsonIgnoreProperties.");
    }

    private static JsonNode parse(byte[] json) throws IOException {
        try (JsonParser in = TREES.createParser(json)) {
            in.nextToken();
            return parse(in);
        }
    }

    /** Keeps the text of each number, which Jackson's own trees would round. */
    private static JsonNode parse(JsonParser in) throws IOException {
        if (in.currentToken() == JsonToken.START_OBJECT) {
            ObjectNode object = TREES.createObjectNode();
            for (String name = in.nextFieldName(); name != null; name = in.nextFieldName()) {
                in.nextToken();
                object.set(name, parse(in));
            }
            return object;
        }
        if (in.currentToken() == JsonToken.START_ARRAY) {
            ArrayNode array = TREES.createArrayNode();
            for (in.nextToken(); in.currentToken() != JsonToken.END_ARRAY; in.nextToken()) {
                array.add(parse(in));
            }
            return array;
        }
        if (in.currentToken() == JsonToken.VALUE_STRING) {
            return TREES.getNodeFactory().textNode(in.getText());
        }
        return TREES.getNodeFactory().rawValueNode(new RawValue(in.getText()));
    }
}

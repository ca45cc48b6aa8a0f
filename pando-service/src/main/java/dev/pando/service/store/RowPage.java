package dev.pando.service.store;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The result of a {@link Browse}, which is bounded in rows and in size. Not thread-safe. */
public final class RowPage {
    /** How many characters a row has before its values are truncated, with {@link Browse#wholeValues}. */
    public static final int MAX_WHOLE_ROW_LENGTH = 4 << 20;

    /** Otherwise, a longer value is truncated. */
    private static final int MAX_CELL_LENGTH = 32 << 10;

    /** A page ends with the row that reaches this many characters. */
    private static final int MAX_LENGTH = 256 << 10;

    /** What remains of each value once the page, or a row of whole values, has reached its size. */
    private static final int LAST_CELL_LENGTH = 100;

    private static final JsonNodeFactory NODES = JsonNodeFactory.instance;

    private final ObjectNode json = NODES.objectNode();
    private final ArrayNode rows;
    private final int limit;
    private final boolean hasWholeValues;
    private long length;
    private long lengthBeforeRow;

    public RowPage(List<String> columns, int limit) {
        this(columns, limit, /* hasWholeValues= */ false);
    }

    public RowPage(List<String> columns, int limit, boolean hasWholeValues) {
        columns.forEach(json.putArray("columns")::add);
        this.rows = json.putArray("rows");
        this.limit = limit;
        this.hasWholeValues = hasWholeValues;
        json.put("more", false).putNull("next");
    }

    public boolean isFull() {
        return rows.size() >= limit || length >= MAX_LENGTH;
    }

    public int size() {
        return rows.size();
    }

    public void beginRow() {
        rows.addArray();
        lengthBeforeRow = length;
    }

    /** Returns the length beyond which the next value is truncated. */
    public int maxCellLength() {
        if (hasWholeValues) {
            long rowLength = length - lengthBeforeRow;
            return (int) Math.max(MAX_WHOLE_ROW_LENGTH - rowLength, LAST_CELL_LENGTH);
        }
        return length < MAX_LENGTH ? MAX_CELL_LENGTH : LAST_CELL_LENGTH;
    }

    /** Adds a value to the last row: null, a number, a text or a blob. */
    public void addCell(@Nullable Object value) {
        int maxLength = maxCellLength();
        if (value instanceof String text) {
            addCell(text.length() <= maxLength ? NODES.textNode(text) : truncated(text, maxLength));
        } else if (value instanceof byte[] blob) {
            byte[] start = Arrays.copyOf(blob, Math.min(blob.length, maxLength));
            addCell(NODES.objectNode()
                    .put("base64", Base64.getEncoder().encodeToString(start))
                    .put("length", blob.length));
        } else if (value instanceof Double real) {
            addCell(NODES.numberNode(real));
        } else {
            addCell(value == null ? NODES.nullNode() : NODES.numberNode(((Number) value).longValue()));
        }
    }

    /** Adds a text to the last row. The caller bounds its size. */
    public void addWholeText(String text) {
        addCell(NODES.textNode(text));
    }

    /** Adds a value to the last row. The caller bounds its size. */
    public void addCell(JsonNode value) {
        length += value.toString().length();
        ((ArrayNode) rows.get(rows.size() - 1)).add(value);
    }

    private static JsonNode truncated(String text, int maxLength) {
        int end = Character.isHighSurrogate(text.charAt(maxLength - 1)) ? maxLength - 1 : maxLength;
        return NODES.objectNode().put("truncated", text.substring(0, end)).put("length", text.length());
    }

    /**
     * Notes that more rows follow.
     *
     * @param position where a request for them continues; null if none can
     */
    public void next(@Nullable String position) {
        json.put("more", true).put("next", position);
    }

    /** Notes the columns that a prefix searches, in their order. */
    public void keyColumns(List<String> names) {
        names.forEach(json.putArray("keyColumns")::add);
    }

    public boolean hasMore() {
        return json.path("more").asBoolean();
    }

    /** Notes the position before which a request for the earlier rows continues. */
    public void previous(String position) {
        json.put("previous", position);
    }

    /**
     * Puts the rows of a table in ascending order, and notes the positions of the neighbouring pages.
     *
     * @param first the position at the row that was added first
     * @param last the position at the row that was added last
     * @param hasFurther whether more rows lie in the request's direction
     */
    public void link(Browse request, String first, String last, boolean hasFurther) {
        if (request.isBackward()) {
            reverseRows();
            next(first);
        } else if (!request.position().isEmpty()) {
            previous(first);
        }
        if (hasFurther && request.isBackward()) {
            previous(last);
        } else if (hasFurther) {
            next(last);
        }
    }

    private void reverseRows() {
        List<JsonNode> all = new ArrayList<>();
        rows.forEach(all::add);
        Collections.reverse(all);
        rows.removeAll().addAll(all);
    }

    public ObjectNode json() {
        return json;
    }
}

package dev.pando.service.tables;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pando.service.rows.KeyCodec;
import dev.pando.service.rows.Row;
import dev.pando.service.rows.Rows;
import dev.pando.service.rows.StoredKey;
import dev.pando.service.rows.TableCodec;
import dev.pando.service.store.Browse;
import dev.pando.service.store.RowPage;
import dev.pando.service.tools.ExactJson;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;

/**
 * Lists the rows of tables as they are stored, so it also shows those that this release cannot decode. It
 * visits no row that it does not return, and so needs no timeout. Thread-safe.
 */
record TableBrowser(Map<String, TableCodec<?, ?>> codecs) {
    /** A deeper value is listed as text, because a page adds levels to it, and parsers limit those. */
    private static final int MAX_DEPTH = 100;

    RowPage browse(Browse request, Rows rows) {
        return switch (request.kind()) {
            case TABLES -> names(request.limit());
            case ROWS -> rowsOf(request, rows);
            case FILE -> throw Browse.noFile();
            case SQL ->
                throw new IllegalArgumentException(
                        "The service keeps its data in tables, which run no SQL. List a table's rows instead.");
        };
    }

    private RowPage names(int limit) {
        RowPage page = new RowPage(List.of("table"), limit);
        for (String name : new TreeSet<>(codecs.keySet())) {
            page.beginRow();
            page.addCell(name);
        }
        return page;
    }

    private RowPage rowsOf(Browse request, Rows rows) {
        TableCodec<?, ?> codec = codecs.get(request.text());
        if (codec == null) {
            throw new IllegalArgumentException("The service has no such table. Its tables: "
                    + String.join(", ", new TreeSet<>(codecs.keySet())) + ".");
        }
        byte[] prefix = codec.keys().encodeTypedPrefix(request.prefix());
        byte[] position = positionOf(request, prefix);
        Iterator<Row> found = request.isBackward()
                ? rows.scan(prefix, position, /* isDescending= */ true)
                : rows.scan(position, KeyCodec.endOf(prefix), /* isDescending= */ false);
        RowPage page = new RowPage(List.of("key", "value"), request.limit(), request.wholeValues());
        List<byte[]> keys = new ArrayList<>();
        while (found.hasNext() && !page.isFull()) {
            Row row = found.next();
            add(row, page);
            keys.add(row.key());
        }
        if (!keys.isEmpty()) {
            page.link(
                    request,
                    positionAt(keys.get(0), /* isAbove= */ request.isBackward()),
                    positionAt(keys.get(keys.size() - 1), /* isAbove= */ !request.isBackward()),
                    found.hasNext());
        }
        return page;
    }

    /** A position is the lowest key that lies after it. */
    private static String positionAt(byte[] key, boolean isAbove) {
        return Base64.getUrlEncoder()
                .withoutPadding()
                .encodeToString(Arrays.copyOf(key, key.length + (isAbove ? 1 : 0)));
    }

    private static byte[] positionOf(Browse request, byte[] prefix) {
        if (request.position().isEmpty()) {
            return prefix;
        }
        byte[] key;
        try {
            key = Base64.getUrlDecoder().decode(request.position());
        } catch (IllegalArgumentException e) {
            throw request.invalidPosition();
        }
        if (key.length < prefix.length || !Arrays.equals(key, 0, prefix.length, prefix, 0, prefix.length)) {
            throw request.invalidPosition();
        }
        return key;
    }

    private static boolean isDeep(JsonNode value) {
        List<JsonNode> level = List.of(value);
        for (int depth = 0; depth < MAX_DEPTH && !level.isEmpty(); depth++) {
            List<JsonNode> below = new ArrayList<>();
            level.forEach(node -> node.forEach(below::add));
            level = below;
        }
        return !level.isEmpty();
    }

    private static void add(Row row, RowPage page) {
        page.beginRow();
        boolean fits = row.value().length <= page.maxCellLength();
        page.addCell(ExactJson.treeOf(StoredKey.decode(row.key()).value()));
        JsonNode value = fits ? ExactJson.parse(row.value()) : null;
        if (value != null && !isDeep(value)) {
            page.addCell(value);
        } else {
            page.addCell(new String(row.value(), UTF_8));
        }
    }
}

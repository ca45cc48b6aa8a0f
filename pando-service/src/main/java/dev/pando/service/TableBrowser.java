package dev.pando.service;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.pando.service.store.Browse;
import dev.pando.service.store.RowPage;
import dev.pando.service.tables.KeyCodec;
import dev.pando.service.tables.Row;
import dev.pando.service.tables.Rows;
import dev.pando.service.tables.StoredKey;
import dev.pando.service.tools.ExactJson;
import java.util.Arrays;
import java.util.Base64;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;

/**
 * Lists the rows of {@link Tables} as they are stored, so it also shows those that this release cannot decode. It
 * visits no row that it does not return, and so needs no timeout. Thread-safe.
 */
record TableBrowser(Map<String, TableCodec<?, ?>> codecs) {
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
        Iterator<Row> found = rows.scan(firstKey(request, prefix), KeyCodec.endOf(prefix), /* isDescending= */ false);
        RowPage page = new RowPage(List.of("key", "value"), request.limit());
        while (found.hasNext()) {
            Row row = found.next();
            if (page.isFull()) {
                page.next(Base64.getUrlEncoder().withoutPadding().encodeToString(row.key()));
                break;
            }
            add(row, page);
        }
        return page;
    }

    private static byte[] firstKey(Browse request, byte[] prefix) {
        if (request.after().isEmpty()) {
            return prefix;
        }
        byte[] key;
        try {
            key = Base64.getUrlDecoder().decode(request.after());
        } catch (IllegalArgumentException e) {
            throw request.invalidPosition();
        }
        if (key.length < prefix.length || !Arrays.equals(key, 0, prefix.length, prefix, 0, prefix.length)) {
            throw request.invalidPosition();
        }
        return key;
    }

    private static void add(Row row, RowPage page) {
        page.beginRow();
        page.addCell(ExactJson.treeOf(StoredKey.decode(row.key()).value()));
        if (row.value().length <= RowPage.MAX_CELL_LENGTH) {
            page.addCell(ExactJson.parse(row.value()));
        } else {
            page.addCell(new String(row.value(), UTF_8));
        }
    }
}

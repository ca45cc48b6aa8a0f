package dev.pando.service.tables;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.pando.service.agenda.AgendaRows;
import dev.pando.service.rows.KeyCodec;
import dev.pando.service.rows.Row;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Keeps an agenda in a table that no application can declare. One thread uses it. */
record TableAgenda(TableReader transaction) implements AgendaRows {
    private static final KeyCodec<String> KEYS = new KeyCodec<>("@agenda", String.class);

    @Override
    public @Nullable String get(String key) {
        transaction.requireUsable();
        byte[] value = transaction.rows().get(KEYS.encode(key));
        return value == null ? null : new String(value, UTF_8);
    }

    @Override
    public void put(String key, String json) {
        ((TableWriter) transaction).writeOwn(KEYS.encode(key), json.getBytes(UTF_8));
    }

    @Override
    public void putEvenIfFull(String key, String json) {
        ((TableWriter) transaction).writeBeyondBudget(KEYS.encode(key), json.getBytes(UTF_8));
    }

    @Override
    public void remove(String key) {
        ((TableWriter) transaction).writeOwn(KEYS.encode(key), Row.DELETED);
    }

    @Override
    public List<Map.Entry<String, String>> list(String from, String to, int limit) {
        transaction.requireUsable();
        List<Map.Entry<String, String>> found = new ArrayList<>();
        if (from.compareTo(to) >= 0) {
            return found;
        }
        long chars = 0;
        Iterator<Row> rows = transaction.scanRows(KEYS.encode(from), KEYS.encode(to), /* isDescending= */ false);
        while (found.size() < limit && chars < MAX_LISTED_CHARS && rows.hasNext()) {
            Row row = rows.next();
            chars += row.value().length;
            found.add(Map.entry(KEYS.decode(row.key()), new String(row.value(), UTF_8)));
        }
        return found;
    }
}

package dev.pando.sqlite.internal.files;

import dev.pando.service.store.Records;
import dev.pando.sqlite.internal.connection.Link;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The table {@code pando_records}, which holds a service's own data. One thread uses it at a time. */
public final class RecordTable implements Records {
    private final Link link;
    private final Runnable begin;

    /** @param begin makes sure that a transaction is open; the owner commits it */
    public RecordTable(Link link, Runnable begin) {
        this.link = link;
        this.begin = begin;
        link.run("CREATE TABLE IF NOT EXISTS pando_records (name TEXT PRIMARY KEY, value BLOB) WITHOUT ROWID");
    }

    @Override
    public byte @Nullable [] read(String name) {
        List<byte[]> values =
                link.query("SELECT value FROM pando_records WHERE name = ?", row -> row.getBytes(1), name);
        return values.isEmpty() ? null : values.get(0);
    }

    @Override
    public List<String> list(String from, int limit) {
        String sql = "SELECT name FROM pando_records WHERE name >= ? ORDER BY name LIMIT ?";
        return link.query(sql, row -> row.getString(1), from, limit);
    }

    @Override
    public void write(Map<String, byte[]> written, List<String> deleted) {
        begin.run();
        new TreeMap<>(written)
                .forEach((name, value) -> link.run("REPLACE INTO pando_records VALUES (?, ?)", name, value));
        deleted.forEach(name -> link.run("DELETE FROM pando_records WHERE name = ?", name));
    }
}

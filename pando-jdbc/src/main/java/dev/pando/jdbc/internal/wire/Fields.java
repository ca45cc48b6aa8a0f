package dev.pando.jdbc.internal.wire;

import dev.pando.sqlite.internal.jdbc.Backend;
import dev.pando.sqlite.internal.jdbc.Rows;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Encodes the compound fields of requests and responses. Stateless. */
public final class Fields {
    /** SQLite's largest possible limit on the columns of a result. */
    private static final int MAX_COLUMNS = 32_767;

    private static final int MAX_OPTIONS = 200;

    private Fields() {}

    public static void putColumns(List<Rows.Column> columns, ValueWriter out) throws IOException {
        out.putInt(columns.size());
        for (Rows.Column column : columns) {
            out.putText(column.name());
            out.putText(column.table());
            out.putOptionalText(column.declaredType());
            out.putInt(column.nullability());
            out.putFlag(column.isAutoIncrement());
        }
    }

    public static List<Rows.Column> columns(ValueReader in) throws IOException {
        int count = in.count(MAX_COLUMNS);
        List<Rows.Column> columns = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            columns.add(new Rows.Column(in.text(), in.text(), in.optionalText(), in.getInt(), in.flag()));
        }
        return columns;
    }

    public static void putCounters(Backend.Counters counters, ValueWriter out) throws IOException {
        out.putLong(counters.lastRowId());
        out.putLong(counters.changedRows());
        out.putLong(counters.totalChanges());
    }

    public static Backend.Counters counters(ValueReader in) throws IOException {
        return new Backend.Counters(in.getLong(), in.getLong(), in.getLong());
    }

    public static void putOptions(Map<String, String> options, ValueWriter out) throws IOException {
        out.putInt(options.size());
        for (Map.Entry<String, String> option : new TreeMap<>(options).entrySet()) {
            out.putText(option.getKey());
            out.putText(option.getValue());
        }
    }

    public static Map<String, String> options(ValueReader in) throws IOException {
        Map<String, String> options = new TreeMap<>();
        for (int left = in.count(MAX_OPTIONS); left > 0; left--) {
            options.put(in.text(), in.text());
        }
        return options;
    }

    /** Reads the values of a statement's parameters. */
    public static List<@Nullable Object> parameters(ValueReader in) throws IOException {
        List<@Nullable Object> values = in.row();
        for (Object value : values) {
            if (value instanceof Rows.StoredText) {
                throw new IOException("A parameter is not valid UTF-8.");
            }
        }
        return values;
    }
}

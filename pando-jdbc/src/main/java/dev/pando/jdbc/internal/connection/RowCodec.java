package dev.pando.jdbc.internal.connection;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.pando.sqlite.internal.jdbc.Rows;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Encodes a row of {@link Rows} for a {@link ResultFile}. No such file outlives its process. Stateless. */
final class RowCodec {
    private static final int NULL = 0;
    private static final int INTEGER = 1;
    private static final int REAL = 2;
    private static final int TEXT = 3;
    private static final int STORED_TEXT = 4;
    private static final int BLOB = 5;

    private RowCodec() {}

    static void write(List<@Nullable Object> row, DataOutput out) throws IOException {
        out.writeShort(row.size()); // SQLite allows at most 32,767 columns
        for (Object value : row) {
            writeValue(value, out);
        }
    }

    private static void writeValue(@Nullable Object value, DataOutput out) throws IOException {
        switch (value) {
            case null -> out.writeByte(NULL);
            case Long integer -> {
                out.writeByte(INTEGER);
                out.writeLong(integer);
            }
            case Double real -> {
                out.writeByte(REAL);
                out.writeDouble(real);
            }
            case String text -> {
                out.writeByte(TEXT);
                writeBytes(text.getBytes(UTF_8), out);
            }
            case Rows.StoredText stored -> {
                out.writeByte(STORED_TEXT);
                writeBytes(stored.text().getBytes(UTF_8), out);
                writeBytes(stored.bytes(), out);
            }
            case byte[] blob -> {
                out.writeByte(BLOB);
                writeBytes(blob, out);
            }
            default -> throw new IllegalArgumentException("SQLite has no values of " + value.getClass() + ".");
        }
    }

    private static void writeBytes(byte[] bytes, DataOutput out) throws IOException {
        out.writeInt(bytes.length);
        out.write(bytes);
    }

    static List<@Nullable Object> read(DataInput in) throws IOException {
        int size = in.readShort();
        List<@Nullable Object> row = new ArrayList<>(size);
        for (int i = 0; i < size; i++) {
            row.add(readValue(in));
        }
        return row;
    }

    private static @Nullable Object readValue(DataInput in) throws IOException {
        int type = in.readByte();
        return switch (type) {
            case NULL -> null;
            case INTEGER -> Long.valueOf(in.readLong());
            case REAL -> Double.valueOf(in.readDouble());
            case TEXT -> readText(in);
            case STORED_TEXT -> new Rows.StoredText(readText(in), readBytes(in));
            case BLOB -> readBytes(in);
            default -> throw new IOException("A value has the unknown type " + type + ".");
        };
    }

    private static String readText(DataInput in) throws IOException {
        return new String(readBytes(in), UTF_8);
    }

    private static byte[] readBytes(DataInput in) throws IOException {
        byte[] bytes = new byte[in.readInt()];
        in.readFully(bytes);
        return bytes;
    }
}

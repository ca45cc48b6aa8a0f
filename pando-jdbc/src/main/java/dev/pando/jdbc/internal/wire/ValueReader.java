package dev.pando.jdbc.internal.wire;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.pando.sqlite.internal.jdbc.Rows;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Reads what a {@link ValueWriter} has written. The bytes may come from an untrusted peer, so an invalid field throws an
 * {@link IOException}, and no declared length is allocated without permission. Not thread-safe.
 */
public final class ValueReader {
    /** The limit of sqlite-jdbc on the length of a value. */
    private static final int MAX_LENGTH = 1_000_000_000;

    /** The limit of sqlite-jdbc on the parameters of a statement, which exceeds that on columns. */
    private static final int MAX_VALUES = 250_000;

    /** An estimate of the objects around one value. */
    private static final int VALUE_BYTES = 32;

    private static final byte[] EMPTY = {};

    private final Source source;
    private final LongPredicate mayAllocate;
    private ByteBuffer block = ByteBuffer.wrap(EMPTY);

    /** Returns the next block, and waits for it if necessary. */
    public interface Source {
        byte[] read() throws IOException;
    }

    public ValueReader(Source source) {
        this(source, _ -> true);
    }

    /**
     * @param mayAllocate asked with the size of each text, blob and row. If it returns false, the reader skips that
     *     field and returns an empty one, so that the caller can read on to the end of the message and reject it
     */
    public ValueReader(Source source, LongPredicate mayAllocate) {
        this.source = source;
        this.mayAllocate = mayAllocate;
    }

    public boolean flag() throws IOException {
        return field(1).get() != 0;
    }

    /** @param values the constants of an enum, in their order */
    public <E extends Enum<E>> E constant(List<E> values) throws IOException {
        int code = Byte.toUnsignedInt(field(1).get());
        if (code >= values.size()) {
            String type = values.getFirst().getDeclaringClass().getSimpleName();
            throw new IOException("The code " + code + " is no known " + type + ".");
        }
        return values.get(code);
    }

    public int getInt() throws IOException {
        return field(Integer.BYTES).getInt();
    }

    /** Reads an int that must be from 0 to a limit. */
    public int count(int max) throws IOException {
        int count = getInt();
        if (count < 0 || count > max) {
            throw new IOException("A field has the value " + count + ", but must be from 0 to " + max + ".");
        }
        return count;
    }

    public long getLong() throws IOException {
        return field(Long.BYTES).getLong();
    }

    public byte[] bytes() throws IOException {
        int length = count(MAX_LENGTH);
        boolean isKept = mayAllocate.test(length);
        byte[] bytes = isKept ? new byte[length] : EMPTY;
        int offset = 0;
        while (offset < length) {
            int part = Math.min(field(1).remaining(), length - offset);
            if (isKept) {
                block.get(bytes, offset, part);
            } else {
                block.position(block.position() + part);
            }
            offset += part;
        }
        return bytes;
    }

    public String text() throws IOException {
        return new String(bytes(), UTF_8);
    }

    public @Nullable String optionalText() throws IOException {
        boolean isPresent = flag();
        return isPresent ? text() : null;
    }

    /** Returns the values of {@link Rows}. */
    public List<@Nullable Object> row() throws IOException {
        int size = count(MAX_VALUES);
        boolean isKept = mayAllocate.test((long) size * VALUE_BYTES);
        List<@Nullable Object> row = new ArrayList<>(isKept ? size : 0);
        for (int i = 0; i < size; i++) {
            Object value = value();
            if (isKept) {
                row.add(value);
            }
        }
        return row;
    }

    private @Nullable Object value() throws IOException {
        byte type = field(1).get();
        return switch (type) {
            case ValueWriter.NULL -> null;
            case ValueWriter.INTEGER -> Long.valueOf(getLong());
            case ValueWriter.REAL -> Double.valueOf(field(Double.BYTES).getDouble());
            case ValueWriter.TEXT -> new Rows.Utf8(bytes()).decode();
            case ValueWriter.STORED_TEXT -> {
                byte[] stored = bytes();
                yield new Rows.StoredText(text(), stored);
            }
            case ValueWriter.BLOB -> bytes();
            default -> throw new IOException("A value has the unknown type " + type + ".");
        };
    }

    private ByteBuffer field(int bytes) throws IOException {
        if (!block.hasRemaining()) {
            block = ByteBuffer.wrap(source.read());
        }
        if (block.remaining() < bytes) {
            throw new IOException("A block ends within a number.");
        }
        return block;
    }
}

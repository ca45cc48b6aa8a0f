package dev.pando.jdbc.internal.wire;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.pando.sqlite.internal.jdbc.Rows;
import dev.pando.transport.Packet;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Encodes numbers, texts and rows into blocks, for a result file or a session. A stream's call for each value would cost
 * more than SQLite's own work. A text or a blob may span blocks, but a number never does. Not thread-safe.
 */
public final class ValueWriter {
    static final byte NULL = 0;
    static final byte INTEGER = 1;
    static final byte REAL = 2;
    static final byte TEXT = 3;
    static final byte STORED_TEXT = 4;
    static final byte BLOB = 5;

    private final Sink sink;
    private final ByteBuffer block = ByteBuffer.allocate(Packet.Sql.MAX_BYTES);

    private long flushedBytes;

    /** Takes the first bytes of an array, which is reused after the call. */
    public interface Sink {
        void write(byte[] block, int length) throws IOException;
    }

    public ValueWriter(Sink sink) {
        this.sink = sink;
    }

    public void putFlag(boolean value) throws IOException {
        reserve(1).put((byte) (value ? 1 : 0));
    }

    /** Writes the position of a constant, so an enum that crosses the network may only grow at its end. */
    @SuppressWarnings("EnumOrdinal")
    public void putConstant(Enum<?> value) throws IOException {
        reserve(1).put((byte) value.ordinal());
    }

    public void putInt(int value) throws IOException {
        reserve(Integer.BYTES).putInt(value);
    }

    public void putLong(long value) throws IOException {
        reserve(Long.BYTES).putLong(value);
    }

    public void putBytes(byte[] bytes) throws IOException {
        putInt(bytes.length);
        int offset = 0;
        while (offset < bytes.length) {
            int length = Math.min(reserve(1).remaining(), bytes.length - offset);
            block.put(bytes, offset, length);
            offset += length;
        }
    }

    public void putText(String text) throws IOException {
        putBytes(text.getBytes(UTF_8));
    }

    public void putOptionalText(@Nullable String text) throws IOException {
        putFlag(text != null);
        if (text != null) {
            putText(text);
        }
    }

    /** @param row has the values of {@link Rows}, or {@link Rows.Utf8} */
    public void putRow(List<? extends @Nullable Object> row) throws IOException {
        putInt(row.size());
        for (Object value : row) {
            putValue(value);
        }
    }

    private void putValue(@Nullable Object value) throws IOException {
        switch (value) {
            case null -> reserve(1).put(NULL);
            case Long integer -> reserve(1 + Long.BYTES).put(INTEGER).putLong(integer);
            case Double real -> reserve(1 + Double.BYTES).put(REAL).putDouble(real);
            case Rows.Utf8 text -> putTyped(TEXT, text.bytes());
            case String text -> putTyped(TEXT, text.getBytes(UTF_8));
            case Rows.StoredText stored -> {
                putTyped(STORED_TEXT, stored.bytes());
                putText(stored.text());
            }
            case byte[] blob -> putTyped(BLOB, blob);
            default -> throw new IllegalArgumentException("SQLite has no values of " + value.getClass() + ".");
        }
    }

    private void putTyped(byte type, byte[] bytes) throws IOException {
        reserve(1).put(type);
        putBytes(bytes);
    }

    private ByteBuffer reserve(int bytes) throws IOException {
        if (block.remaining() < bytes) {
            flush();
        }
        return block;
    }

    /** Returns how many bytes have been put so far. */
    public long position() {
        return flushedBytes + block.position();
    }

    public int unflushedBytes() {
        return block.position();
    }

    /** Ends the current block, unless it is empty. */
    public void flush() throws IOException {
        int length = block.position();
        block.clear();
        if (length > 0) {
            flushedBytes += length;
            sink.write(block.array(), length);
        }
    }
}

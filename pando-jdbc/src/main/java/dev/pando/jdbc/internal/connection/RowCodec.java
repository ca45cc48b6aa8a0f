package dev.pando.jdbc.internal.connection;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.pando.sqlite.internal.jdbc.Rows;
import java.io.DataInput;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Encodes rows of {@link Rows} for a {@link ResultFile}, in blocks that each begin with their length. A stream's call
 * for each value would cost more than SQLite's own work. No such file outlives its process. Not thread-safe.
 */
final class RowCodec {
    private static final int BLOCK_BYTES = 64 << 10;

    private static final byte NULL = 0;
    private static final byte INTEGER = 1;
    private static final byte REAL = 2;
    private static final byte TEXT = 3;
    private static final byte STORED_TEXT = 4;
    private static final byte BLOB = 5;

    private RowCodec() {}

    /** Writes rows. A block ends between two fields, so a large value has a block of its own. */
    static final class Writer {
        private final OutputStream out;
        private final ByteBuffer block = ByteBuffer.allocate(BLOCK_BYTES);

        Writer(OutputStream out) {
            this.out = out;
        }

        void write(List<@Nullable Object> row) throws IOException {
            reserve(Integer.BYTES).putInt(row.size());
            for (Object value : row) {
                writeValue(value);
            }
        }

        private void writeValue(@Nullable Object value) throws IOException {
            switch (value) {
                case null -> reserve(1).put(NULL);
                case Long integer -> reserve(1 + Long.BYTES).put(INTEGER).putLong(integer);
                case Double real -> reserve(1 + Double.BYTES).put(REAL).putDouble(real);
                case String text -> writeBytes(TEXT, text.getBytes(UTF_8));
                case Rows.StoredText stored -> {
                    writeBytes(STORED_TEXT, stored.text().getBytes(UTF_8));
                    writeBytes(BLOB, stored.bytes());
                }
                case byte[] blob -> writeBytes(BLOB, blob);
                default -> throw new IllegalArgumentException("SQLite has no values of " + value.getClass() + ".");
            }
        }

        private void writeBytes(byte type, byte[] bytes) throws IOException {
            reserve(1 + Integer.BYTES).put(type).putInt(bytes.length);
            if (bytes.length <= BLOCK_BYTES) {
                reserve(bytes.length).put(bytes);
            } else {
                flush();
                writeBlock(bytes, bytes.length);
            }
        }

        private ByteBuffer reserve(int bytes) throws IOException {
            if (block.remaining() < bytes) {
                flush();
            }
            return block;
        }

        void flush() throws IOException {
            writeBlock(block.array(), block.position());
            block.clear();
        }

        private void writeBlock(byte[] bytes, int length) throws IOException {
            if (length > 0) {
                out.write(ByteBuffer.allocate(Integer.BYTES).putInt(length).array());
                out.write(bytes, 0, length);
            }
        }
    }

    /** Reads the rows of a {@link Writer}. */
    static final class Reader {
        private final DataInput in;
        private ByteBuffer block = ByteBuffer.allocate(0);

        Reader(DataInput in) {
            this.in = in;
        }

        List<@Nullable Object> read() throws IOException {
            int size = nextField().getInt();
            List<@Nullable Object> row = new ArrayList<>(size);
            for (int i = 0; i < size; i++) {
                row.add(readValue());
            }
            return row;
        }

        private @Nullable Object readValue() throws IOException {
            byte type = nextField().get();
            return switch (type) {
                case NULL -> null;
                case INTEGER -> Long.valueOf(block.getLong());
                case REAL -> Double.valueOf(block.getDouble());
                case TEXT -> readText();
                case STORED_TEXT -> new Rows.StoredText(readText(), (byte[]) Objects.requireNonNull(readValue()));
                case BLOB -> readBytes();
                default -> throw new IOException("A value has the unknown type " + type + ".");
            };
        }

        private String readText() throws IOException {
            return new String(readBytes(), UTF_8);
        }

        private byte[] readBytes() throws IOException {
            int length = block.getInt();
            if (length > BLOCK_BYTES) {
                return readBlock();
            }
            byte[] bytes = new byte[length];
            if (length > 0) {
                nextField().get(bytes);
            }
            return bytes;
        }

        private ByteBuffer nextField() throws IOException {
            if (!block.hasRemaining()) {
                block = ByteBuffer.wrap(readBlock());
            }
            return block;
        }

        private byte[] readBlock() throws IOException {
            byte[] bytes = new byte[in.readInt()];
            in.readFully(bytes);
            return bytes;
        }
    }
}

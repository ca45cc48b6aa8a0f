package dev.pando.storage.snapshot.format;

import dev.pando.storage.checksum.Checksum;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/** The layout of a snapshot file after its header: content chunks, then an end marker, each with a chunk header. */
public final class ChunkFormat {
    /** The maximum uncompressed content of a chunk. */
    public static final int MAX_CONTENT_BYTES = 64 << 10;

    public static final int HEADER_BYTES = 20;

    /** The size of the end marker's body: the length and checksum of the whole content. */
    public static final int END_BYTES = Long.BYTES + Integer.BYTES;

    static final int STORED = 1;
    static final int DEFLATED = 2;
    static final int END = 3;

    private static final int CONTENT_LENGTH_AT = 4;
    private static final int KIND_AT = 8;
    private static final int NUMBER_AT = 12;
    private static final int CRC_AT = 16;

    private ChunkFormat() {}

    /**
     * A chunk header.
     *
     * @param length the number of stored bytes that follow
     * @param contentLength their uncompressed length; 0 for the end marker
     * @param number the chunk's number, from 0; for the end marker, the number of chunks
     */
    public record Header(int length, int contentLength, int kind, int number, int crc) {

        /** Returns whether the fields are consistent enough to read the chunk's body safely. */
        public boolean isPlausible() {
            return switch (kind) {
                case STORED -> length == contentLength && isContentLength();
                case DEFLATED -> length > 0 && length < contentLength && isContentLength();
                case END -> length == END_BYTES && contentLength == 0;
                default -> false;
            };
        }

        private boolean isContentLength() {
            return contentLength > 0 && contentLength <= MAX_CONTENT_BYTES;
        }
    }

    /** Writes a chunk header in front of a body that is already in the buffer. */
    public static void putHeader(ByteBuffer out, int at, int length, int contentLength, int kind, int number, long id) {
        out.putInt(at, length);
        out.putInt(at + CONTENT_LENGTH_AT, contentLength);
        out.putInt(at + KIND_AT, kind);
        out.putInt(at + NUMBER_AT, number);
        out.putInt(at + CRC_AT, crc(out, at, length, id));
    }

    public static Header header(ByteBuffer in, int at) {
        return new Header(
                in.getInt(at),
                in.getInt(at + CONTENT_LENGTH_AT),
                in.getInt(at + KIND_AT),
                in.getInt(at + NUMBER_AT),
                in.getInt(at + CRC_AT));
    }

    /**
     * Computes a chunk's checksum. It includes the snapshot ID, so a chunk of another snapshot never verifies, and the
     * chunk number, which fixes the chunk's position.
     */
    static int crc(ByteBuffer in, int at, int length, long id) {
        return new Checksum()
                .add(id)
                .add(in, at, CRC_AT)
                .add(in, at + HEADER_BYTES, length)
                .value();
    }

    /** Starts the checksum of the whole content with the header's checksum, which ties the end marker to one header. */
    static CRC32C contentCrc(int headerCrc) {
        CRC32C sum = new CRC32C();
        sum.update(ByteBuffer.allocate(Integer.BYTES).putInt(0, headerCrc));
        return sum;
    }
}

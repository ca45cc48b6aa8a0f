package dev.pando.storage.snapshot.format;

import dev.pando.storage.Disk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;
import java.util.zip.Deflater;

/** Writes a snapshot file sequentially, chunk by chunk, with an fsync every few MiB. Not thread-safe. */
public final class SnapshotOutput implements AutoCloseable {
    /**
     * The number of chunks stored uncompressed after one that compresses by less than a third. Data that compresses
     * poorly takes the longest to compress.
     */
    private static final int UNCOMPRESSED_CHUNKS = 15;

    /** The content beyond this size gets the {@link QuickDeflater}, because the JDK's would take seconds of CPU time. */
    private static final long TIGHTLY_COMPRESSED_BYTES = 8 << 20;

    private final Disk.File file;
    private final int syncBytes;
    private final long id;
    private final CRC32C contentCrc;
    private final Deflater deflater = new Deflater(Deflater.BEST_SPEED, true);

    /** The content of the chunk being built, after space for its header. */
    private final byte[] content = new byte[ChunkFormat.HEADER_BYTES + ChunkFormat.MAX_CONTENT_BYTES];

    private final byte[] deflated = new byte[QuickDeflater.outputBytesFor(content.length)];
    private final QuickDeflater quickDeflater = new QuickDeflater(deflated);
    private int filled;

    /** The number of chunks until compression is tried again. */
    private int chunksUntilCompression;

    private long contentBytes;
    private int chunks;
    private long position;
    private long syncedTo;

    /** @param syncBytes the number of bytes between fsyncs, which bounds how much any fsync has to flush */
    public SnapshotOutput(Disk.File file, SnapshotHeader header, int syncBytes) throws IOException {
        ByteBuffer encoded = header.encode();
        this.file = file;
        this.syncBytes = syncBytes;
        this.id = header.id();
        this.contentCrc = ChunkFormat.contentCrc(SnapshotHeader.crcIn(encoded));
        put(encoded);
    }

    public long position() {
        return position;
    }

    public void write(ByteBuffer source) throws IOException {
        while (source.hasRemaining()) {
            int length = Math.min(source.remaining(), ChunkFormat.MAX_CONTENT_BYTES - filled);
            source.get(content, ChunkFormat.HEADER_BYTES + filled, length);
            filled += length;
            if (filled == ChunkFormat.MAX_CONTENT_BYTES) {
                putChunk();
            }
        }
    }

    /** Writes the remaining content, the end marker and any manifest, then fsyncs. */
    public void finish(Manifest manifest) throws IOException {
        if (filled > 0) {
            putChunk();
        }
        ByteBuffer end = ByteBuffer.allocate(ChunkFormat.HEADER_BYTES + ChunkFormat.END_BYTES);
        end.putLong(ChunkFormat.HEADER_BYTES, contentBytes);
        end.putInt(ChunkFormat.HEADER_BYTES + Long.BYTES, (int) contentCrc.getValue());
        ChunkFormat.putHeader(end, 0, ChunkFormat.END_BYTES, 0, ChunkFormat.END, chunks, id);
        put(end);
        if (!manifest.items().isEmpty()) {
            put(manifest.asTrailer(id));
        }
        file.sync();
    }

    private void putChunk() throws IOException {
        contentCrc.update(content, ChunkFormat.HEADER_BYTES, filled);
        int deflatedLength = deflate();
        byte[] bytes = deflatedLength > 0 ? deflated : content;
        int length = deflatedLength > 0 ? deflatedLength : filled;
        ByteBuffer out = ByteBuffer.wrap(bytes, 0, ChunkFormat.HEADER_BYTES + length);
        ChunkFormat.putHeader(
                out, 0, length, filled, deflatedLength > 0 ? ChunkFormat.DEFLATED : ChunkFormat.STORED, chunks, id);
        put(out);
        chunks = Math.incrementExact(chunks);
        contentBytes += filled;
        filled = 0;
    }

    /** Compresses the chunk and returns its length; 0 if compression saves less than a tenth or is skipped. */
    private int deflate() {
        int limit = filled - (filled + 9) / 10;
        if (limit <= 0) {
            return 0;
        }
        if (chunksUntilCompression > 0) {
            chunksUntilCompression--;
            return 0;
        }
        int length = contentBytes < TIGHTLY_COMPRESSED_BYTES
                ? deflateTightly(limit)
                : quickDeflater.deflate(content, ChunkFormat.HEADER_BYTES, filled, limit);
        boolean compressesWell = length > 0 && length <= filled - filled / 3;
        chunksUntilCompression = compressesWell ? 0 : UNCOMPRESSED_CHUNKS;
        return length;
    }

    private int deflateTightly(int limit) {
        deflater.reset();
        deflater.setInput(content, ChunkFormat.HEADER_BYTES, filled);
        deflater.finish();
        int length = 0;
        while (!deflater.finished() && length < limit) {
            length += deflater.deflate(deflated, ChunkFormat.HEADER_BYTES + length, limit - length);
        }
        return deflater.finished() ? length : 0;
    }

    private void put(ByteBuffer bytes) throws IOException {
        int length = bytes.remaining();
        file.write(bytes, position);
        position += length;
        if (position - syncedTo >= syncBytes) {
            file.sync();
            syncedTo = position;
        }
    }

    @Override
    public void close() throws IOException {
        deflater.end();
        file.close();
    }
}

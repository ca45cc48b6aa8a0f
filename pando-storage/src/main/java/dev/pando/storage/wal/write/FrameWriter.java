package dev.pando.storage.wal.write;

import dev.pando.core.entry.Entries;
import dev.pando.core.entry.EntryRun;
import dev.pando.core.entry.LogEntry;
import dev.pando.storage.Disk;
import dev.pando.storage.wal.format.FrameHeader;
import dev.pando.storage.wal.format.FrameType;
import dev.pando.storage.wal.format.LastBlock;
import dev.pando.storage.wal.format.LogEnd;
import dev.pando.storage.wal.format.SegmentFile;
import dev.pando.storage.wal.format.SegmentKey;
import dev.pando.storage.wal.format.SegmentScanner;
import dev.pando.storage.wal.segment.ActiveSegment;
import dev.pando.storage.wal.segment.SegmentChain;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * Appends frames to the active segment. Collects them in one buffer, writes it with one call (more only if the frames
 * exceed the maximum buffer size), and publishes them to the {@link SegmentChain} after the fsync. Runs on the log
 * writer thread.
 *
 * <p>Writes are whole blocks ({@link Disk#openBlocks}). The used part of the last block is rewritten with the next
 * frames, and the rest of a block is padded with zeros, which it already contains.
 *
 * <p>The last block is rewritten from memory and never reread, so a read error cannot overwrite good data.
 */
final class FrameWriter {
    private static final int MAX_BUFFER_BYTES = 4 << 20;
    private static final int BLOCK_BYTES = Disk.BLOCK_BYTES;
    private static final byte[] ZEROS = new byte[BLOCK_BYTES];

    private final SegmentChain chain;

    /** Whether the direct buffer is borrowed for each batch, because the log is one of many. */
    private final boolean borrowsBuffer;

    /**
     * Its first byte corresponds to the start of a block. A direct, block-aligned buffer, or {@link #parked} between
     * the batches of a writer that borrows one.
     */
    private ByteBuffer buffer;

    /** A heap buffer for the used part of the last block. */
    private ByteBuffer parked = ByteBuffer.allocate(0);

    private ActiveSegment segment;

    /** The file offset of the buffer's first byte. */
    private long bufferOffset;

    /** The number of leading bytes in the buffer that are already in the file; less than a block. */
    private int written;

    /** The offset below which the segment is durable. */
    private long durableUpTo;

    private int lastCrc;
    private final ArrayList<Unsynced> unsynced = new ArrayList<>();

    private record Unsynced(FrameHeader header, long offset, LogEnd after, List<Long> configurations) {}

    /**
     * The fields of a frame header that do not come from its entries.
     *
     * @param firstIndex see {@link FrameHeader#firstIndex}
     * @param before the end of the log before {@code firstIndex}
     * @param commitIndex the known commit index
     * @param voteVersion the durable version of the vote file
     */
    record Context(long firstIndex, LogEnd before, long commitIndex, long voteVersion) {}

    /**
     * @param lastCrc the checksum of the segment's last frame, or of its header if it has no frames
     * @param lastBlock the block in which that frame ends
     */
    FrameWriter(SegmentChain chain, int lastCrc, LastBlock lastBlock, boolean borrowsBuffer) {
        this.borrowsBuffer = borrowsBuffer;
        this.chain = chain;
        this.segment = chain.active();
        this.durableUpTo = segment.index().endOffset();
        this.lastCrc = lastCrc;
        buffer = borrowsBuffer
                ? park(lastBlock.content())
                : WriteBuffers.allocate(WriteBuffers.MIN_BYTES).put(lastBlock.content());
        written = buffer.position();
        bufferOffset = durableUpTo - written;
    }

    /** Switches to a new segment. Everything written so far must be fsynced. */
    void moveTo(ActiveSegment next, int headerCrc) {
        segment = next;
        buffer.clear();
        written = 0;
        bufferOffset = next.firstFrame();
        durableUpTo = bufferOffset;
        lastCrc = headerCrc;
    }

    /** Returns the offset of the next frame. */
    long position() {
        return bufferOffset + buffer.position();
    }

    /** Returns the offset of the first completely unused block. */
    long nextBlock() {
        return SegmentFile.wholeBlocks(position());
    }

    long durableUpTo() {
        return durableUpTo;
    }

    int lastCrc() {
        return lastCrc;
    }

    boolean hasUnsynced() {
        return !unsynced.isEmpty();
    }

    void appendTruncation(Context context) throws IOException {
        append(FrameType.TRUNCATE, List.of(), FrameHeader.BYTES, context, context.before());
    }

    /**
     * Appends a frame with entries of one term, and returns the new end of the log.
     *
     * @param length the frame's size, for which space was reserved
     */
    LogEnd append(List<LogEntry> entries, int length, Context context) throws IOException {
        LogEnd after = LogEnd.of(entries.get(entries.size() - 1));
        append(FrameType.ENTRIES, entries, length, context, after);
        return after;
    }

    private void append(FrameType type, List<LogEntry> entries, int length, Context context, LogEnd after)
            throws IOException {
        if (!buffer.isDirect()) {
            buffer = WriteBuffers.borrow().put(buffer.flip());
        }
        SegmentKey key = segment.header().key();
        ensureCapacity(FrameHeader.BYTES
                + entries.size() * FrameHeader.plainBytes(key.encoding().omittedBytes()));
        long offset = position();
        int at = buffer.position();
        key.encoding().putDirectory(buffer.position(at + FrameHeader.BYTES), entries);
        FrameHeader header = new FrameHeader(
                type,
                length,
                entries.size(),
                buffer.position() - at - FrameHeader.BYTES,
                lastCrc,
                context.firstIndex(),
                entries.isEmpty() ? 0 : entries.get(0).term(),
                context.before().term(),
                context.before().timeMs(),
                durableUpTo,
                Math.min(context.commitIndex(), after.index()),
                context.voteVersion());
        lastCrc = header.encode(buffer, at, key, offset);
        for (EntryRun run : Entries.runsOf(entries)) {
            putBodies(run, key.encoding().omittedBytes());
        }
        if (position() != offset + length) {
            throw new IllegalStateException(
                    "A frame takes " + (position() - offset) + " bytes, but " + length + " were reserved for it.");
        }
        putPadding((int) (header.alignedLength() - length));
        unsynced.add(new Unsynced(header, offset, after, SegmentScanner.configurationsIn(entries)));
    }

    private void putBodies(EntryRun run, int omittedBytes) throws IOException {
        ensureCapacity(run.bytes() - run.size() * omittedBytes);
        if (omittedBytes == 0) {
            put(run, 0, run.bytes());
            return;
        }
        for (int at = 0; at < run.bytes(); at += run.lengthAt(at)) {
            put(run, at + omittedBytes, at + run.lengthAt(at));
        }
    }

    private void put(EntryRun run, int from, int to) throws IOException {
        int next = from + run.writeTo(buffer, from, to);
        while (next < to) {
            flush();
            next += run.writeTo(buffer, next, to);
        }
    }

    private void putPadding(int bytes) throws IOException {
        ensureCapacity(bytes);
        buffer.put(ZEROS, 0, bytes);
    }

    /** Makes space in the buffer: grows it up to its maximum size, then flushes it if that is not enough. */
    private void ensureCapacity(int bytes) throws IOException {
        if (bytes <= buffer.remaining()) {
            return;
        }
        long wanted = (long) buffer.position() + bytes;
        if (buffer.capacity() < MAX_BUFFER_BYTES) {
            long capacity = Math.max(SegmentFile.wholeBlocks(wanted), 2L * buffer.capacity());
            buffer = WriteBuffers.allocate((int) Math.min(MAX_BUFFER_BYTES, capacity))
                    .put(buffer.flip());
        }
        if (bytes > buffer.remaining()) {
            flush();
        }
    }

    /** Copies the used part of the last block to the heap. */
    private ByteBuffer park(ByteBuffer lastBlock) {
        if (parked.capacity() < lastBlock.remaining()) {
            parked = ByteBuffer.allocate(Math.min(BLOCK_BYTES, 2 * lastBlock.remaining()));
        }
        return parked.clear().put(lastBlock);
    }

    private void flush() throws IOException {
        int end = buffer.position();
        if (end == written) {
            return;
        }
        buffer.put(ZEROS, 0, (int) SegmentFile.wholeBlocks(end) - end);
        segment.file().file().write(buffer.flip(), bufferOffset);
        int lastBlock = end & -BLOCK_BYTES;
        written = end - lastBlock;
        bufferOffset += lastBlock;
        buffer.limit(end).position(lastBlock);
        buffer.compact();
    }

    /** Makes all frames durable, then visible to readers. */
    void sync() throws IOException {
        flush();
        segment.file().file().sync();
        durableUpTo = position();
        for (Unsynced frame : unsynced) {
            chain.apply(frame.header(), frame.offset(), frame.after(), frame.configurations());
        }
        unsynced.clear();
        if (borrowsBuffer && buffer.isDirect()) {
            ByteBuffer borrowed = buffer;
            buffer = park(borrowed.flip());
            WriteBuffers.giveBack(borrowed);
            unsynced.trimToSize();
        }
    }
}

package dev.pando.archive;

import dev.pando.ArchiveStore;
import dev.pando.core.encoding.Varint;
import dev.pando.core.entry.EntryKind;
import dev.pando.core.entry.LogEntry;
import dev.pando.core.entry.Proposal;
import dev.pando.core.membership.ClusterId;
import dev.pando.internal.Failures;
import java.io.BufferedOutputStream;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.Objects;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;

/**
 * The layout of a run, which is one gzip stream of the following. Integers are big-endian.
 *
 * <pre>
 *  0  8 bytes  "PANDORUN"
 *  8  u32      format: 1
 * 12  16 bytes the cluster's id
 * 28  u64      the first entry's index
 * 36  u8       flags: 1 if the cluster enforced an access policy, 2 if the dates are only upper bounds
 * 37           each entry as varints: its kind, its state machine, the differences of its term, time, date and
 *              sequence number from the previous entry's, its session XOR that entry's, and its payload's length.
 *              Its payload follows
 * </pre>
 *
 * <p>The checksums of the records are left out, because they do not compress. That of gzip covers the whole run.
 */
final class RunFormat {
    private static final byte[] MAGIC = "PANDORUN".getBytes(StandardCharsets.US_ASCII);
    private static final int FORMAT = 1;
    private static final int POLICY_ENFORCED = 1;
    private static final int INEXACT_DATES = 2;
    private static final int HEADER_BYTES = 37;
    private static final int MAX_FIELD_BYTES = 8 * Varint.MAX_BYTES;

    /** A run ends once it has either size, so that its writer and its readers can keep it in memory. */
    private static final int FULL_STORED_BYTES = 4 << 20;

    private static final int FULL_RECORD_BYTES = 32 << 20;
    static final int MAX_CONTENT_BYTES = 2 * FULL_RECORD_BYTES + LogEntry.MAX_PAYLOAD_BYTES;
    private static final int BUFFER_BYTES = 64 << 10;
    private static final long GROUP = 0;

    private RunFormat() {}

    /**
     * An entry with its date since the epoch.
     *
     * @param isExact false if the entry may have been written at any time since the last exact date
     */
    record Dated(LogEntry entry, long dateMs, boolean isExact) {}

    /** The content of a run. */
    record Run(List<Dated> entries, boolean isPolicyEnforced) {}

    /** The values from which an entry's differences count. */
    private record Fields(long term, long timeMs, long dateMs, long sequence, long session) {
        static final Fields NONE = new Fields(0, 0, 0, 0, 0);

        static Fields of(LogEntry entry, long dateMs) {
            return new Fields(entry.term(), entry.timeMs(), dateMs, entry.sequence(), entry.session());
        }
    }

    /** Builds one run in memory. Not thread-safe. */
    static final class Writer implements Closeable {
        private final ByteArrayOutputStream stored = new ByteArrayOutputStream();
        private final OutputStream out;
        private final ByteBuffer numbers = ByteBuffer.allocate(MAX_FIELD_BYTES);
        private final ClusterId cluster;
        private final Dated first;
        private final long earliestMs;
        private Dated last;
        private Fields previous = Fields.NONE;
        private long recordBytes;

        /** @param earliestMs the earliest date that the first entry may have */
        Writer(ClusterId cluster, boolean isPolicyEnforced, Dated first, long earliestMs) throws IOException {
            this.earliestMs = earliestMs;
            this.cluster = cluster;
            this.first = first;
            this.last = first;
            this.out = new BufferedOutputStream(new GZIPOutputStream(stored, BUFFER_BYTES), BUFFER_BYTES);
            ByteBuffer header = ByteBuffer.allocate(HEADER_BYTES).put(MAGIC).putInt(FORMAT);
            header.putLong(cluster.high())
                    .putLong(cluster.low())
                    .putLong(first.entry().index());
            int flags = (isPolicyEnforced ? POLICY_ENFORCED : 0) | (first.isExact() ? 0 : INEXACT_DATES);
            out.write(header.put((byte) flags).array());
            add(first);
        }

        /** Returns false if the run is full, or if the entry's date does not fit. A search relies on rising dates. */
        boolean accepts(Dated next) {
            return stored.size() < FULL_STORED_BYTES
                    && recordBytes < FULL_RECORD_BYTES
                    && next.dateMs() >= last.dateMs()
                    && next.isExact() == first.isExact();
        }

        @SuppressWarnings("ByteBufferBackingArray") // this class has allocated the buffer
        void add(Dated next) throws IOException {
            LogEntry entry = next.entry();
            numbers.clear();
            Varint.put(numbers, entry.kind().code());
            Varint.put(numbers, entry.machine());
            Varint.put(numbers, entry.term() - previous.term());
            Varint.put(numbers, entry.timeMs() - previous.timeMs());
            Varint.put(numbers, next.dateMs() - previous.dateMs());
            Varint.put(numbers, entry.sequence() - previous.sequence());
            Varint.put(numbers, entry.session() ^ previous.session());
            Varint.put(numbers, entry.payloadLength());
            out.write(numbers.array(), 0, numbers.position());
            out.write(entry.payload());
            previous = Fields.of(entry, next.dateMs());
            recordBytes += entry.length();
            last = next;
        }

        /** Ends the run, and stores it. */
        Piece putInto(ArchiveStore store) throws IOException {
            out.close();
            Piece.Last end = Piece.Last.of(last.entry(), last.dateMs());
            Piece run = new Piece(Piece.Kind.RUN, cluster, first.entry().index(), earliestMs, end, stored.size());
            store.put(run.name(), stored::writeTo);
            return run;
        }

        /** Frees the compressor's native memory. */
        @Override
        public void close() throws IOException {
            out.close();
        }
    }

    /** @throws BadPieceException if the object is corrupt, or is not the run that its name states */
    static Run decode(Piece piece, byte[] stored) throws IOException {
        ByteBuffer in = ByteBuffer.wrap(decompress(piece, stored));
        try {
            int flags = readHeader(piece, in);
            List<Dated> entries = readEntries(piece.firstIndex(), (flags & INEXACT_DATES) == 0, in);
            LogEntry last = entries.getLast().entry();
            if (last.index() != piece.lastIndex() || !piece.last().matches(last)) {
                throw BadPieceException.corrupt(piece, "it ends with another entry than its name states");
            }
            return new Run(entries, (flags & POLICY_ENFORCED) != 0);
        } catch (BufferUnderflowException | IndexOutOfBoundsException | NoSuchElementException e) {
            throw BadPieceException.corrupt(piece, "it is incomplete");
        }
    }

    private static byte[] decompress(Piece piece, byte[] stored) throws BadPieceException {
        try (InputStream in = new GZIPInputStream(new ByteArrayInputStream(stored), BUFFER_BYTES)) {
            byte[] content = in.readNBytes(MAX_CONTENT_BYTES);
            if (in.read() >= 0) {
                throw new IOException("it is larger than any run");
            }
            return content;
        } catch (IOException e) {
            throw BadPieceException.corrupt(piece, Failures.messageOf(e));
        }
    }

    /** Returns the flags. */
    private static int readHeader(Piece piece, ByteBuffer in) throws IOException {
        byte[] magic = new byte[MAGIC.length];
        in.get(magic);
        if (!Arrays.equals(magic, MAGIC)) {
            throw BadPieceException.corrupt(piece, "it has no run's header");
        }
        int format = in.getInt();
        if (format != FORMAT) {
            throw tooNew(piece);
        }
        ClusterId cluster = new ClusterId(in.getLong(), in.getLong());
        long firstIndex = in.getLong();
        if (!cluster.equals(piece.cluster()) || firstIndex != piece.firstIndex()) {
            throw BadPieceException.corrupt(piece, "it holds other entries than its name states");
        }
        return in.get();
    }

    private static IOException tooNew(Piece piece) {
        return new IOException("A newer version of Pando wrote " + piece.name() + ". Use that version.");
    }

    private static List<Dated> readEntries(long firstIndex, boolean areDatesExact, ByteBuffer in) throws IOException {
        List<Dated> entries = new ArrayList<>();
        Fields previous = Fields.NONE;
        while (in.hasRemaining()) {
            long index = firstIndex + entries.size();
            int kind = (int) Varint.get(in);
            if (!EntryKind.isKnown(kind)) {
                throw new IOException("A newer version of Pando wrote entry " + index + ". Use that version.");
            }
            int machine = (char) Varint.get(in);
            Fields fields = new Fields(
                    previous.term() + Varint.get(in),
                    previous.timeMs() + Varint.get(in),
                    previous.dateMs() + Varint.get(in),
                    previous.sequence() + Varint.get(in),
                    previous.session() ^ Varint.get(in));
            long maxBytes = Math.min(in.remaining(), LogEntry.MAX_PAYLOAD_BYTES);
            byte[] payload = new byte[(int) Objects.checkIndex(Varint.get(in), maxBytes + 1)];
            in.get(payload);
            Proposal proposal =
                    new Proposal(EntryKind.ofCode(kind), fields.session(), fields.sequence(), machine, payload);
            LogEntry entry = LogEntry.encode(GROUP, index, fields.term(), fields.timeMs(), proposal);
            entries.add(new Dated(entry, fields.dateMs(), areDatesExact));
            previous = fields;
        }
        return entries;
    }
}

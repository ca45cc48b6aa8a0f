package dev.pando.storage.journal;

import dev.pando.storage.Disk;
import dev.pando.storage.checksum.Checksum;
import dev.pando.storage.files.DurableFiles;
import dev.pando.storage.store.UnknownFormatException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Stores the mark, which says where replay starts. Its two copies are synced one after the other, and nothing relies
 * on a new mark until both hold it. So neither a crash nor one corrupt block can move the mark backwards. The file
 * never grows. Not thread-safe.
 */
final class MarkFile implements AutoCloseable {
    private static final String NAME = "mark";
    private static final long MAGIC = 0x50414e444f4d524bL; // "PANDOMRK"
    private static final int FORMAT = 1;
    private static final int FORMAT_AT = 8;
    private static final int CRC_AT = 12;
    private static final int FIELDS_AT = 16;
    private static final int HELD_AT = 72;
    private static final int COPIES = 2;

    /** How many replicas a mark can list. */
    static final int MAX_HELD = (Disk.BLOCK_BYTES - HELD_AT) / Long.BYTES;

    private final SharedFile file;
    private Mark mark;

    /**
     * The content of the file.
     *
     * @param first the oldest generation that may hold records that are needed
     * @param second the generation after it
     * @param sequence the sequence number of the first batch in {@code first}
     * @param isClosed whether there is nothing to replay, whatever the journal's files hold
     * @param held empty unless the journal is suspended; then the only replicas whose records are replayed
     */
    record Mark(Generation first, Generation second, long sequence, boolean isClosed, Set<Long> held) {
        static final Mark NEW = new Mark(new Generation(0, 0, 0), new Generation(1, 0, 0), 1, true);

        Mark(Generation first, Generation second, long sequence, boolean isClosed) {
            this(first, second, sequence, isClosed, Set.of());
        }

        boolean replays(long replica) {
            return held.isEmpty() || held.contains(replica);
        }

        /** Returns a later mark that has nothing to replay. */
        Mark closed(long nextSequence) {
            long number = second.number() + 1;
            return new Mark(new Generation(number, 0, 0), new Generation(number + 1, 0, 0), nextSequence, true);
        }
    }

    private MarkFile(SharedFile file, Mark mark) {
        this.file = file;
        this.mark = mark;
    }

    static Path in(Path directory) {
        return directory.resolve(NAME);
    }

    /** Durably creates or replaces the file, with a mark that has nothing to replay. */
    static MarkFile create(Disk disk, Path directory) throws IOException {
        ByteBuffer copies = ByteBuffer.allocate(COPIES * Disk.BLOCK_BYTES);
        while (copies.hasRemaining()) {
            copies.put(encode(Mark.NEW));
        }
        DurableFiles.replace(disk, directory, NAME, copies.array());
        return new MarkFile(new SharedFile(() -> disk.open(in(directory))), Mark.NEW);
    }

    /**
     * Opens the file and rewrites the newest mark, which after a killed process or a failed fsync may exist only in
     * the page cache. Returns null if both copies are corrupt.
     */
    static @Nullable MarkFile open(Disk disk, Path directory) throws IOException {
        Path path = in(directory);
        SharedFile file = new SharedFile(() -> disk.open(path));
        try {
            MarkFile opened = readNewest(file, path);
            if (opened == null) {
                file.close();
            }
            return opened;
        } catch (IOException | RuntimeException | Error e) {
            file.close();
            throw e;
        }
    }

    private static @Nullable MarkFile readNewest(SharedFile file, Path path) throws IOException {
        Mark newest = null;
        int newestCopy = 0;
        IOException unreadable = null;
        for (int read = 0; read < 2 * COPIES; read++) { // each twice, because a bit may flip during a read
            ByteBuffer block = ByteBuffer.allocate(Disk.BLOCK_BYTES);
            try {
                file.forReading().read(block, (long) (read % COPIES) * Disk.BLOCK_BYTES);
            } catch (IOException e) {
                unreadable = e;
                continue;
            }
            Mark found = decode(block, path);
            if (found != null
                    && (newest == null
                            || found.first().number() > newest.first().number())) {
                newest = found;
                newestCopy = read % COPIES;
            }
        }
        if (newest == null) {
            if (unreadable != null) {
                throw unreadable;
            }
            return null;
        }
        MarkFile opened = new MarkFile(file, newest);
        opened.write(newest, newestCopy); // the other copy may be the only durable one until this one is synced
        return opened;
    }

    Mark mark() {
        return mark;
    }

    /** Makes a later mark durable. */
    void advance(Mark next) throws IOException {
        if (next.first().number() <= mark.first().number() || next.sequence() < mark.sequence()) {
            throw new IllegalStateException("The journal's mark must advance, but went from generation "
                    + mark.first().number() + " to " + next.first().number() + ".");
        }
        write(next, 0);
    }

    /**
     * Durably voids the records of all other replicas, which must be durable in their files. If a crash leaves the
     * copies different, either is valid.
     */
    void hold(Set<Long> replicas) throws IOException {
        write(new Mark(mark.first(), mark.second(), mark.sequence(), false, replicas), 0);
    }

    private void write(Mark next, int firstCopy) throws IOException {
        for (int i = 0; i < COPIES; i++) {
            file.writeDurably(encode(next), (long) ((firstCopy + i) % COPIES) * Disk.BLOCK_BYTES);
        }
        mark = next;
    }

    private static ByteBuffer encode(Mark mark) {
        ByteBuffer out = ByteBuffer.allocate(Disk.BLOCK_BYTES);
        out.putLong(MAGIC).putInt(FORMAT).putInt(0);
        out.putLong(mark.first().number()).putLong(mark.sequence());
        out.putLong(mark.first().salt()).putLong(mark.first().bytes());
        out.putLong(mark.second().salt()).putLong(mark.second().bytes());
        out.putInt(mark.isClosed() ? 1 : 0).putInt(mark.held().size());
        mark.held().forEach(out::putLong);
        out.clear();
        return out.putInt(CRC_AT, Checksum.ofBlock(out, CRC_AT, Disk.BLOCK_BYTES));
    }

    private static @Nullable Mark decode(ByteBuffer in, Path path) throws UnknownFormatException {
        in.clear();
        if (in.getLong(0) != MAGIC || in.getInt(CRC_AT) != Checksum.ofBlock(in, CRC_AT, Disk.BLOCK_BYTES)) {
            return null;
        }
        if (in.getInt(FORMAT_AT) != FORMAT) {
            throw new UnknownFormatException(path, Integer.toUnsignedString(in.getInt(FORMAT_AT)), FORMAT);
        }
        long number = in.position(FIELDS_AT).getLong();
        long sequence = in.getLong();
        Generation first = new Generation(number, in.getLong(), in.getLong());
        Generation second = new Generation(number + 1, in.getLong(), in.getLong());
        boolean isClosed = in.getInt() != 0;
        int count = in.getInt();
        if (number < 0 || count < 0 || count > MAX_HELD) {
            return null;
        }
        Set<Long> held = new TreeSet<>();
        for (int i = 0; i < count; i++) {
            held.add(in.getLong());
        }
        return new Mark(first, second, sequence, isClosed, held);
    }

    @Override
    public void close() throws IOException {
        file.close();
    }
}

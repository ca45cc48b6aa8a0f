package dev.pando.sqlite.internal.changes;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.function.ObjIntConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Holds the writes of one transaction, however many there are. It divides them into <i>parts</i>, each of which is a
 * complete {@link Changes}. Only the last part is on the heap. The earlier ones are in a temporary file, each after its
 * length as four bytes. Most transactions have one part, and no file.
 *
 * <p>A <i>position</i> is the offset of a part in the file, plus an offset in that part. Not thread-safe.
 */
public final class Spool implements AutoCloseable {
    private final Supplier<Changes> newPart;

    /** Null if all writes stay in one part. */
    private final @Nullable Rule rule;

    /** The offset of each part that is in the file. */
    private final List<Long> starts = new ArrayList<>();

    private Changes last;
    private long fileBytes;

    /** Null until a part is full. Unlike a channel, it stays open if the application's thread is interrupted. */
    private @Nullable RandomAccessFile file;

    private @Nullable Path path;

    /**
     * When and where writes leave the heap.
     *
     * @param partBytes the size above which a part takes no further write
     */
    public record Rule(Path directory, int partBytes) {}

    public Spool(Supplier<Changes> newPart, @Nullable Rule rule) {
        this.newPart = newPart;
        this.rule = rule;
        this.last = newPart.get();
    }

    public boolean isDated() {
        return last.isDated();
    }

    /** Returns whether the writes have outgrown one part. */
    public boolean isLarge() {
        return fileBytes > 0;
    }

    public void add(Write write) {
        if (rule != null && last.size() > rule.partBytes) {
            flush();
        }
        last.add(write);
    }

    /** Returns the position after the last write. */
    public long size() {
        return fileBytes + last.size();
    }

    /** Removes the writes after a position. */
    public void truncate(long position) {
        if (position >= fileBytes) {
            last.truncate((int) (position - fileBytes));
            return;
        }
        int index = indexOf(position);
        long start = starts.get(index);
        last = newPart.get();
        last.continueFrom(read(start + Integer.BYTES, (int) (position - start)));
        starts.subList(index, starts.size()).clear();
        fileBytes = start;
    }

    /** Returns the index of the part that has a position. The part on the heap follows those in the file. */
    private int indexOf(long position) {
        if (position >= fileBytes) {
            return starts.size();
        }
        int found = Collections.binarySearch(starts, position);
        return found >= 0 ? found : -found - 2;
    }

    /** Passes the writes between two positions to a consumer, as a reader and its end offset for each part. */
    public void forEachPart(long from, long to, ObjIntConsumer<ChangesReader> consumer) {
        for (int index = indexOf(from); index <= indexOf(to); index++) {
            boolean isInFile = index < starts.size();
            long start = isInFile ? starts.get(index) : fileBytes;
            byte[] part = isInFile ? readPart(index) : last.toBytes();
            ChangesReader reader = new ChangesReader(part);
            reader.skipTo((int) Math.max(0, from - start));
            consumer.accept(reader, (int) Math.min(part.length, to - start));
        }
    }

    private byte[] readPart(int index) {
        long start = starts.get(index) + Integer.BYTES;
        long end = index + 1 < starts.size() ? starts.get(index + 1) : fileBytes;
        return read(start, (int) (end - start));
    }

    /** Returns the only part. */
    public byte[] toBytes() {
        if (fileBytes > 0) {
            throw new IllegalStateException("The changes have several parts.");
        }
        return last.toBytes();
    }

    /** Moves the last part to the file. The {@link #size} is then that of the file. */
    public void flush() {
        if (last.size() == 0) {
            return;
        }
        try {
            RandomAccessFile out = file == null ? open() : file;
            out.seek(fileBytes);
            out.writeInt(last.size());
            last.writeTo(out);
        } catch (IOException e) {
            throw failure(e);
        }
        starts.add(fileBytes);
        fileBytes += Integer.BYTES + (long) last.size();
        last = newPart.get();
    }

    private Path directory() {
        return Objects.requireNonNull(rule).directory;
    }

    private RandomAccessFile open() throws IOException {
        Path created = Files.createTempFile(directory(), "spool-", ".tmp");
        RandomAccessFile opened = new RandomAccessFile(created.toFile(), "rw");
        file = opened;
        path = created;
        boolean _ = created.toFile().delete(); // so that a crash leaves nothing; Windows allows it only later
        return opened;
    }

    /** Reads bytes of the file. */
    public byte[] read(long offset, int length) {
        byte[] bytes = new byte[length];
        try {
            RandomAccessFile in = Objects.requireNonNull(file);
            in.seek(offset);
            in.readFully(bytes);
            return bytes;
        } catch (IOException e) {
            throw failure(e);
        }
    }

    private UncheckedIOException failure(IOException cause) {
        return new UncheckedIOException(
                "Could not keep the transaction's changes in " + directory() + ": " + cause.getMessage(), cause);
    }

    @Override
    public void close() {
        if (file == null) {
            return;
        }
        try {
            file.close();
        } catch (IOException e) {
            // The content is no longer needed.
        }
        boolean _ = Objects.requireNonNull(path).toFile().delete();
    }
}

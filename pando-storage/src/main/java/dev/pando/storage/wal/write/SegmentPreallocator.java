package dev.pando.storage.wal.write;

import dev.pando.storage.Disk;
import dev.pando.storage.DiskFullException;
import dev.pando.storage.LogOptions;
import dev.pando.storage.StorageFullException;
import dev.pando.storage.wal.format.SegmentNames;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Files filled with zeros and synced, ready to become segments: made ahead of need where there is a thread for it, and
 * otherwise when they are needed. Filling comes before anything is accepted into the space, so that a full disk is
 * found out while nothing is lost. Where the log is in a hurry, and the disk far from full, they are as long, and not filled. Thread-safe.
 */
public final class SegmentPreallocator implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(SegmentPreallocator.class);

    /** So much at once: a sync of the log that comes meanwhile waits for no more. */
    private static final int PIECE_BYTES = 128 << 10;

    /** So many attempts in a row are none where the disk says that it has no more room than before. */
    private static final int MOST_SKIPPED = 32;

    /** Where the disk has less room than for so many files, each is filled: nobody can take that much before the log looks again. */
    private static final int PLENTY = 32;

    /** Nor with less than this. */
    private static final long PLENTY_BYTES = 1 << 30;

    /** Aligned as blocks are, so that it is written without being copied. */
    private static final ByteBuffer ZEROS = ByteBuffer.allocateDirect(PIECE_BYTES + Disk.BLOCK_BYTES)
            .alignedSlice(Disk.BLOCK_BYTES)
            .limit(PIECE_BYTES)
            .slice()
            .asReadOnlyBuffer();

    private final Disk disk;
    private final Path directory;
    private final LogOptions options;

    /** Sets this store's files apart from those that an earlier one has left. */
    private final String prefix;

    private final Deque<Spare> ready = new ArrayDeque<>(); // guarded by this
    private boolean preparing; // guarded by this

    /** What is being prepared has been begun, by another thread than any that finds this true. */
    private boolean filling; // guarded by this

    private boolean closed; // guarded by this

    /** So much is written with each sync that it takes longer to fill files than to find room for each write. */
    private boolean isInHurry; // guarded by this

    /** There was none for the last one: until there was for one that was needed, none is made ahead. It would take what others need. */
    private boolean noRoom; // guarded by this

    /** How much there was then, for how much it was not enough, and how often it was tried since, or not tried. */
    private long usableThen; // guarded by this

    private long refusedBytes; // guarded by this
    private int attempts; // guarded by this

    private long made; // guarded by this
    private @Nullable IOException failure; // guarded by this

    /**
     * A file of zeros that is nobody's yet.
     *
     * @param isFilled whether the disk has given room for all of it
     */
    public record Spare(Path path, long bytes, boolean isFilled) {}

    public SegmentPreallocator(Disk disk, Path directory, LogOptions options) {
        this.disk = disk;
        this.directory = directory;
        this.options = options;
        this.prefix = "spare-%016x-".formatted(options.random().nextLong());
    }

    /**
     * Sees to it that there will be a spare when one is needed.
     *
     * @throws IOException if an earlier attempt failed other than for lack of room
     */
    void prepareAhead() throws IOException {
        synchronized (this) {
            if (failure != null) {
                throw failure;
            }
            boolean isOneReady =
                    !ready.isEmpty() && (isInHurry || ready.getFirst().isFilled());
            if (preparing || closed || noRoom || isOneReady) {
                return;
            }
            preparing = true;
        }
        try {
            options.background().execute(this::prepare);
        } catch (RejectedExecutionException e) {
            synchronized (this) {
                preparing = false; // it is made when it is needed
            }
        }
    }

    /** Whether much is written with each sync now. */
    synchronized void hurry(boolean isSo) {
        isInHurry = isSo;
    }

    /** Whether one is ready that was filled, and the log is in no hurry. */
    synchronized boolean isFilledOneWanted() {
        return !isInHurry && !ready.isEmpty() && ready.getFirst().isFilled();
    }

    /** Whether what is not filled yet has to be: before there is no room for it. */
    boolean isRoomScarce() {
        return usableBytes() < Math.max(PLENTY_BYTES, (long) PLENTY * options.segmentBytes());
    }

    private void prepare() {
        @Nullable Spare spare = null;
        @Nullable IOException failed = null;
        synchronized (this) {
            if (closed) {
                return;
            }
            filling = true;
        }
        try {
            dropUnfilled();
            spare = make(options.segmentBytes());
        } catch (DiskFullException e) {
            lacksRoom(options.segmentBytes());
            options.notices().warn("No room to prepare the next segment of {}: {}", directory, e.toString());
        } catch (IOException e) {
            failed = e;
        } catch (RuntimeException | Error e) {
            failed = new IOException("The next segment could not be prepared: " + e, e);
        } finally {
            prepared(spare, failed); // whatever happens: closing waits for it
        }
    }

    private synchronized void prepared(@Nullable Spare spare, @Nullable IOException failed) {
        preparing = false;
        filling = false;
        failure = closed ? null : failed;
        if (spare != null && !closed) {
            ready.add(spare);
        }
        notifyAll();
    }

    /** The log is in a hurry no more: one that is filled takes its place. */
    private void dropUnfilled() throws IOException {
        Spare useless;
        synchronized (this) {
            useless = ready.isEmpty() || ready.getFirst().isFilled() ? null : ready.removeFirst();
        }
        if (useless != null) {
            disk.delete(useless.path());
        }
    }

    /**
     * A spare of at least this size.
     *
     * @throws StorageFullException if there is no room for one
     */
    public Spare take(long minBytes) throws IOException {
        long bytes = Math.max(minBytes, options.segmentBytes());
        @Nullable Spare prepared = null;
        synchronized (this) {
            // To make another one beside it would take longer than the rest of it does.
            awaitWhile(() -> filling && ready.isEmpty());
            if (!ready.isEmpty() && ready.getFirst().bytes() >= bytes) {
                prepared = ready.removeFirst();
            }
        }
        if (prepared != null && (prepared.isFilled() || !isRoomScarce())) {
            return prepared;
        }
        try {
            if (prepared != null) {
                disk.delete(prepared.path()); // there may not be room for all of it
            }
            checkMayHaveRoom(bytes);
            Spare spare = makeInPlaceOfSmaller(bytes);
            if (spare == null) {
                throw new IOException("The log in " + directory + " is closed.");
            }
            synchronized (this) {
                noRoom = false;
            }
            return spare;
        } catch (DiskFullException e) {
            lacksRoom(bytes);
            throw new StorageFullException(directory, bytes, e);
        }
    }

    /**
     * Fills a part of a segment that was not filled before.
     *
     * @return up to where there was room
     */
    long fill(Disk.File file, long from, long to) throws IOException {
        long at = from;
        try {
            while (at < to) {
                int length = (int) Math.min(PIECE_BYTES, to - at);
                file.write(ZEROS.slice(0, length), at);
                at += length;
            }
        } catch (DiskFullException e) {
            options.notices()
                    .warn("No room for more than {} bytes of a segment of {}: {}", at, directory, e.toString());
        }
        try {
            file.sync();
            return at;
        } catch (DiskFullException e) { // there turned out to be less room than that
            return from;
        }
    }

    /** There was room for all that was needed at once. */
    synchronized void haveSufficed() {
        attempts = 0;
    }

    /**
     * Whoever has no room tries again and again, and each attempt takes what there is for a moment. So where there was none, nothing is tried before the disk
     * has more room than then; but now and then, ever more seldom, since what it says may not be what this process is given.
     */
    private void checkMayHaveRoom(long bytes) throws DiskFullException {
        synchronized (this) {
            if (!noRoom) {
                return;
            }
        }
        long usable = usableBytes();
        synchronized (this) {
            attempts++;
            boolean isDue = Integer.bitCount(attempts) == 1 || attempts % MOST_SKIPPED == 0;
            boolean hasMore = usable - usableThen >= bytes / 2 || bytes < refusedBytes;
            if (!isDue && !(hasMore && usable >= bytes)) {
                throw new DiskFullException("There are " + usable + " bytes left.");
            }
        }
    }

    private void lacksRoom(long bytes) {
        long usable = usableBytes();
        synchronized (this) {
            noRoom = true;
            refusedBytes = bytes;
            usableThen = usable;
        }
    }

    private long usableBytes() {
        try {
            return disk.usableBytes(directory);
        } catch (IOException e) {
            return -1;
        }
    }

    /** What was prepared may be too small for a large entry, and in its way. */
    private @Nullable Spare makeInPlaceOfSmaller(long bytes) throws IOException {
        try {
            return make(bytes);
        } catch (DiskFullException e) {
            Spare smaller;
            synchronized (this) {
                smaller = ready.pollFirst();
            }
            if (smaller == null) {
                throw e;
            }
            disk.delete(smaller.path());
            return make(bytes);
        }
    }

    private void awaitWhile(BooleanSupplier isSo) {
        boolean interrupted = false;
        while (isSo.getAsBoolean()) {
            try {
                wait();
            } catch (InterruptedException e) {
                interrupted = true;
            }
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    /** Takes back one that was not needed. */
    void giveBack(Spare spare) throws IOException {
        boolean kept;
        synchronized (this) {
            kept = spare.bytes() == options.segmentBytes() && ready.isEmpty();
            if (kept) {
                ready.add(spare);
            }
        }
        if (!kept) {
            disk.delete(spare.path());
            long usable = usableBytes();
            synchronized (this) {
                usableThen = usable; // it had its share of what was too little
            }
        }
    }

    /** Null if the log was closed meanwhile. */
    private @Nullable Spare make(long bytes) throws IOException {
        Path path;
        synchronized (this) {
            path = SegmentNames.unfinished(directory, prefix + made++);
        }
        disk.create(path).close();
        boolean isFilled = !mayStayUnfilled();
        boolean complete = false;
        try (Disk.File file = disk.openBlocks(path)) {
            complete = fillNew(file, isFilled ? 0 : bytes - Disk.BLOCK_BYTES, bytes);
        } finally {
            if (!complete) {
                deleteQuietly(path);
            }
        }
        return complete ? new Spare(path, bytes, isFilled) : null;
    }

    private boolean mayStayUnfilled() {
        synchronized (this) {
            if (!isInHurry) {
                return false;
            }
        }
        return !isRoomScarce();
    }

    /** @return false if the log was closed meanwhile */
    private boolean fillNew(Disk.File file, long from, long bytes) throws IOException {
        for (long at = from; at < bytes; at += PIECE_BYTES) {
            if (isClosed()) {
                return false;
            }
            file.write(ZEROS.slice(0, (int) Math.min(PIECE_BYTES, bytes - at)), at);
        }
        file.sync();
        return !isClosed();
    }

    private synchronized boolean isClosed() {
        return closed;
    }

    /** What can't be deleted now is at the next start. */
    private void deleteQuietly(Path path) {
        try {
            disk.delete(path);
        } catch (IOException e) {
            LOG.debug("Could not delete {}.", path, e);
        }
    }

    /** Waits until what was begun is given up: nothing is done in the folder afterwards. Spares are left to the next start, which deletes them. */
    @Override
    public synchronized void close() {
        closed = true;
        awaitWhile(() -> filling);
    }
}

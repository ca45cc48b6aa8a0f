package dev.pando.storage.snapshot;

import dev.pando.core.SnapshotPoint;
import dev.pando.storage.CorruptLogException;
import dev.pando.storage.Disk;
import dev.pando.storage.DiskFullException;
import dev.pando.storage.LogOptions;
import dev.pando.storage.SnapshotStore;
import dev.pando.storage.StorageException;
import dev.pando.storage.StorageFullException;
import dev.pando.storage.snapshot.format.SnapshotHeader;
import dev.pando.storage.snapshot.format.SnapshotInput;
import dev.pando.storage.snapshot.format.SnapshotNames;
import dev.pando.storage.snapshot.format.SnapshotOutput;
import dev.pando.storage.snapshot.transfer.IncomingSnapshot;
import dev.pando.storage.snapshot.transfer.SnapshotReplacement;
import dev.pando.storage.snapshot.transfer.TransferCheckpoint;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores a group's snapshots as files under {@code snapshots/}. See {@code docs/reference/storage-format.md}.
 *
 * <p>In addition to {@link SnapshotStore}, it has methods that the log calls while opening and from the log writer.
 */
public final class FileSnapshotStore implements SnapshotStore, AutoCloseable {
    /** The format version in which snapshots are written. */
    public static final int FORMAT = SnapshotHeader.FORMAT;

    private static final Logger LOG = LoggerFactory.getLogger(FileSnapshotStore.class);
    private static final int MAX_SYNC_BYTES = 4 << 20;
    private static final int PIECE_BYTES = 64 << 10;

    private final Disk disk;
    private final Path folder;
    private final long group;
    private final LogOptions options;
    private final AtomicLong created = new AtomicLong();

    /**
     * Held while files are created, renamed or deleted. Taken before the monitors of this and {@link IncomingSnapshot}.
     */
    private final Object namingLock = new Object();

    private @Nullable IncomingSnapshot incoming; // guarded by naming
    private @Nullable OpenTransfer transfer; // guarded by naming
    private boolean closed; // guarded by naming

    private @Nullable Snapshot current; // guarded by this

    /** The snapshot that a reader most recently found corrupt. */
    private @Nullable Snapshot knownCorrupt; // guarded by this

    private final Map<Path, Integer> readers = new HashMap<>(); // guarded by this

    /** A corrupt snapshot, newer than the current one, that was found when the store was opened; null if none. */
    private final @Nullable Damaged damaged;

    private record Damaged(long index, CorruptLogException cause) {}

    private FileSnapshotStore(
            Disk disk,
            Path folder,
            long group,
            LogOptions options,
            @Nullable Snapshot current,
            @Nullable Damaged damaged) {
        this.disk = disk;
        this.folder = folder;
        this.group = group;
        this.options = options;
        this.current = current;
        this.damaged = damaged;
    }

    /** Returns whether a group has any snapshot files, intact or not. */
    public static boolean areIn(Disk disk, Path groupFolder) throws IOException {
        return !named(disk, SnapshotNames.folder(groupFolder)).isEmpty();
    }

    /**
     * Finds the existing snapshots without changing anything. Call {@link #start} before any operation that writes.
     *
     * @param groupFolder the group's directory
     * @throws StorageException if the newest snapshot belongs to another group, has a newer format, or is misnamed
     */
    public static FileSnapshotStore find(Disk disk, Path groupFolder, long group, LogOptions options)
            throws IOException {
        Path folder = SnapshotNames.folder(groupFolder);
        @Nullable Damaged damaged = null;
        List<SnapshotNames.Named> names = named(disk, folder);
        for (int i = names.size() - 1; i >= 0; i--) {
            SnapshotNames.Named name = names.get(i);
            try {
                Snapshot found = read(disk, folder.resolve(name.name()), group, name);
                return new FileSnapshotStore(disk, folder, group, options, found, damaged);
            } catch (CorruptLogException e) {
                options.notices().warn("{}", e.getMessage());
                damaged = damaged == null ? new Damaged(name.index(), e) : damaged;
            }
        }
        return new FileSnapshotStore(disk, folder, group, options, null, damaged);
    }

    /** Lists the snapshot files, oldest first, since names sort by index. */
    private static List<SnapshotNames.Named> named(Disk disk, Path folder) throws IOException {
        List<SnapshotNames.Named> found = new ArrayList<>();
        for (String name : disk.list(folder)) {
            SnapshotNames.Named parsed = SnapshotNames.parse(name);
            if (parsed != null) {
                found.add(parsed);
            }
        }
        return found;
    }

    private static Snapshot read(Disk disk, Path path, long group, SnapshotNames.Named name) throws IOException {
        if (name.isSetAside()) {
            throw new CorruptLogException(
                    path, 0, 0, "the snapshot was marked as corrupt while the member was running.");
        }
        try (Disk.File file = disk.open(path)) {
            return read(file, path, group, name);
        }
    }

    private static Snapshot read(Disk.File file, Path path, long group, SnapshotNames.Named name) throws IOException {
        try {
            SnapshotHeader.Found found = SnapshotHeader.read(file, path, group);
            SnapshotPoint point = found.header().point();
            checkName(point, path, name);
            SnapshotInput.checkNotTruncated(file, path, found);
            return new Snapshot(point, found.header().id(), file.size());
        } catch (StorageException e) {
            throw e;
        } catch (IOException e) {
            throw new CorruptLogException(path, 0, 0, "the disk returned a read error: " + e + ".");
        }
    }

    static void checkName(SnapshotPoint point, Path path, SnapshotNames.Named name) throws StorageException {
        if (point.index() != name.index() || point.term() != name.term()) {
            throw new StorageException(
                    ("%s contains the snapshot of entry %d, term %d, which does not match its name: the"
                                    + " file was renamed or misplaced.")
                            .formatted(path, point.index(), point.term()));
        }
    }

    // ---- called by the log ----

    /** Returns the position that the current snapshot covers; {@link SnapshotPoint#NONE} if there is no snapshot. */
    public synchronized SnapshotPoint point() {
        return current == null ? SnapshotPoint.NONE : current.point();
    }

    /**
     * Returns whether a snapshot covers an index, so that the log need not hold the entries up to it.
     *
     * @throws CorruptLogException if only a corrupt snapshot covers the index
     */
    public boolean covers(long index) throws CorruptLogException {
        if (index <= point().index()) {
            return true;
        }
        if (damaged != null && index <= damaged.index()) {
            throw damaged.cause();
        }
        return false;
    }

    /** Deletes obsolete snapshots and leftovers of a crash. Call once all of the group's storage has been validated. */
    public void start() throws IOException {
        List<String> names = disk.list(folder);
        if (names.isEmpty()) {
            return;
        }
        disk.syncDirectory(folder); // the process that renamed the snapshot may have died before this fsync
        long index = point().index();
        Path state = folder.resolve(SnapshotNames.INCOMING_STATE);
        boolean isIncomingUseful = names.contains(SnapshotNames.INCOMING)
                && names.contains(SnapshotNames.INCOMING_STATE)
                && TransferCheckpoint.indexIn(disk, state, group) > index;
        for (String name : names) {
            SnapshotNames.Named snapshot = SnapshotNames.parse(name);
            if (SnapshotNames.isUnfinished(name)
                    || (snapshot != null && isStale(snapshot, index))
                    || (SnapshotNames.isIncoming(name) && !isIncomingUseful)) {
                disk.delete(folder.resolve(name));
            }
        }
    }

    /**
     * @throws IllegalArgumentException if no snapshot at this point was completely received, or it is not newer than
     *     the current one
     */
    public void checkMayInstall(SnapshotPoint point) {
        synchronized (namingLock) {
            if (incoming == null
                    || !incoming.isComplete()
                    || !incoming.isUsable()
                    || !incoming.snapshot().point().equals(point)) {
                throw new IllegalArgumentException("Cannot install the snapshot of entry " + point.index()
                        + ": it has not been received completely.");
            }
            if (point.index() <= point().index()) {
                throw new IllegalArgumentException("Cannot install the snapshot of entry " + point.index()
                        + ": the current snapshot, of entry " + point().index() + ", already covers that entry.");
            }
        }
    }

    /** Durably makes the completely received snapshot the current one. */
    public void install(SnapshotPoint point) throws IOException {
        synchronized (namingLock) {
            checkMayInstall(point);
            IncomingSnapshot received = incoming;
            if (received != null) {
                received.install(SnapshotNames.snapshot(folder, point.index(), point.term()));
                incoming = null;
                makeCurrent(received.snapshot());
            }
        }
    }

    // ---- SnapshotStore ----

    @Override
    public synchronized @Nullable Snapshot current() {
        return current;
    }

    @Override
    public synchronized boolean isDamaged() {
        return current != null && current.equals(knownCorrupt);
    }

    @Override
    public boolean isIn(CorruptLogException damage) {
        return folder.equals(damage.file().getParent());
    }

    @Override
    public Transfer replace(Snapshot snapshot) throws IOException {
        SnapshotPoint point = snapshot.point();
        Path path = SnapshotNames.unfinished(folder, point.index(), point.term(), created.incrementAndGet());
        return new SnapshotReplacement(disk, group, snapshot, path, syncBytes(), new SnapshotReplacement.Ending() {
            @Override
            public void complete(Path whole) throws IOException {
                replaceCorrupt(snapshot, whole);
            }

            @Override
            public void drop(Path part) throws IOException {
                delete(part);
            }
        });
    }

    @Override
    public void checkAgain() throws IOException {
        ByteBuffer piece = ByteBuffer.allocate(PIECE_BYTES);
        try (Reader reader = open()) {
            if (reader == null) {
                return;
            }
            while (reader.read(piece.clear()) >= 0) {
                // reading verifies each chunk
            }
            writeAgain(reader);
        } catch (CorruptLogException e) {
            LOG.debug("The snapshot is still corrupt.", e); // the reader has already marked it as corrupt
        }
    }

    /** Rewrites a snapshot that turned out to be readable, since the good data may exist only in the page cache. */
    private void writeAgain(Reader reader) throws IOException {
        Snapshot snapshot = reader.snapshot();
        try (Transfer copy = replace(snapshot)) {
            while (copy.received() < snapshot.fileBytes()) {
                copy.append(reader.piece(copy.received(), PIECE_BYTES));
            }
            copy.complete();
        } catch (StorageFullException e) {
            options.notices()
                    .info(
                            "Could not rewrite the snapshot of entry {}: {}",
                            snapshot.point().index(),
                            e.getMessage());
            markIntact(snapshot);
        }
    }

    @Override
    public void setAside() throws IOException {
        synchronized (namingLock) {
            Snapshot found = current();
            if (!closed && found != null && isDamaged()) {
                SnapshotPoint point = found.point();
                disk.rename(pathOf(found), SnapshotNames.setAside(folder, point.index(), point.term()));
                disk.syncDirectory(folder);
            }
        }
    }

    private void replaceCorrupt(Snapshot snapshot, Path whole) throws IOException {
        synchronized (namingLock) {
            checkOpen();
            Snapshot former = current();
            if (former == null || !isDamaged()) {
                disk.delete(whole);
                return;
            }
            disk.rename(whole, pathOf(snapshot));
            disk.syncDirectory(folder);
            if (!pathOf(former).equals(pathOf(snapshot))) {
                disk.delete(pathOf(former));
                disk.syncDirectory(folder); // or the next start would treat the old file as the current snapshot
            }
            makeCurrent(snapshot);
        }
    }

    /** Deletes an unfinished snapshot file. */
    private void delete(Path unfinished) throws IOException {
        synchronized (namingLock) {
            if (!closed) { // otherwise leave it to the next start, which may already be running
                disk.delete(unfinished);
            }
        }
    }

    private synchronized void markIntact(Snapshot snapshot) {
        knownCorrupt = snapshot.equals(knownCorrupt) ? null : knownCorrupt;
    }

    private synchronized void markCorrupt(Snapshot snapshot) {
        knownCorrupt = snapshot;
    }

    @Override
    public Writer create(SnapshotPoint point) throws IOException {
        if (point.index() < 1 || point.term() < 1) {
            throw new IllegalArgumentException("A snapshot must cover at least one entry: " + point);
        }
        synchronized (namingLock) {
            checkOpen();
            makeFolder();
        }
        SnapshotHeader header = new SnapshotHeader(group, options.random().nextLong(), point);
        Path path = SnapshotNames.unfinished(folder, point.index(), point.term(), created.incrementAndGet());
        try {
            Disk.File file = disk.create(path);
            try {
                return new OwnSnapshot(header, path, new SnapshotOutput(file, header, syncBytes()));
            } catch (IOException | RuntimeException e) {
                file.close();
                disk.delete(path);
                throw e;
            }
        } catch (DiskFullException e) {
            throw new StorageFullException(folder, header.encode().capacity(), e);
        }
    }

    /** Creates the directory, which does not exist before the first snapshot. */
    private void makeFolder() throws IOException {
        try {
            disk.createDirectories(folder);
        } catch (DiskFullException e) {
            throw new StorageFullException(folder, 1, e);
        }
    }

    private int syncBytes() {
        return Math.min(MAX_SYNC_BYTES, options.segmentBytes());
    }

    private void checkOpen() throws StorageException {
        if (closed) {
            throw new StorageException("The log is closed.");
        }
    }

    /** Makes a snapshot current once it is durable under its final name. The caller holds {@link #namingLock}. */
    private void makeCurrent(Snapshot snapshot) {
        synchronized (this) {
            current = snapshot;
            knownCorrupt = null; // the new snapshot may be equal to the corrupt one
        }
        try {
            dropStale();
        } catch (IOException e) { // harmless: the next start deletes them
            options.notices()
                    .info(
                            "Could not delete the files made obsolete by the snapshot of entry {}: {}.",
                            snapshot.point().index(),
                            e.toString());
        }
    }

    /** Deletes obsolete files that no reader has open. The caller holds {@link #namingLock}. */
    private void dropStale() throws IOException {
        long index = point().index();
        IncomingSnapshot received = incoming;
        if (received != null && transfer == null && received.snapshot().point().index() <= index) {
            incoming = null;
            received.discard();
        }
        for (SnapshotNames.Named name : named(disk, folder)) {
            Path path = folder.resolve(name.name());
            if (isStale(name, index) && !isRead(path)) {
                disk.delete(path);
            }
        }
    }

    private static boolean isStale(SnapshotNames.Named name, long currentIndex) {
        return name.index() < currentIndex || (name.index() == currentIndex && name.isSetAside());
    }

    private synchronized boolean isRead(Path path) {
        return readers.containsKey(path);
    }

    @Override
    public @Nullable Reader open() throws IOException {
        return open(disk::open);
    }

    /** Like {@link #open}, but for verification: bypasses the page cache where possible. */
    public @Nullable Reader openToCheck() throws IOException {
        return open(disk::openToCheck);
    }

    /** A way to open a file. */
    private interface Opening {
        Disk.File open(Path path) throws IOException;
    }

    private @Nullable Reader open(Opening opening) throws IOException {
        Snapshot snapshot;
        Path path;
        synchronized (this) {
            snapshot = current;
            if (snapshot == null) {
                return null;
            }
            path = pathOf(snapshot);
            readers.merge(path, 1, Integer::sum);
        }
        boolean opened = false;
        try {
            Disk.File file = opening.open(path); // a failure to open does not imply that the file is corrupt
            try {
                Reader reader = open(snapshot, path, file);
                opened = true;
                return reader;
            } finally {
                if (!opened) {
                    file.close();
                }
            }
        } catch (NoSuchFileException e) {
            markCorrupt(snapshot);
            throw new CorruptLogException(path, 0, 0, "the file is missing.");
        } finally {
            if (!opened) {
                release(path);
            }
        }
    }

    private Reader open(Snapshot snapshot, Path path, Disk.File file) throws IOException {
        try {
            SnapshotHeader.Found found = SnapshotHeader.read(file, path, group);
            if (found.header().id() != snapshot.id() || file.size() != snapshot.fileBytes()) {
                throw new CorruptLogException(path, 0, 0, "the ID or size of the snapshot file changed unexpectedly.");
            }
            return new FileSnapshotReader(
                    snapshot, path, file, found, () -> markCorrupt(snapshot), () -> release(path));
        } catch (StorageException e) {
            markCorrupt(snapshot);
            throw e;
        } catch (IOException e) {
            markCorrupt(snapshot);
            throw new CorruptLogException(path, 0, 0, "the disk returned a read error: " + e + ".");
        }
    }

    private Path pathOf(Snapshot snapshot) {
        return SnapshotNames.snapshot(
                folder, snapshot.point().index(), snapshot.point().term());
    }

    /** Unregisters a reader. A file may be deleted only after all its readers have released it. */
    private void release(Path path) {
        synchronized (this) {
            readers.computeIfPresent(path, (key, count) -> count == 1 ? null : count - 1);
        }
        synchronized (namingLock) {
            if (!closed) {
                try {
                    dropStale();
                } catch (IOException e) {
                    options.notices().info("Could not delete {}: {}.", path, e.toString());
                }
            }
        }
    }

    @Override
    public Transfer receive(Snapshot snapshot) throws IOException {
        synchronized (namingLock) {
            checkOpen();
            makeFolder();
            transfer = null;
            IncomingSnapshot before = incoming;
            if (before == null) {
                before = IncomingSnapshot.resume(disk, folder, group, snapshot, syncBytes(), options.notices());
            } else if (!before.isUsable() || !before.snapshot().equals(snapshot)) {
                incoming = null;
                before.discard();
                before = null;
            }
            IncomingSnapshot now =
                    before == null ? IncomingSnapshot.begin(disk, folder, group, snapshot, syncBytes()) : before;
            incoming = now;
            OpenTransfer opened = new OpenTransfer(now);
            transfer = opened;
            return opened;
        }
    }

    /** Stops all creating, renaming and deleting of files. Open readers keep working. */
    @Override
    public void close() throws IOException {
        synchronized (namingLock) {
            closed = true;
            transfer = null;
            if (incoming != null) {
                incoming.close();
            }
        }
    }

    private final class OwnSnapshot implements Writer {
        private final SnapshotHeader header;
        private final Path path;
        private final SnapshotOutput output;
        private @Nullable IOException failure;
        private boolean done;

        OwnSnapshot(SnapshotHeader header, Path path, SnapshotOutput output) {
            this.header = header;
            this.path = path;
            this.output = output;
        }

        @Override
        public void write(ByteBuffer content) throws IOException {
            checkUsable();
            int length = content.remaining();
            try {
                output.write(content);
            } catch (IOException e) {
                throw fail(e, length);
            }
        }

        private void checkUsable() throws IOException {
            if (failure != null) {
                throw new StorageException(
                        "An earlier write of this snapshot failed: " + failure.getMessage(), failure);
            }
            if (done) {
                throw new StorageException("The snapshot writer is already finished or closed.");
            }
        }

        private IOException fail(IOException cause, long bytes) {
            failure = cause instanceof DiskFullException
                    ? new StorageFullException(folder, bytes, cause)
                    : new StorageException("Writing " + path + " failed: " + cause + ".", cause);
            return failure;
        }

        @Override
        public boolean finish() throws IOException {
            checkUsable();
            try {
                output.finish();
                output.close();
                return publish();
            } catch (StorageException e) {
                failure = e;
                throw e;
            } catch (IOException e) {
                throw fail(e, 1);
            }
        }

        private boolean publish() throws IOException {
            SnapshotPoint point = header.point();
            synchronized (namingLock) {
                checkOpen();
                boolean newer = point.index() > point().index() || (point.index() == point().index() && isDamaged());
                if (newer) {
                    disk.rename(path, SnapshotNames.snapshot(folder, point.index(), point.term()));
                    disk.syncDirectory(folder);
                    done = true;
                    makeCurrent(new Snapshot(point, header.id(), output.position()));
                } else {
                    close();
                }
                return newer;
            }
        }

        @Override
        public void close() throws IOException {
            if (!done) {
                done = true;
                output.close();
                delete(path);
            }
        }
    }

    /**
     * A handle to the incoming snapshot. A superseded handle rejects calls, so that two never write to the same file.
     */
    private final class OpenTransfer implements Transfer {
        private final IncomingSnapshot received;

        OpenTransfer(IncomingSnapshot received) {
            this.received = received;
        }

        private void checkIsCurrent() throws StorageException {
            synchronized (namingLock) {
                if (transfer != this) {
                    throw new StorageException("The snapshot transfer was closed or replaced by a newer transfer.");
                }
            }
        }

        @Override
        public long received() {
            return received.received();
        }

        @Override
        public void append(ByteBuffer piece) throws IOException {
            checkIsCurrent();
            received.append(piece);
        }

        @Override
        public SnapshotPoint complete() throws IOException {
            checkIsCurrent();
            return received.complete();
        }

        @Override
        public void close() throws IOException {
            synchronized (namingLock) {
                if (transfer == this) {
                    transfer = null;
                    if (!closed) {
                        dropStale();
                    }
                }
            }
        }
    }
}

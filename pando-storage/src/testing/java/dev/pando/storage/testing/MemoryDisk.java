package dev.pando.storage.testing;

import dev.pando.storage.DataDirectoryInUseException;
import dev.pando.storage.Disk;
import dev.pando.storage.DiskFullException;
import dev.pando.storage.JournalBarrier;
import java.io.IOException;
import java.io.SyncFailedException;
import java.nio.ByteBuffer;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.UnaryOperator;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * An in-memory disk that simulates the behaviour and failures of a real one. Data is durable only after its file is
 * synced, and a name only after its directory is synced. Deterministic: the same calls and seeds produce the same
 * bytes. The disk follows the rules of a {@link Platform}.
 *
 * <p>Faults are scheduled by count, such as "the second write from now". {@link #crash} and {@link #kill} end the
 * simulated process: its open files and locks become invalid, and the disk can be used again.
 */
public final class MemoryDisk implements Disk {
    /**
     * Makes the random choices outside {@link #crash}: whether a failing operation takes partial effect, and which bit
     * flips.
     */
    private final RandomGenerator random;

    private final Platform platform;

    /** The open files. Empty unless the platform is Windows, so that none of its rules apply elsewhere. */
    private final WindowsHandles handles = new WindowsHandles();

    private final Set<Path> folders = new TreeSet<>();
    private NavigableMap<Path, MemoryFile> names = new TreeMap<>();
    private final NavigableMap<Path, MemoryFile> durableNames = new TreeMap<>();
    private final List<NameChange> pendingNames = new ArrayList<>();
    private final Set<Path> locks = new HashSet<>();

    private int process;
    private boolean dead;
    private long operations;
    private long writes;
    private long syncs;
    private long dieAt = Long.MAX_VALUE;
    private long failWriteAt = Long.MAX_VALUE;
    private long failSyncAt = Long.MAX_VALUE;
    private long capacity = Long.MAX_VALUE;
    private long reads;
    private long flipReadAt = Long.MAX_VALUE;
    private @Nullable Path failed;
    private @Nullable String tornSuffix;
    private @Nullable String fatalSuffix;
    private long operationsAfterFatalFile;

    /** Creates an empty disk with a fixed seed. */
    public MemoryDisk() {
        this(new SplittableRandom(0));
    }

    public MemoryDisk(RandomGenerator random) {
        this(random, Platform.POSIX.unlessOverridden());
    }

    public MemoryDisk(RandomGenerator random, Platform platform) {
        this.random = random;
        this.platform = platform;
    }

    /** A file creation, rename or deletion that becomes durable when its directory is synced. */
    private record NameChange(
            Path folder,
            @Nullable Path from,
            @Nullable Path to,
            @Nullable MemoryFile file) {}

    /** Creates a disk that durably holds the given files. */
    public static MemoryDisk holding(Map<Path, byte[]> files) {
        MemoryDisk disk = new MemoryDisk();
        disk.load(files);
        return disk;
    }

    /** Adds files durably. */
    public synchronized void load(Map<Path, byte[]> files) {
        files.forEach((path, bytes) -> {
            addFolders(path.getParent());
            MemoryFile file = MemoryFile.durable(bytes);
            names.put(path, file);
            durableNames.put(path, file);
        });
    }

    /** Returns all files as a process would read them now. */
    public synchronized NavigableMap<Path, byte[]> files() {
        NavigableMap<Path, byte[]> files = new TreeMap<>();
        names.forEach((path, file) -> files.put(path, file.bytes()));
        return files;
    }

    /** Returns a file's content as a process would read it now. */
    public synchronized byte[] bytes(Path path) throws IOException {
        return file(path).bytes();
    }

    // ---- faults ----

    /**
     * Simulates a power failure. The seed decides whether each unsynced sector is kept, lost or torn, and whether each
     * unsynced name change is kept or lost. On Windows, every name change after a lost one is lost too.
     */
    public synchronized void crash(long seed) {
        SplittableRandom chance = new SplittableRandom(seed);
        for (NameChange change : pendingNames) {
            if (chance.nextInt(3) > 0) {
                makeDurable(change);
            } else if (platform == Platform.WINDOWS) {
                break;
            }
        }
        pendingNames.clear();
        Set<MemoryFile> seen = new HashSet<>();
        for (MemoryFile file : durableNames.values()) {
            if (seen.add(file)) {
                file.crash(chance);
            }
        }
        names = new TreeMap<>(durableNames);
        endProcess();
    }

    /** Simulates killing the process while the host keeps running: nothing is lost, and nothing becomes durable. */
    public synchronized void kill() {
        handles.closeAll().forEach(this::removeName);
        endProcess();
    }

    private void endProcess() {
        process++;
        dead = false;
        dieAt = Long.MAX_VALUE;
        tornSuffix = null;
        failWriteAt = Long.MAX_VALUE;
        failSyncAt = Long.MAX_VALUE;
        flipReadAt = Long.MAX_VALUE;
        failed = null;
        locks.clear();
        handles.closeAll();
    }

    /**
     * Fails the n-th modifying operation from now, possibly after it takes effect, and all later operations until
     * {@link #crash} or {@link #kill}.
     */
    public synchronized void dieAtOperation(long n) {
        dieAt = operations + n;
    }

    /** Like {@link #dieAtOperation}, in the next write to a file with this suffix, of which a part becomes durable. */
    public synchronized void tearNextWrite(String suffix) {
        tornSuffix = suffix;
    }

    /** Like {@link #dieAtOperation}, counted from the next creation of a file with this suffix, in any process. */
    public synchronized void dieAfterCreating(String suffix, long n) {
        fatalSuffix = suffix;
        operationsAfterFatalFile = n;
    }

    /** Returns whether the fault scheduled by {@link #dieAtOperation} has occurred. */
    public synchronized boolean isDead() {
        return dead;
    }

    /** Returns the number of modifying operations so far: changes to files and names, and syncs. */
    public synchronized long operations() {
        return operations;
    }

    /** Fails the n-th write from now. Callers must assume that part of it may have been written. */
    public synchronized void failWrite(int n) {
        failWriteAt = writes + n;
    }

    /** Fails the n-th file or directory sync from now. A file's unsynced data may then never become durable. */
    public synchronized void failSync(int n) {
        failSyncAt = syncs + n;
    }

    /** Returns the path on which an injected write or sync failure occurred in this process; null if none has. */
    public synchronized @Nullable Path failed() {
        return failed;
    }

    /** Limits the stored data to this many bytes. Creating a directory also fails once the limit is reached. */
    public synchronized void setCapacity(long bytes) {
        capacity = bytes;
    }

    /** Returns the number of bytes stored. */
    public synchronized long used() {
        return names.values().stream().mapToLong(MemoryFile::used).sum();
    }

    @Override
    public synchronized long usableBytes(Path directory) {
        return capacity == Long.MAX_VALUE ? capacity : Math.max(0, capacity - used());
    }

    /** Flips bits of one stored byte. */
    public synchronized void flip(Path path, long offset, int mask) throws IOException {
        file(path).flip(offset, mask);
    }

    /** Makes the block at an offset fail all reads and partial writes, until the whole block is overwritten. */
    public synchronized void loseBlock(Path path, long offset) throws IOException {
        file(path).loseBlock(offset);
    }

    /** Makes the n-th file read from now return a flipped bit. */
    public synchronized void flipRead(int n) {
        flipReadAt = reads + n;
    }

    /** Cancels all scheduled faults that have not occurred yet, and removes the capacity limit. */
    public synchronized void recover() {
        fatalSuffix = null;
        dieAt = Long.MAX_VALUE;
        tornSuffix = null;
        failWriteAt = Long.MAX_VALUE;
        failSyncAt = Long.MAX_VALUE;
        flipReadAt = Long.MAX_VALUE;
        capacity = Long.MAX_VALUE;
    }

    /** Durably truncates a file. */
    public synchronized void cutFile(Path path, long size) throws IOException {
        MemoryFile file = file(path);
        file.truncate(size);
        file.sync();
    }

    /** Simulates a misdirected write by durably copying a range of a file to another offset. */
    public synchronized void misdirect(Path path, long from, long to, int length) throws IOException {
        MemoryFile file = file(path);
        byte[] bytes = new byte[length];
        int read = file.read(ByteBuffer.wrap(bytes), from);
        file.write(to, Arrays.copyOf(bytes, read));
        file.sync();
    }

    /** Erases all data and ends the simulated process. */
    public synchronized void wipe() {
        endProcess();
        names.clear();
        durableNames.clear();
        pendingNames.clear();
        folders.clear();
        capacity = Long.MAX_VALUE;
    }

    /** Returns the number of file reads so far. */
    public synchronized long reads() {
        return reads;
    }

    /** Returns the number of writes to a file, including those under earlier names. */
    public synchronized int writes(Path path) throws IOException {
        return file(path).writes();
    }

    /** Returns the number of syncs of a file, including those under earlier names. */
    public synchronized int syncs(Path path) throws IOException {
        return file(path).syncs();
    }

    // ---- Disk ----

    @Override
    public synchronized void createDirectories(Path directory) throws IOException {
        change();
        for (Path p = directory; p != null; p = p.getParent()) {
            if (names.containsKey(p)) {
                throw new FileAlreadyExistsException(p.toString());
            }
        }
        if (!folders.contains(directory) && capacity < Long.MAX_VALUE && used() >= capacity) {
            throw new DiskFullException(directory + ": no space left.");
        }
        addFolders(directory);
    }

    private void addFolders(@Nullable Path directory) {
        for (Path p = directory; p != null; p = p.getParent()) {
            folders.add(p);
        }
    }

    @Override
    public synchronized List<String> list(Path directory) throws IOException {
        alive(process);
        if (names.containsKey(directory)) {
            throw new NotDirectoryException(directory.toString());
        }
        Set<String> found = new TreeSet<>();
        for (Path path : names.keySet()) {
            addIfIn(directory, path, found);
        }
        for (Path folder : folders) {
            addIfIn(directory, folder, found);
        }
        return List.copyOf(found);
    }

    private static void addIfIn(Path directory, Path path, Set<String> found) {
        if (directory.equals(path.getParent())) {
            found.add(String.valueOf(path.getFileName()));
        }
    }

    @Override
    public synchronized boolean exists(Path path) throws IOException {
        alive(process);
        return (names.containsKey(path) && !handles.isDeletePending(path)) || folders.contains(path);
    }

    @Override
    public synchronized File open(Path path) throws IOException {
        alive(process);
        handles.checkNotDeletePending(path);
        return new Handle(path, file(path), process);
    }

    /** Opens a file that rejects writes that are not block-aligned. */
    @Override
    public synchronized File openBlocks(Path path) throws IOException {
        alive(process);
        handles.checkNotDeletePending(path);
        return new Handle(path, file(path), process) {
            @Override
            public void write(ByteBuffer source, long position) throws IOException {
                boolean isInBlocks = source.isDirect()
                        && source.alignmentOffset(source.position(), BLOCK_BYTES) == 0
                        && source.remaining() % BLOCK_BYTES == 0
                        && position % BLOCK_BYTES == 0;
                if (!isInBlocks) {
                    throw new IllegalArgumentException(path + ": the write of " + source + " at offset " + position
                            + " is not aligned to whole blocks.");
                }
                super.write(source, position);
            }
        };
    }

    @Override
    public synchronized File create(Path path) throws IOException {
        change();
        Path folder = path.getParent();
        if (folder == null || !folders.contains(folder)) {
            throw new NoSuchFileException(String.valueOf(folder));
        }
        handles.checkNotDeletePending(path);
        if (names.containsKey(path)) {
            throw new FileAlreadyExistsException(path.toString());
        }
        if (fatalSuffix != null && path.toString().endsWith(fatalSuffix)) {
            fatalSuffix = null;
            dieAtOperation(operationsAfterFatalFile);
        }
        MemoryFile file = new MemoryFile();
        names.put(path, file);
        pendingNames.add(new NameChange(folder, null, path, file));
        return new Handle(path, file, process);
    }

    @Override
    public synchronized void rename(Path from, Path to) throws IOException {
        if (platform == Platform.WINDOWS) {
            handles.checkRename(from, to, names);
        }
        MemoryFile file = file(from);
        change();
        if (!String.valueOf(from.getParent()).equals(String.valueOf(to.getParent()))) {
            throw new IOException("Cannot rename across directories: " + from + " to " + to);
        }
        names.remove(from);
        names.put(to, file);
        pendingNames.add(new NameChange(parent(to), from, to, file));
    }

    @Override
    public synchronized boolean moveDirectory(Path from, Path to) throws IOException {
        change();
        if (!folders.contains(from) || !folders.contains(parent(to))) {
            throw new NoSuchFileException(from.toString(), to.toString(), null);
        }
        if (exists(to)) {
            throw new FileAlreadyExistsException(to.toString());
        }
        UnaryOperator<Path> moved = path -> path.startsWith(from) ? to.resolve(from.relativize(path)) : path;
        List<Path> movedFolders = folders.stream().map(moved).toList();
        folders.clear();
        folders.addAll(movedFolders);
        moveNames(names, moved);
        moveNames(durableNames, moved);
        pendingNames.replaceAll(pending -> new NameChange(
                moved.apply(pending.folder()),
                pending.from() == null ? null : moved.apply(pending.from()),
                pending.to() == null ? null : moved.apply(pending.to()),
                pending.file()));
        return true;
    }

    private static void moveNames(Map<Path, MemoryFile> files, UnaryOperator<Path> moved) {
        Map<Path, MemoryFile> before = new TreeMap<>(files);
        files.clear();
        before.forEach((path, file) -> files.put(moved.apply(path), file));
    }

    @Override
    public synchronized void delete(Path path) throws IOException {
        change();
        if (folders.contains(path) && !list(path).isEmpty()) {
            throw new DirectoryNotEmptyException(path.toString());
        }
        folders.remove(path);
        handles.checkNotDeletePending(path);
        if (!handles.postponeDeletion(path, names.get(path))) {
            removeName(path);
        }
    }

    private void removeName(Path path) {
        if (names.remove(path) != null) {
            pendingNames.add(new NameChange(Objects.requireNonNull(path.getParent()), path, null, null));
        }
    }

    @Override
    public synchronized void syncDirectory(Path directory) throws IOException {
        if (platform == Platform.WINDOWS) {
            JournalBarrier.flush(this, directory); // as FileDisk does
            return;
        }
        change();
        if (++syncs == failSyncAt) {
            failed = directory;
            throw syncFailure("folder " + directory);
        }
        for (Iterator<NameChange> changes = pendingNames.iterator(); changes.hasNext(); ) {
            NameChange change = changes.next();
            if (change.folder().equals(directory)) {
                makeDurable(change);
                changes.remove();
            }
        }
    }

    /** Syncs a file. On Windows, also makes its name durable, and with it all earlier name changes. */
    private void syncFile(MemoryFile file) {
        file.sync();
        if (platform == Platform.WINDOWS) {
            int end = pendingNames.size();
            while (end > 0 && pendingNames.get(end - 1).file() != file) {
                end--;
            }
            List<NameChange> flushed = pendingNames.subList(0, end);
            flushed.forEach(this::makeDurable);
            flushed.clear();
        }
    }

    private void makeDurable(NameChange change) {
        if (change.from() == null && change.to() != null && change.file() != null) {
            durableNames.put(change.to(), change.file());
        } else if (change.from() != null && change.to() == null) {
            durableNames.remove(change.from());
        } else if (change.from() != null && durableNames.get(change.from()) == change.file()) {
            MemoryFile file = durableNames.remove(change.from());
            durableNames.put(change.to(), file);
        }
    }

    @Override
    public synchronized Lock lock(Path file) throws IOException {
        if (!names.containsKey(file)) {
            create(file).close();
        }
        handles.checkNotDeletePending(file);
        if (!locks.add(file)) {
            throw new DataDirectoryInUseException(file);
        }
        int owner = process;
        Handle held = new Handle(file, file(file), owner);
        return () -> {
            synchronized (this) {
                if (owner == process) {
                    locks.remove(file);
                    held.close();
                }
            }
        };
    }

    private MemoryFile file(Path path) throws IOException {
        MemoryFile file = names.get(path);
        if (file == null) {
            throw new NoSuchFileException(path.toString());
        }
        return file;
    }

    private static Path parent(Path path) throws IOException {
        Path parent = path.getParent();
        if (parent == null) {
            throw new IOException("The path has no parent directory: " + path);
        }
        return parent;
    }

    /** A plain exception, as a file channel throws. Its cause lets a test distinguish it from other failures. */
    private static IOException syncFailure(String target) {
        String message = "Injected: the sync of " + target + " failed.";
        return new IOException(message, new SyncFailedException(message));
    }

    private void alive(int owner) throws IOException {
        if (dead || owner != process) {
            throw new IOException("Injected: this process is dead.");
        }
    }

    /** Counts a modifying operation before it runs, and fails it if the process is scheduled to die. */
    private void change() throws IOException {
        alive(process);
        if (++operations >= dieAt) {
            dead = true;
            alive(process);
        }
    }

    private class Handle implements File {
        private final Path path;
        private final MemoryFile file;
        private final int owner;
        private boolean closed;

        Handle(Path path, MemoryFile file, int owner) {
            this.path = path;
            this.file = file;
            this.owner = owner;
            if (platform == Platform.WINDOWS) {
                handles.opened(file);
            }
        }

        @Override
        public int read(ByteBuffer target, long position) throws IOException {
            synchronized (MemoryDisk.this) {
                check();
                checkNotLocked();
                int start = target.position();
                checkReadable(position, position + target.remaining());
                int length = file.read(target, position);
                if (length > 0 && ++reads == flipReadAt) {
                    int at = start + random.nextInt(length);
                    target.put(at, (byte) (target.get(at) ^ 1 << random.nextInt(8)));
                }
                return length;
            }
        }

        @Override
        public void write(ByteBuffer source, long position) throws IOException {
            synchronized (MemoryDisk.this) {
                check();
                checkNotLocked();
                byte[] bytes = new byte[source.remaining()];
                source.get(bytes);
                file.replaceBlocks(position, position + bytes.length);
                checkReadable(position, position + bytes.length);
                if (tornSuffix != null && path.toString().endsWith(tornSuffix)) {
                    tear(position, bytes);
                }
                if (operations + 1 >= dieAt && random.nextBoolean()) {
                    file.write(position, bytes);
                }
                change();
                if (++writes == failWriteAt) {
                    failed = path;
                    throw new IOException("Injected: a write to " + path + " failed.");
                }
                if (capacity < Long.MAX_VALUE && used() + file.growth(position, bytes.length) > capacity) {
                    throw new DiskFullException(path + ": no space left.");
                }
                file.write(position, bytes);
            }
        }

        /** Tears the write before its padding, and throws. */
        private void tear(long position, byte[] bytes) throws IOException {
            int end = bytes.length;
            while (end > 0 && bytes[end - 1] == 0) {
                end--;
            }
            file.write(position, Arrays.copyOf(bytes, random.nextInt(end + 1)));
            file.sync();
            dead = true;
            alive(owner);
        }

        /** Locks on Windows are mandatory: they exclude every other handle, even one of the same process. */
        private void checkNotLocked() throws IOException {
            if (platform == Platform.WINDOWS && locks.contains(path)) {
                throw new IOException(path + " is locked through another handle.");
            }
        }

        private void checkReadable(long from, long to) throws IOException {
            if (file.isUnreadable(from, to)) {
                throw new IOException("Injected: a block of " + path + " can't be read.");
            }
        }

        @Override
        public void sync() throws IOException {
            synchronized (MemoryDisk.this) {
                check();
                if (operations + 1 >= dieAt && random.nextBoolean()) {
                    syncFile(file);
                }
                change();
                if (++syncs == failSyncAt) {
                    failed = path.endsWith(JournalBarrier.FILE_NAME) ? path.getParent() : path;
                    file.failSync(random);
                    throw syncFailure(path.toString());
                }
                syncFile(file);
            }
        }

        @Override
        public long size() throws IOException {
            synchronized (MemoryDisk.this) {
                check();
                return file.size();
            }
        }

        @Override
        public void truncate(long size) throws IOException {
            synchronized (MemoryDisk.this) {
                check();
                change();
                file.truncate(size);
            }
        }

        @Override
        public void close() {
            synchronized (MemoryDisk.this) {
                Path deleted = closed || dead || owner != process ? null : handles.closed(file);
                if (deleted != null) {
                    removeName(deleted);
                }
                closed = true;
            }
        }

        private void check() throws IOException {
            alive(owner);
            if (closed) {
                throw new IOException(path + " is closed.");
            }
        }
    }
}

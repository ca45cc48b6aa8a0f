package dev.pando.storage.directory;

import static dev.pando.storage.directory.DirectoryContents.GROUPS;
import static dev.pando.storage.directory.DirectoryContents.IDENTITY;
import static dev.pando.storage.directory.DirectoryContents.NEW_IDENTITY;

import dev.pando.storage.CustomLogStore;
import dev.pando.storage.DataDirectoryInUseException;
import dev.pando.storage.Disk;
import dev.pando.storage.DiskFullException;
import dev.pando.storage.StorageException;
import dev.pando.storage.custom.CustomLog;
import dev.pando.storage.custom.CustomLogOpener;
import dev.pando.storage.files.ChecksummedText;
import dev.pando.storage.files.DirectoryCheck;
import dev.pando.storage.files.DurableFiles;
import dev.pando.storage.internal.Remedies;
import dev.pando.storage.snapshot.LocalFiles;
import dev.pando.storage.store.Finding;
import dev.pando.storage.store.LogOptions;
import dev.pando.storage.store.LogRepair;
import dev.pando.storage.store.LogStore;
import dev.pando.storage.store.StorageFullException;
import dev.pando.storage.store.SurveyedFile;
import dev.pando.storage.wal.SegmentedLog;
import dev.pando.storage.wal.format.SegmentFormat;
import dev.pando.storage.wal.repair.OfflineLogRepair;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A member's data directory, with its identity and the storage of each Raft group; locked while it is open.
 *
 * <pre>
 * lock                            held while the directory is open
 * .pando-owner                    names the process that holds the lock
 * identity                        the member's identity
 * groups/GROUP/vote               a group's term and vote; GROUP is 16 hexadecimal digits
 * groups/GROUP/log/SEQUENCE.log   the group's log segments
 * groups/GROUP/snapshots/         the group's snapshots
 * groups/GROUP/store-version      with a custom log store, instead of the vote and the segments
 * log-store/                      with a custom log store, for any files that it keeps
 * state-machines/                 the live files of state machines; a start can rebuild them
 * before-rejoin/                  a copy of the data of the last member that left and joined again
 * </pre>
 *
 * <p>An invalid directory is left unchanged and rejected with an error that names the file. In particular, empty
 * storage is never accepted for an established member, and a directory with unrelated files never becomes a data
 * directory.
 *
 * <p>The directory of a host's replica opens outside that host only while the host is stopped and its journal is
 * replayed. It then holds the host's lock.
 *
 * <p>Not thread-safe. The stores that it opens document their own threading rules.
 */
public final class DataDirectory implements AutoCloseable {
    private final Disk disk;
    private final Path directory;
    private final LogOptions options;
    private final Disk.Lock lock;
    private final DirectoryCheck placement;
    private final Map<Long, SegmentedLog> open = new HashMap<>();

    /** Null for a member with the built-in log. */
    private final @Nullable CustomLogOpener custom;

    private @Nullable CustomLog customLog;
    private @Nullable Identity identity;

    private DataDirectory(
            Disk disk,
            Path directory,
            LogOptions options,
            Disk.Lock lock,
            @Nullable Identity identity,
            @Nullable CustomLogOpener custom) {
        this.custom = custom;
        this.disk = disk;
        this.directory = directory;
        this.options = options;
        this.lock = lock;
        this.placement = new DirectoryCheck(disk, directory, lock);
        this.identity = identity;
    }

    /**
     * Opens a data directory, creating it if it does not exist.
     *
     * @throws DataDirectoryInUseException if another member has it open
     * @throws StorageException if the directory cannot be used; the message says why and what to do
     */
    public static DataDirectory open(Disk disk, Path directory, LogOptions options) throws IOException {
        return open(disk, directory, options, null);
    }

    /** Like the method above, for a member whose log is in the given store; null for the built-in log. */
    public static DataDirectory open(
            Disk disk, Path directory, LogOptions options, CustomLogStore.@Nullable Factory store) throws IOException {
        List<String> names = list(disk, directory);
        DirectoryContents.checkNotForeign(disk, directory, names, store != null);
        try {
            if (!names.contains(IDENTITY)) {
                ReplicaGuard.checkMayCreate(disk, directory);
            }
            disk.createDirectories(directory);
            return lockAndRead(disk, directory, options, store);
        } catch (DiskFullException e) {
            throw new StorageFullException(directory, 1, e);
        } catch (StorageException | DataDirectoryInUseException e) {
            throw e;
        } catch (IOException e) {
            throw unusable(directory, e);
        }
    }

    /**
     * Returns whether the directory holds the data of a member that belongs to a cluster or has started to join one.
     *
     * @throws StorageException if the directory cannot be read
     */
    public static boolean holdsMember(Disk disk, Path directory) throws StorageException {
        return list(disk, directory).contains(IDENTITY);
    }

    /**
     * Reads the identity in a data directory without locking it; empty if there is none.
     *
     * @throws StorageException if the identity is corrupt, unreadable or of a newer format
     */
    public static Optional<Identity> identityIn(Disk disk, Path directory) throws StorageException {
        Path path = directory.resolve(IDENTITY);
        try {
            Identity saved = IdentityFile.decode(ChecksummedText.read(disk, path), path);
            return Optional.of(DivergenceMarkers.addTo(saved, disk.list(directory)));
        } catch (NoSuchFileException e) {
            return Optional.empty();
        } catch (StorageException e) {
            throw e;
        } catch (IOException e) {
            throw unusable(directory, e);
        }
    }

    /**
     * Deletes a data directory that is not open, if it exists. The identity goes first, so that no member starts on
     * what a crash leaves. The caller must fsync the parent directory.
     */
    public static void delete(Disk disk, Path directory) throws IOException {
        if (disk.exists(directory)) {
            disk.delete(directory.resolve(IDENTITY));
            disk.syncDirectory(directory);
            if (disk.exists(directory.resolve(LocalFiles.FOLDER))) {
                LocalFiles.delete(directory.resolve(LocalFiles.FOLDER)); // it may hold the application's symbolic links
            }
            DurableFiles.delete(disk, directory);
        }
    }

    /**
     * Opens the data directory of an existing member. Creates nothing, so that an unmounted disk is noticed.
     *
     * @throws StorageException if the directory holds no member data, or for the same reasons as {@link #open}
     */
    public static DataDirectory openExisting(Disk disk, Path directory, LogOptions options) throws IOException {
        return openExisting(disk, directory, options, null);
    }

    /** Like the method above, for a member whose log is in the given store; null for the built-in log. */
    public static DataDirectory openExisting(
            Disk disk, Path directory, LogOptions options, CustomLogStore.@Nullable Factory store) throws IOException {
        if (!holdsMember(disk, directory)) {
            List<String> names = list(disk, directory);
            DirectoryContents.checkNoLogWithoutIdentity(directory, names);
            DirectoryContents.checkNoNestedMember(disk, directory, names);
            throw new StorageException("There is no member data in " + directory
                    + ". Check that the disk is mounted and the path is correct. To create a new member"
                    + " there, start a cluster or join one.");
        }
        return open(disk, directory, options, store);
    }

    private static DataDirectory lockAndRead(
            Disk disk, Path directory, LogOptions options, CustomLogStore.@Nullable Factory store) throws IOException {
        Disk.Lock lock = ReplicaGuard.lock(disk, directory);
        try {
            List<String> names = disk.list(directory);
            DirectoryContents.checkNotForeign(
                    disk, directory, names, store != null); // again: another process may have held the lock
            if (!names.isEmpty()) {
                disk.syncDirectory(directory); // the process that saved the identity may have died before this fsync
            }
            CustomLogOpener custom = store == null ? null : new CustomLogOpener(store, disk, directory, options);
            Identity identity = null;
            if (names.contains(IDENTITY)) {
                byte[] text = ChecksummedText.read(disk, directory.resolve(IDENTITY));
                identity = DivergenceMarkers.addTo(IdentityFile.decode(text, directory.resolve(IDENTITY)), names);
                DirectoryContents.checkKindOfLog(directory, IdentityFile.hasCustomLog(text), custom != null);
            } else if (custom != null) {
                custom.checkEmpty();
            }
            return new DataDirectory(disk, directory, options, lock, identity, custom);
        } catch (IOException | RuntimeException | Error e) {
            lock.close();
            throw e;
        }
    }

    private static List<String> list(Disk disk, Path directory) throws StorageException {
        try {
            return disk.list(directory);
        } catch (NotDirectoryException | FileAlreadyExistsException e) {
            throw new StorageException(
                    directory + " is not a directory. Specify an existing directory, or a path where one can be"
                            + " created.",
                    e);
        } catch (StorageException e) {
            throw e;
        } catch (IOException e) {
            throw unusable(directory, e);
        }
    }

    private static StorageException unusable(Path directory, IOException e) {
        return new StorageException(
                directory + " cannot be used: " + e + ". The member needs a directory that it can read and write.", e);
    }

    // ---- offline inspection ----

    /** @throws StorageException if the member has a custom log store, which offline tools cannot open */
    public static void checkHasBuiltInLog(Disk disk, Path directory) throws StorageException {
        DirectoryContents.checkKindOfLog(directory, hasCustomLog(disk, directory), false);
    }

    /** Returns whether the member has a custom log store; false if its identity cannot be read. */
    public static boolean hasCustomLog(Disk disk, Path directory) {
        try {
            return IdentityFile.hasCustomLog(ChecksummedText.read(disk, directory.resolve(IDENTITY)));
        } catch (IOException e) {
            return false; // the inspection reports an unreadable identity
        }
    }

    /** Returns the IDs of the groups that have data in a directory, including corrupt data. */
    public static List<Long> groups(Disk disk, Path directory) throws IOException {
        if (!list(disk, directory).contains(GROUPS)) {
            return List.of();
        }
        return disk.list(directory.resolve(GROUPS)).stream()
                .filter(name -> name.matches("[0-9a-f]{16}"))
                .map(name -> Long.parseUnsignedLong(name, 16))
                .toList();
    }

    /** Returns the directory that holds a group's data. */
    public static Path groupFolder(Path directory, long group) {
        return directory.resolve(GROUPS).resolve(HexFormat.of().toHexDigits(group));
    }

    /** @throws DataDirectoryInUseException if a member is running in the directory */
    public static Disk.Lock lock(Disk disk, Path directory) throws IOException {
        return ReplicaGuard.lock(disk, directory);
    }

    /** Reads and verifies the identity file. */
    public static SurveyedFile surveyIdentity(Disk disk, Path directory) throws IOException {
        Path path = directory.resolve(IDENTITY);
        try {
            Identity found = IdentityFile.decode(ChecksummedText.read(disk, path), path);
            String contents = "member " + found.member() + ", " + found.state();
            return new SurveyedFile(path, IdentityFile.encode(found).length, contents, List.of());
        } catch (NoSuchFileException e) {
            Finding missing = Finding.damage(path, 0, 0, "the file is missing.");
            return new SurveyedFile(path, 0, "member identity", List.of(missing));
        } catch (StorageException e) {
            return new SurveyedFile(path, 0, "member identity", List.of(Finding.of(e, path)));
        }
    }

    /** Returns the directory's path. */
    public Path path() {
        return directory;
    }

    /** Returns the member's identity; empty if none has been saved yet. */
    public Optional<Identity> identity() {
        return Optional.ofNullable(identity);
    }

    /**
     * Durably and atomically saves an identity: after a crash, either the old or the new one is present.
     *
     * <p>On a full disk, a {@linkplain Identity#isOver terminal} identity or one with a new divergence may instead
     * overwrite the old one in place, and a crash during that write can leave neither.
     *
     * @throws IllegalArgumentException if the identity belongs to another member, unless it restarts an unfinished join
     *     in the other role, or after a recovery. The caller must then have checked that the log is empty
     * @throws StorageFullException if the disk is full; the old identity is still present, unless it lacks a divergence
     * @throws StorageException if the write failed; either the old or the new identity may be present
     */
    public void save(Identity newIdentity) throws IOException {
        if (identity != null
                && !identity.member().equals(newIdentity.member())
                && !restartsJoin(identity, newIdentity)) {
            throw new IllegalArgumentException("The data directory belongs to member " + identity.member()
                    + " and cannot be assigned to member " + newIdentity.member() + ".");
        }
        Path unfinished = directory.resolve(NEW_IDENTITY);
        try {
            disk.delete(unfinished);
            try (Disk.File file = disk.create(unfinished)) {
                file.write(ByteBuffer.wrap(IdentityFile.encode(newIdentity, custom != null)), 0);
                file.sync();
            }
            disk.rename(unfinished, directory.resolve(IDENTITY));
            disk.syncDirectory(directory);
            DivergenceMarkers.clear(disk, directory);
        } catch (DiskFullException e) {
            saveOnFullDisk(newIdentity, e);
        } catch (IOException e) {
            throw unusable(directory, e);
        }
        identity = newIdentity;
    }

    private static boolean restartsJoin(Identity before, Identity after) {
        boolean correctsRole = before.state() == Identity.State.JOINING
                && before.admission().isWitness() != after.admission().isWitness();
        return after.state() == Identity.State.JOINING && (correctsRole || before.isDisplaced());
    }

    private void saveOnFullDisk(Identity newIdentity, DiskFullException full) throws IOException {
        try {
            if (identity == null) {
                throw full;
            }
            boolean isSaved = FullDiskIdentity.save(disk, directory, identity, newIdentity, custom != null);
            if (!isSaved) {
                throw full;
            }
        } catch (DiskFullException e) {
            throw new StorageFullException(directory, 1, e);
        } catch (IOException e) {
            throw unusable(directory, e);
        }
    }

    /**
     * Gives the directory of a member that {@linkplain Identity#mayRejoin may rejoin} to a new member. The old data is
     * kept in a subdirectory, because its cluster may be gone. After a crash, the call can be repeated unless the
     * directory already belongs to the new member.
     *
     * @return the subdirectory; an earlier copy in it is replaced
     * @throws IllegalStateException if the member may not rejoin or has a custom log store, or a group is open
     * @throws StorageException if the data cannot be moved; nothing is lost
     */
    public Path replaceLeftMember(Identity successor) throws IOException {
        Identity left = identity;
        if (left == null || !left.mayRejoin() || custom != null || !open.isEmpty()) {
            throw new IllegalStateException("The member in " + directory
                    + " can only be replaced if it has the built-in log, left by itself and has stopped.");
        }
        Path copy = LeftMemberData.moveAside(disk, directory);
        identity = null;
        save(successor);
        return copy;
    }

    /**
     * Opens a group's storage. Creates it if absent, unless the member {@linkplain Identity#hasHistory has run before}.
     *
     * @throws IllegalStateException if the group is already open, or no identity has been saved yet
     * @throws StorageException for the same reasons as {@link SegmentedLog#open}
     */
    public LogStore openGroup(long group) throws IOException {
        return openGroup(group, store -> {});
    }

    /**
     * Like {@link #openGroup(long)}, with a check of the content.
     *
     * @param check may read the store, and rejects it by throwing. Nothing has been written by then, except to clean up
     *     after a crash
     */
    public LogStore openGroup(long group, Consumer<LogStore> check) throws IOException {
        if (identity == null) {
            throw new IllegalStateException("An identity must be saved before a group is opened.");
        }
        if (open.containsKey(group) || customLog != null) {
            throw new IllegalStateException("Group " + group + " is already open.");
        }
        Path folder = groupFolder(directory, group);
        try {
            if (custom != null) {
                customLog = custom.open(folder, group, identity.member(), identity.hasHistory(), check);
                return customLog;
            }
            // A cluster is bootstrapped at its first member's highest level. Any other member has yet to learn the
            // level.
            SegmentFormat format = identity.state() == Identity.State.FOUNDING
                    ? SegmentFormat.atLevel(options.highestLevel())
                    : SegmentFormat.PLAIN;
            SegmentedLog store = SegmentedLog.open(disk, folder, group, options, identity.hasHistory(), format, check);
            open.put(group, store);
            return store;
        } catch (DiskFullException e) {
            throw new StorageFullException(
                    directory, custom == null && options.firstSegmentBytes() == 0 ? options.segmentBytes() : 1, e);
        } catch (StorageException e) {
            throw e;
        } catch (IOException e) {
            throw unusable(folder, e);
        }
    }

    /** Closes a group's store and opens it again, so that {@link LogStore#recoveredLog} includes what was written. */
    public LogStore reopenGroup(long group) throws IOException {
        LogStore store = custom == null ? open.remove(group) : customLog;
        customLog = null;
        if (store != null) {
            store.close();
        }
        return openGroup(group);
    }

    /**
     * Scans a group's whole log in order to repair it. The group must stay closed during the repair.
     *
     * @throws StorageException for the same reasons as {@link OfflineLogRepair#scan}
     */
    public LogRepair examineGroup(long group) throws IOException {
        if (open.containsKey(group)) {
            throw new IllegalStateException("Group " + group + " cannot be examined while it is open.");
        }
        if (custom != null) {
            throw new StorageException("The data in " + directory + " is corrupt. " + Remedies.CUSTOM_STORE);
        }
        return OfflineLogRepair.scan(disk, groupFolder(directory, group), group, options);
    }

    /**
     * Checks that the directory and its open files have not been deleted, moved or replaced since the previous check,
     * and renews the lock. Must not run concurrently with a write to a store.
     *
     * @throws StorageException if they have, or another process has taken the lock; the caller must stop writing
     */
    public void checkInPlace() throws StorageException {
        List<Path> held = new ArrayList<>(List.of(directory));
        for (SegmentedLog store : open.values()) {
            for (Path file : store.openFiles()) {
                held.add(Objects.requireNonNull(file.getParent()));
                held.add(file);
            }
        }
        if (customLog != null) {
            held.addAll(customLog.heldPaths());
        }
        placement.run(held, identity == null ? List.of() : List.of(directory.resolve(IDENTITY)));
    }

    /** Explains an operation that failed on a missing file before {@link #checkInPlace} noticed the loss. */
    public static String describeLoss(NoSuchFileException missing) {
        return DirectoryCheck.describeLoss("The data directory", missing.getFile() + " is missing");
    }

    /**
     * Durably copies the member's data to a sibling directory. If this directory is a mount point or a host's replica,
     * or its parent is not writable, the copy becomes a subdirectory instead. The member must not be running.
     * The copy may share finished files with the original.
     *
     * @param suffix appended to the directory's name, such as {@code .before-recovery}. Without its leading dot, it is
     *     the name of the subdirectory
     * @return the path of the copy; a number is appended if the name is already taken
     * @throws StorageException if the copy fails or the disk is full; the member's data is unchanged
     */
    public Path copyAside(String suffix) throws IOException {
        return copyAside(suffix, true);
    }

    /**
     * Like {@link #copyAside(String)}.
     *
     * @param copiesUnfinished whether to include the unfinished files that every start deletes
     */
    public Path copyAside(String suffix, boolean copiesUnfinished) throws IOException {
        return new AsideCopy(disk, directory, copiesUnfinished).write(suffix);
    }

    /** Returns the least disk space that a copy without the unfinished files needs. */
    public long leastCopyBytes() throws IOException {
        return new AsideCopy(disk, directory, /* copiesUnfinished= */ false).leastBytes();
    }

    /** Returns the path that {@link #copyAside} would use. */
    public Path unusedCopyPath(String suffix) throws IOException {
        return new AsideCopy(disk, directory, /* copiesUnfinished= */ false).unusedPath(suffix);
    }

    /** Returns whether copies of this size fit on a disk. The free space is -1 if it is unknown. */
    public static boolean copiesFit(long bytes, long usableBytes) {
        return AsideCopy.fits(bytes, usableBytes);
    }

    /** Closes any stores that are still open and releases the lock. */
    @Override
    public void close() throws IOException {
        try {
            for (LogStore store : open.values()) {
                store.close();
            }
            open.clear();
            if (customLog != null) {
                customLog.close();
            }
        } finally {
            lock.close();
        }
    }
}

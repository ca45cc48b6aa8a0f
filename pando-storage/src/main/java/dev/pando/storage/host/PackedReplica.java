package dev.pando.storage.host;

import dev.pando.storage.Disk;
import dev.pando.storage.files.DurableFiles;
import dev.pando.storage.internal.DiskCall;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A replica whose record and files are stored in one slot. Changes go to its {@link ReplicaImage}, which acts as the
 * page cache, and a sync commits the whole image atomically.
 *
 * <p>Unpacking has two steps. {@link #createFiles} replaces the image by {@link UnpackedFiles}, while the slot still
 * holds all that was synced. The next sync, which is usually a checkpoint's, publishes the files and frees the slot.
 *
 * <p>Thread-safe. The monitor also guards the image and the replica's {@link PackedFile}s. No thread holds the monitors
 * of two replicas.
 */
final class PackedReplica {
    final ReplicaName name;
    final int slot;

    private final PackedReplicas owner;
    private final List<PackedFile> open = new ArrayList<>(0);

    /** Null once the files have been created, or the replica is forgotten. */
    private @Nullable ReplicaImage image;

    /** Null except between the two steps of unpacking. */
    private @Nullable UnpackedFiles unpublished;

    /** Whether the image has changed since it was last staged. Written under the monitor. */
    private volatile boolean isDirty;

    private long stagedVersion;

    /** Whether the replica was created by this process and has never been staged. */
    private boolean isNew;

    /** An operation on the image. */
    interface Step<T> {
        T run(ReplicaImage image) throws IOException;
    }

    PackedReplica(PackedReplicas owner, int slot, ReplicaImage image, boolean isNew) {
        this.owner = owner;
        this.slot = slot;
        this.image = image;
        this.name = ReplicaName.of(image.record);
        this.isNew = isNew;
    }

    /** Reads from the image, or from the files once they exist. */
    synchronized <T> T read(Step<T> packed, DiskCall<T> unpacked) throws IOException {
        return image != null ? packed.run(image) : unpacked.run();
    }

    /**
     * Changes the record or the names in the image.
     *
     * @param change returns false if the image cannot take the change
     * @return false if the replica is now unpacked, so that the caller must change the files
     */
    synchronized boolean tryChange(Step<Boolean> change) throws IOException {
        boolean isChanged = image != null && change.run(image);
        if (isChanged) {
            isDirty = true;
        } else {
            unpack();
        }
        return isChanged;
    }

    synchronized Disk.File open(Path path, String file, ReplicaFile.Opener opener) throws IOException {
        if (image == null) {
            return new PackedFile(this, opener, opener.open(path));
        }
        FileImage content = image.files.get(file);
        if (content == null) {
            throw new NoSuchFileException(path.toString());
        }
        PackedFile opened = new PackedFile(this, opener, content);
        open.add(opened);
        return opened;
    }

    synchronized void closed(PackedFile file) {
        open.remove(file);
    }

    /** Returns how much more the image can hold. A deleted file that outlives the image has no limit. */
    synchronized int freeBytes() {
        return image == null ? Integer.MAX_VALUE : image.freeBytes();
    }

    synchronized void markDirty() {
        isDirty = image != null;
    }

    boolean isDirty() {
        return isDirty;
    }

    /** Returns a file's present name; null if it was deleted. */
    private @Nullable String nameOf(@Nullable FileImage content) {
        if (image != null) {
            for (Map.Entry<String, FileImage> file : image.files.entrySet()) {
                if (file.getValue().equals(content)) {
                    return file.getKey();
                }
            }
        }
        return null;
    }

    /** Syncs a file of the image. A checkpoint syncs many replicas in turn, so the first commit takes them all. */
    void syncFile(FileImage content) throws IOException {
        synchronized (this) {
            String file = nameOf(content);
            if (file != null && file.endsWith(DurableFiles.UNFINISHED)) {
                return; // no commit can hold the file's final name without its content
            }
        }
        if (isDirty) {
            owner.commitAll();
        }
        commit();
    }

    /** A member sends nothing until its log exists, so all the steps of its creation share one commit. */
    void syncNames() throws IOException {
        synchronized (this) {
            if (isNew && image != null && !image.hasSegment()) {
                return;
            }
        }
        commit();
    }

    /** Makes durable all changes that were made to the image. */
    void commit() throws IOException {
        long version;
        synchronized (this) {
            publish();
            version = stage();
        }
        owner.slots().commit(version);
    }

    /** Returns the version that holds the image's changes. */
    synchronized long stage() {
        if (isDirty && image != null) {
            stagedVersion = owner.slots().stage(slot, image.encode());
            isNew = false;
        }
        isDirty = false;
        return stagedVersion;
    }

    /** Durably gives the replica its own files. Idempotent. */
    synchronized void unpack() throws IOException {
        createFiles();
        publish();
    }

    /** Takes the first step of unpacking. After a failure, the replica remains packed. */
    synchronized void createFiles() throws IOException {
        if (image == null) {
            return;
        }
        UnpackedFiles files = owner.filesOf(name, image.isTrashed);
        Map<PackedFile, Disk.File> reopened = new LinkedHashMap<>();
        try {
            files.write(image);
            for (PackedFile handle : open) {
                String file = nameOf(handle.content());
                if (file != null) {
                    reopened.put(handle, handle.opener.open(ReplicaImage.resolve(owner.pathOf(name), file)));
                }
            }
        } catch (IOException | RuntimeException e) {
            for (Disk.File file : reopened.values()) {
                file.close();
            }
            files.delete();
            throw e;
        }
        reopened.forEach(PackedFile::switchTo);
        open.clear();
        unpublished = files;
        image = null;
    }

    /** Takes the second step of unpacking, if it is due. A failure stops the host, because either form may be valid. */
    synchronized void publish() throws IOException {
        if (unpublished == null) {
            return;
        }
        owner.slots().checkNotFailed();
        boolean wasInterrupted = Thread.interrupted(); // the thread may have run application code
        try {
            unpublished.publish();
        } catch (IOException | RuntimeException e) {
            throw owner.slots().fail(e);
        } finally {
            if (wasInterrupted) {
                Thread.currentThread().interrupt();
            }
        }
        owner.release(this);
        unpublished = null;
    }

    /** Durably deletes the replica. Returns false if it is unpacked, so that the caller must delete its catalog file. */
    synchronized boolean tryForget() throws IOException {
        if (image == null) {
            publish();
            return false;
        }
        owner.filesOf(name, image.isTrashed).delete();
        owner.release(this);
        image = null;
        return true;
    }

    synchronized void close() throws IOException {
        if (unpublished != null) {
            unpublished.close();
        }
    }
}

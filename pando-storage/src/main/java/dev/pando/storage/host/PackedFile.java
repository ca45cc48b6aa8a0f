package dev.pando.storage.host;

import dev.pando.storage.Disk;
import dev.pando.storage.DiskFullException;
import dev.pando.storage.files.LazyFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** An open file of a {@link PackedReplica}, which stays usable when the replica is unpacked. Thread-safe. */
final class PackedFile implements Disk.File, LazyFile {
    /** What a log leaves free in the slot even on a full disk, for a new identity and the applied indexes. */
    private static final int OTHER_FILES_BYTES = 1024;

    /** What a log uses only on a full disk, for elections and configurations. */
    private static final int RESERVE_BYTES = 2048;

    final ReplicaFile.Opener opener;

    private final PackedReplica replica;

    // Exactly one of these is set. Both are guarded by the replica's monitor, but the file never changes once it is set.
    private @Nullable FileImage content;
    private volatile Disk.@Nullable File file;

    PackedFile(PackedReplica replica, ReplicaFile.Opener opener, FileImage content) {
        this.replica = replica;
        this.opener = opener;
        this.content = content;
    }

    PackedFile(PackedReplica replica, ReplicaFile.Opener opener, Disk.File file) {
        this.replica = replica;
        this.opener = opener;
        this.file = file;
    }

    @Nullable FileImage content() {
        synchronized (replica) {
            return content;
        }
    }

    void switchTo(Disk.File created) {
        file = created;
        content = null;
    }

    private Disk.File file() {
        return Objects.requireNonNull(file, "A deleted file of a packed replica cannot grow.");
    }

    @Override
    public long allocate(long from, long bytes) throws IOException {
        synchronized (replica) {
            if (content == null) {
                return Long.MAX_VALUE;
            }
            int usable = replica.freeBytes() - content.omittedBefore(from) - OTHER_FILES_BYTES;
            try {
                if (bytes + RESERVE_BYTES > usable) {
                    replica.createFiles();
                }
                return Long.MAX_VALUE;
            } catch (DiskFullException e) {
                return from + Math.max(0, usable);
            }
        }
    }

    @Override
    public int read(ByteBuffer target, long position) throws IOException {
        synchronized (replica) {
            if (content != null) {
                return content.read(target, position);
            }
        }
        return file().read(target, position);
    }

    @Override
    public void write(ByteBuffer source, long position) throws IOException {
        synchronized (replica) {
            if (content != null) {
                boolean isWritten = content.tryWrite(source, position, replica.freeBytes());
                if (isWritten) {
                    replica.markDirty();
                    return;
                }
                replica.createFiles();
            }
        }
        file().write(source, position);
    }

    @Override
    public void sync() throws IOException {
        FileImage packed = content();
        if (packed != null) {
            replica.syncFile(packed);
        } else {
            file().sync();
            replica.publish();
        }
    }

    @Override
    public long size() throws IOException {
        synchronized (replica) {
            if (content != null) {
                return content.size();
            }
        }
        return file().size();
    }

    @Override
    public void truncate(long size) throws IOException {
        synchronized (replica) {
            if (content != null) {
                content.truncate(size);
                replica.markDirty();
                return;
            }
        }
        file().truncate(size);
    }

    @Override
    public void close() throws IOException {
        replica.closed(this);
        Disk.File created = file;
        if (created != null) {
            created.close();
        }
    }
}

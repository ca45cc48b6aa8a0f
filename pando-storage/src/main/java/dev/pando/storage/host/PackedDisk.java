package dev.pando.storage.host;

import dev.pando.storage.Disk;
import dev.pando.storage.files.DurableFiles;
import dev.pando.storage.internal.DiskCall;
import java.io.IOException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Shows each {@link PackedReplica} as an ordinary directory, and passes all other paths to another disk. An image holds
 * a replica's small files and its first segment. Anything else, such as a snapshot, unpacks the replica. Thread-safe.
 */
final class PackedDisk implements Disk {
    private static final String LOG = "/log";

    private final Disk disk;
    private final PackedReplicas replicas;

    /** The directory of all replicas; absolute and normalized. */
    private final Path root;

    /** A path within a packed replica, with its name in the {@link ReplicaImage}. */
    private record Place(PackedReplica replica, String name) {}

    /** An operation on a name in an image. */
    private interface Step<T> {
        T run(ReplicaImage image, String name) throws IOException;
    }

    PackedDisk(Disk disk, PackedReplicas replicas) {
        this.disk = disk;
        this.replicas = replicas;
        this.root = replicas.directory().toAbsolutePath().normalize();
    }

    private @Nullable Place locate(Path path) {
        if (replicas.all().isEmpty()) {
            return null;
        }
        Path absolute = path.toAbsolutePath().normalize();
        int depth = root.getNameCount();
        if (absolute.getNameCount() <= depth || !absolute.startsWith(root)) {
            return null;
        }
        PackedReplica replica = replicas.find(absolute.getName(depth).toString());
        if (replica == null) {
            return null;
        }
        StringBuilder name = new StringBuilder();
        for (int i = depth + 1; i < absolute.getNameCount(); i++) {
            name.append('/').append(absolute.getName(i));
        }
        return new Place(replica, name.toString());
    }

    private <T> T read(Path path, Step<T> packed, DiskCall<T> unpacked) throws IOException {
        Place place = locate(path);
        return place == null ? unpacked.run() : place.replica.read(image -> packed.run(image, place.name), unpacked);
    }

    /** See {@link PackedReplica#tryChange}. */
    private boolean tryChange(Path path, Step<Boolean> change) throws IOException {
        Place place = locate(path);
        return place != null && place.replica.tryChange(image -> change.run(image, place.name));
    }

    /** Durably unpacks the replica that a path belongs to, if any. */
    void unpack(Path path) throws IOException {
        Place place = locate(path);
        if (place != null) {
            place.replica.unpack();
        }
    }

    @Override
    public void createDirectories(Path directory) throws IOException {
        boolean isPacked = tryChange(directory, (image, name) -> {
            boolean fits = image.directories.contains(name)
                    || ((name.isEmpty() || name.endsWith(LOG)) && !image.exists(name) && image.canAdd(name));
            if (fits) {
                image.addDirectories(name); // durable with the first file that is synced in it
            }
            return fits;
        });
        if (!isPacked) {
            disk.createDirectories(directory);
        }
    }

    @Override
    public List<String> list(Path directory) throws IOException {
        if (directory.equals(replicas.directory())) {
            return listReplicas();
        }
        Step<List<String>> packed = (image, name) -> {
            if (image.files.containsKey(name)) {
                throw new NotDirectoryException(directory.toString());
            }
            return image.list(name);
        };
        return read(directory, packed, () -> disk.list(directory));
    }

    private List<String> listReplicas() throws IOException {
        Set<String> names = new TreeSet<>();
        for (PackedReplica replica : replicas.all()) {
            if (exists(replicas.pathOf(replica.name))) {
                names.add(replica.name.toString());
            }
        }
        names.addAll(disk.list(replicas.directory()));
        return List.copyOf(names);
    }

    @Override
    public boolean exists(Path path) throws IOException {
        return read(path, ReplicaImage::exists, () -> disk.exists(path));
    }

    @Override
    public File openBlocks(Path path) throws IOException {
        return open(path, disk::openBlocks);
    }

    @Override
    public File openToCheck(Path path) throws IOException {
        return open(path, disk::openToCheck);
    }

    @Override
    public File open(Path path) throws IOException {
        return open(path, disk::open);
    }

    private File open(Path path, ReplicaFile.Opener opener) throws IOException {
        Place place = locate(path);
        return place == null ? opener.open(path) : place.replica.open(path, place.name, opener);
    }

    @Override
    public File create(Path path) throws IOException {
        boolean isPacked = tryChange(path, (image, name) -> {
            if (image.exists(name)) {
                throw new FileAlreadyExistsException(path.toString());
            }
            String parent = parentOf(name);
            boolean extendsLog = parent.endsWith(LOG) && image.hasSegment() && !name.endsWith(DurableFiles.CEILINGS_MARKER);
            boolean fits = !extendsLog && image.directories.contains(parent) && image.canAdd(name);
            if (fits) {
                image.files.put(name.intern(), new FileImage());
            }
            return fits;
        });
        return isPacked ? open(path) : disk.create(path);
    }

    private static String parentOf(String name) {
        return name.substring(0, Math.max(0, name.lastIndexOf('/')));
    }

    @Override
    public void rename(Path from, Path to) throws IOException {
        boolean isPacked = tryChange(from, (image, name) -> {
            FileImage file = image.files.get(name);
            String target = parentOf(name) + "/" + to.getFileName();
            if (file == null || !image.canAdd(target)) {
                return false;
            }
            image.files.remove(name);
            image.files.put(target.intern(), file);
            return true;
        });
        if (!isPacked) {
            disk.rename(from, to);
        }
    }

    @Override
    public void delete(Path path) throws IOException {
        boolean isPacked = tryChange(path, (image, name) -> {
            if (!image.list(name).isEmpty()) {
                throw new DirectoryNotEmptyException(path.toString());
            }
            image.files.remove(name);
            image.directories.remove(name);
            return true;
        });
        if (!isPacked) {
            disk.delete(path);
        }
    }

    @Override
    public void syncDirectory(Path directory) throws IOException {
        Place place = locate(directory);
        if (place != null) {
            place.replica.syncNames(); // a replica that was found has changed no name outside its image
        } else {
            disk.syncDirectory(directory);
        }
    }

    @Override
    public boolean link(Path existing, Path link) throws IOException {
        unpack(existing);
        unpack(link);
        return disk.link(existing, link);
    }

    @Override
    public boolean moveDirectory(Path from, Path to) throws IOException {
        unpack(from);
        return disk.moveDirectory(from, to);
    }

    @Override
    public long usableBytes(Path directory) throws IOException {
        return disk.usableBytes(locate(directory) == null ? directory : replicas.directory());
    }

    /** A file has no key while it is packed. */
    @Override
    public @Nullable Object fileKey(Path path) throws IOException {
        Step<Optional<Object>> packed = (image, name) -> {
            if (!image.exists(name)) {
                throw new NoSuchFileException(path.toString());
            }
            return Optional.empty();
        };
        return read(path, packed, () -> Optional.ofNullable(disk.fileKey(path))).orElse(null);
    }

    @Override
    public boolean canCreateSibling(Path directory) throws IOException {
        return disk.canCreateSibling(directory);
    }

    @Override
    public Lock lock(Path file) throws IOException {
        return disk.lock(file);
    }
}

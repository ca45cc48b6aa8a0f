package dev.pando.storage.offline;

import dev.pando.storage.Disk;
import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * A thread-safe copy-on-write {@link Disk} that reads from another disk and keeps all changes in memory. It lets the
 * real start-up code run as a dry run, to find out what a start would change.
 *
 * <p>A second implementation of the crash recovery would drift from the real one, and a dry-run flag in the real one
 * would risk a write.
 */
final class ScratchDisk implements Disk {
    private final Disk disk;

    /** The files opened, created or deleted through this overlay; an empty value marks a deletion. Guarded by this. */
    private final Map<Path, Optional<ScratchFile>> files = new TreeMap<>();

    ScratchDisk(Disk disk) {
        this.disk = disk;
    }

    /** Returns the existing files that would be deleted. */
    synchronized List<Path> deleted() throws IOException {
        List<Path> deleted = new ArrayList<>();
        for (Map.Entry<Path, Optional<ScratchFile>> entry : files.entrySet()) {
            if (entry.getValue().isEmpty() && disk.exists(entry.getKey())) {
                deleted.add(entry.getKey());
            }
        }
        return deleted;
    }

    /** Returns the files that would be modified or created. */
    synchronized List<Path> written() {
        List<Path> written = new ArrayList<>();
        files.forEach((path, file) -> {
            if (file.isPresent() && file.get().isChanged()) {
                written.add(path);
            }
        });
        return written;
    }

    @Override
    public void createDirectories(Path directory) {
        // directories are implied by the files in them
    }

    @Override
    public synchronized List<String> list(Path directory) throws IOException {
        TreeSet<String> names = new TreeSet<>(disk.list(directory));
        files.forEach((path, file) -> {
            if (directory.equals(path.getParent())) {
                String name = String.valueOf(path.getFileName());
                names.remove(name);
                if (file.isPresent()) {
                    names.add(name);
                }
            }
        });
        return List.copyOf(names);
    }

    @Override
    public synchronized boolean exists(Path path) throws IOException {
        Optional<ScratchFile> known = files.get(path);
        return known == null ? disk.exists(path) : known.isPresent();
    }

    @Override
    public synchronized File open(Path path) throws IOException {
        Optional<ScratchFile> known = files.get(path);
        if (known == null) {
            known = Optional.of(new ScratchFile(() -> disk.open(path)));
            files.put(path, known);
        }
        return known.orElseThrow(() -> new NoSuchFileException(path.toString())).open();
    }

    @Override
    public synchronized File create(Path path) throws IOException {
        if (exists(path)) {
            throw new FileAlreadyExistsException(path.toString());
        }
        ScratchFile file = new ScratchFile(null);
        files.put(path, Optional.of(file));
        return file.open();
    }

    @Override
    public synchronized void rename(Path from, Path to) throws IOException {
        open(from).close();
        Optional<ScratchFile> moved =
                Optional.ofNullable(files.put(from, Optional.empty())).flatMap(file -> file);
        files.put(to, moved);
    }

    @Override
    public synchronized void delete(Path path) {
        files.put(path, Optional.empty());
    }

    @Override
    public void syncDirectory(Path directory) {
        // changes are only kept in memory
    }

    /** Does nothing: the caller has already locked the real directory. */
    @Override
    public Lock lock(Path file) {
        return () -> {};
    }
}

package dev.pando.archive;

import static java.util.Objects.requireNonNull;

import dev.pando.ArchiveStore;
import dev.pando.backup.NewFile;
import dev.pando.storage.FileDisk;
import dev.pando.storage.permissions.PrivateFiles;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;

/** An archive in a directory, whose files only their owner can read. Several hosts may share it. Thread-safe. */
final class DirectoryStore implements ArchiveStore {
    /** Is in the name of every incomplete file. */
    private static final String UPLOAD = ".upload-";

    private static final Duration ABANDONED_AFTER = Duration.ofDays(1);

    private final Path root;

    /** @param root an absolute path, which the first upload creates */
    DirectoryStore(Path root) {
        this.root = root;
    }

    @Override
    public void put(String name, Content content) throws IOException {
        Path file = root.resolve(name);
        Path folder = requireNonNull(file.getParent());
        if (!Files.isDirectory(folder)) {
            PrivateFiles.createDirectories(folder);
            new FileDisk().syncDirectory(root);
        }
        Path upload = folder.resolve(UPLOAD + UUID.randomUUID()); // two members may write the same object at once
        NewFile.write(upload, out -> {
            content.writeTo(out);
            return upload;
        });
        Files.move(upload, file, StandardCopyOption.ATOMIC_MOVE);
        new FileDisk().syncDirectory(folder);
    }

    @Override
    public InputStream open(String name) throws IOException {
        return Files.newInputStream(root.resolve(name));
    }

    @Override
    public List<Item> list(String folder) throws IOException {
        List<Item> items = new ArrayList<>();
        for (String each : folder.isEmpty() ? namesIn(root) : List.of(folder)) {
            if (Piece.isFolder(each)) { // others, such as lost+found, may be unreadable
                addFiles(each, items);
            }
        }
        return items;
    }

    private void addFiles(String folder, List<Item> items) throws IOException {
        for (String file : namesIn(root.resolve(folder))) {
            String name = folder + "/" + file;
            if (!file.startsWith(UPLOAD)) {
                items.add(new Item(name, root.resolve(name).toFile().length()));
            }
        }
    }

    private static List<String> namesIn(Path directory) throws IOException {
        try (Stream<Path> children = Files.list(directory)) {
            return children.map(child -> String.valueOf(child.getFileName())).toList();
        } catch (NoSuchFileException e) {
            return List.of();
        }
    }

    @Override
    public void delete(List<String> names) throws IOException {
        for (String name : names) {
            Files.deleteIfExists(root.resolve(name));
        }
    }

    @Override
    public void deleteAbandonedUploads(String folder) throws IOException {
        long limitMs = System.currentTimeMillis() - ABANDONED_AFTER.toMillis();
        for (String name : namesIn(root.resolve(folder))) {
            Path file = root.resolve(folder).resolve(name);
            if (name.startsWith(UPLOAD) && file.toFile().lastModified() < limitMs) {
                Files.deleteIfExists(file);
            }
        }
    }

    @Override
    public void close() {}
}

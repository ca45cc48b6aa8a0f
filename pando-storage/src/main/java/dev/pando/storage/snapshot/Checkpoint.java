package dev.pando.storage.snapshot;

import dev.pando.storage.snapshot.format.Manifest.Kind;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A directory that a state machine fills for a snapshot, with the checks for its mistakes. They throw
 * {@link IllegalStateException}. One thread at a time uses it.
 */
public final class Checkpoint {

    final int owner;
    private final String name;
    private final Path directory;

    /** The shared files as they were when the state was fixed. */
    private final Map<Path, Stamp> fixed = new HashMap<>();

    /** Sorted, so that a directory precedes its content. */
    private final Map<Path, Kind> content = new TreeMap<>();

    record Stamp(long bytes, long modifiedNanos) {
        static Stamp of(Path file) throws IOException {
            return new Stamp(Files.size(file), LocalFiles.modifiedNanos(file));
        }
    }

    /** Call this as soon as the state machine has fixed its state, before it applies another command. */
    public Checkpoint(int owner, String name, Path directory) throws IOException {
        this.owner = owner;
        this.name = name;
        this.directory = directory;
        try {
            for (Path path : walk()) {
                if (isShared(path)) {
                    fixed.put(path, Stamp.of(path));
                }
            }
        } catch (NoSuchFileException | UncheckedIOException e) {
            // The state machine has deleted the directory, or is already filling it on a thread of its own.
        }
    }

    /** Checks the directory after the state machine's task has returned these files. */
    public void complete(@Nullable Set<Path> immutable) throws IOException {
        if (immutable == null) {
            throw mistake("returned null. Return the immutable files, or an empty set.");
        }
        if (!Files.isDirectory(directory, LinkOption.NOFOLLOW_LINKS)) {
            throw mistake("has deleted or replaced its directory " + directory + ".");
        }
        for (Path declared : immutable) {
            Path file = directory.resolve(declared).normalize();
            if (!file.startsWith(directory) || !Files.isRegularFile(file)) {
                throw mistake("declares " + declared + " immutable, which is "
                        + (file.startsWith(directory) ? "not a file in" : "outside") + " its directory " + directory
                        + ". Link or copy the file there, and return that path.");
            }
            content.put(file, Kind.IMMUTABLE);
        }
        for (Path path : walk()) {
            if (!isRestorable(path)) {
                throw mistake("contains '" + nameOf(path)
                        + "', whose name is invalid in this JVM's file name encoding. Use ASCII names.");
            } else if (Files.isDirectory(path, LinkOption.NOFOLLOW_LINKS)) {
                content.put(path, Kind.DIRECTORY);
            } else if (!Files.isRegularFile(path, LinkOption.NOFOLLOW_LINKS)) {
                throw mistake(
                        "contains '" + nameOf(path)
                                + "', a symbolic link or special file, whose data is outside its directory. Use a hard link or a copy.");
            } else if (content.putIfAbsent(path, Kind.MUTABLE) == null && isShared(path)) {
                throw mistake(
                        "contains the hard link '" + nameOf(path)
                                + "', through which later commands could change it. Copy the file, or declare it immutable if it never changes.");
            }
        }
    }

    /** Native code can create a name that changes when it is converted to a string. */
    private boolean isRestorable(Path path) {
        try {
            return directory.resolve(nameOf(path)).equals(path);
        } catch (InvalidPathException e) {
            return false;
        }
    }

    private List<Path> walk() throws IOException {
        try (Stream<Path> paths = Files.walk(directory)) {
            return paths.toList();
        }
    }

    private static boolean isShared(Path path) throws IOException {
        return Files.isRegularFile(path, LinkOption.NOFOLLOW_LINKS)
                && path.getFileSystem().supportedFileAttributeViews().contains("unix")
                && (int) Files.getAttribute(path, "unix:nlink") > 1;
    }

    Map<Path, Kind> content() {
        return content;
    }

    String nameOf(Path path) {
        return directory
                .relativize(path)
                .toString()
                .replace(path.getFileSystem().getSeparator(), "/");
    }

    /** Checks that a file has had this stamp since the state was fixed. */
    void checkUnchanged(Path file, Stamp stamp) throws IOException {
        if (!stamp.equals(fixed.getOrDefault(file, stamp)) || !stamp.equals(Stamp.of(file))) {
            throw changed(file);
        }
    }

    IllegalStateException changed(Path file) {
        return mistake(
                content.get(file) == Kind.IMMUTABLE
                        ? "declares '" + nameOf(file)
                                + "' immutable, but the file has changed. Copy it instead of linking it."
                        : "has changed '" + nameOf(file) + "' after its task returned. Close the file first.");
    }

    private IllegalStateException mistake(String problem) {
        return new IllegalStateException("The checkpoint of state machine '" + name + "' " + problem);
    }
}

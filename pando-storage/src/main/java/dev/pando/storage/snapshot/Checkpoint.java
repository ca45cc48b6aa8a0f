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
 * The directory into which a state machine with its own files puts a copy of its state, for a snapshot.
 *
 * <p>The state machine works in two steps. It first fixes its state between two commands. A background task then
 * completes the directory, and returns the files that are <i>immutable</i>. Only those may be hard links to live files.
 * This class checks that the application has kept these rules, and throws {@link IllegalStateException} otherwise.
 * {@link CheckpointImport} then stores the files.
 *
 * <p>One thread at a time uses an instance.
 */
public final class Checkpoint {

    /** The id of the state machine. */
    final int owner;

    private final String name;
    private final Path directory;

    /** The files with several hard links, as they were when the state was fixed. */
    private final Map<Path, Stamp> initialStamps = new HashMap<>();

    /** Sorted, so that a directory precedes its content. */
    private final Map<Path, Kind> content = new TreeMap<>();

    /** The attributes that reveal a change of a file. */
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
                if (hasOtherLinks(path)) {
                    initialStamps.put(path, Stamp.of(path));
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
            addImmutable(declared);
        }
        for (Path path : walk()) {
            checkAndAdd(path);
        }
    }

    private void addImmutable(Path declared) {
        Path file = directory.resolve(declared).normalize();
        boolean isInside = file.startsWith(directory);
        if (!isInside || !Files.isRegularFile(file)) {
            String where = isInside ? "not a file in" : "outside";
            throw mistake("declares " + declared + " immutable, which is " + where + " its directory " + directory
                    + ". Link or copy the file there, and return that path.");
        }
        content.put(file, Kind.IMMUTABLE);
    }

    /** Checks a path that was found in the directory. A file that was not declared immutable is added as mutable. */
    private void checkAndAdd(Path path) throws IOException {
        if (!isRestorable(path)) {
            throw mistake("contains '" + nameOf(path)
                    + "', whose name is invalid in this JVM's file name encoding. Use ASCII names.");
        }
        if (Files.isDirectory(path, LinkOption.NOFOLLOW_LINKS)) {
            content.put(path, Kind.DIRECTORY);
            return;
        }
        if (!Files.isRegularFile(path, LinkOption.NOFOLLOW_LINKS)) {
            throw mistake("contains '" + nameOf(path) + "', a symbolic link or special file, whose data is outside its"
                    + " directory. Use a hard link or a copy.");
        }
        if (content.containsKey(path)) {
            return; // declared immutable
        }
        content.put(path, Kind.MUTABLE);
        if (hasOtherLinks(path)) {
            throw mistake("contains the hard link '" + nameOf(path) + "', through which later commands could change"
                    + " it. Copy the file, or declare it immutable if it never changes.");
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

    private static boolean hasOtherLinks(Path path) throws IOException {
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
        Stamp initial = initialStamps.getOrDefault(file, stamp);
        if (!stamp.equals(initial) || !stamp.equals(Stamp.of(file))) {
            throw changed(file);
        }
    }

    IllegalStateException changed(Path file) {
        String fileName = nameOf(file);
        if (content.get(file) == Kind.IMMUTABLE) {
            return mistake(
                    "declares '" + fileName + "' immutable, but the file has changed. Copy it instead of linking it.");
        }
        return mistake("has changed '" + fileName + "' after its task returned. Close the file first.");
    }

    private IllegalStateException mistake(String problem) {
        return new IllegalStateException("The checkpoint of state machine '" + name + "' " + problem);
    }
}

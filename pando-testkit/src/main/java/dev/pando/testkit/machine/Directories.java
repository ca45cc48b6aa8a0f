package dev.pando.testkit.machine;

import dev.pando.FileStateMachine;
import dev.pando.StateMachine;
import dev.pando.storage.FileDisk;
import dev.pando.storage.snapshot.Checkpoint;
import dev.pando.testkit.world.TemporaryDirectory;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Provides real directories when the testkit tests an application's {@link FileStateMachine}. Each instance needs a
 * directory, and so does each checkpoint: a copy of the instance's files that serves as its snapshot.
 *
 * <p>The checkpoints stay here, and the snapshot that the simulation sees holds only a checkpoint's number. The size of
 * the files thus cannot change the course of a run. At the end, this class checks that no file has changed that a
 * checkpoint declared immutable. Runs on the simulation's thread.
 */
final class Directories {
    private final TemporaryDirectory root = new TemporaryDirectory();
    private final List<StoredCheckpoint> checkpoints = new ArrayList<>();
    private int directoryCount;

    /**
     * A completed checkpoint.
     *
     * @param checksums the checksum of each immutable file
     * @param after describes what preceded the checkpoint, for messages
     */
    private record StoredCheckpoint(Path directory, Map<Path, Integer> checksums, Supplier<String> after) {}

    Path create() {
        String name = Integer.toString(directoryCount);
        directoryCount++;
        try {
            return Files.createDirectories(root.resolve(name));
        } catch (IOException e) {
            throw new UncheckedIOException("Cannot create a state machine's directory. Check java.io.tmpdir.", e);
        }
    }

    /**
     * Begins a checkpoint. Writing the returned view completes the checkpoint, and writes its number.
     *
     * @param after describes what preceded the checkpoint, for messages
     */
    StateMachine.View checkpoint(FileStateMachine<?, ?> machine, String name, Supplier<String> after) {
        Path directory = create();
        Callable<Set<Path>> task = Check.CHECKPOINT.call(
                () -> "After " + after.get() + ", checkpoint()", () -> machine.checkpoint(directory));
        return out -> {
            Set<Path> immutable =
                    Check.CHECKPOINT.call(() -> "The task of the checkpoint taken after " + after.get(), task);
            validateAsMemberWould(name, directory, immutable);
            Map<Path, Integer> checksums = checksums(directory, immutable);
            int number = checkpoints.size();
            new DataOutputStream(out).writeInt(number);
            checkpoints.add(new StoredCheckpoint(directory, checksums, after));
        };
    }

    private static void validateAsMemberWould(String name, Path directory, Set<Path> immutable) throws IOException {
        try {
            new Checkpoint(/* owner= */ 0, name, directory).complete(immutable);
        } catch (IllegalStateException mistake) {
            throw Check.CHECKPOINT.violation(String.valueOf(mistake.getMessage()));
        }
    }

    private static Map<Path, Integer> checksums(Path directory, Set<Path> files) {
        Map<Path, Integer> checksums = new TreeMap<>();
        for (Path file : files) {
            Path resolved = directory.resolve(file).normalize();
            checksums.put(resolved, checksum(resolved));
        }
        return checksums;
    }

    /** Returns a new directory with links to a checkpoint's immutable files, and copies of the others. */
    Path restore(byte[] snapshot) {
        int number = ByteBuffer.wrap(snapshot).getInt();
        StoredCheckpoint stored = checkpoints.get(number);
        Path directory = create();
        try (Stream<Path> paths = Files.walk(stored.directory())) {
            List<Path> contents = paths.skip(1).toList(); // the first path is the directory itself
            for (Path path : contents) {
                Path target = directory.resolve(stored.directory().relativize(path));
                boolean isImmutable = stored.checksums().containsKey(path);
                if (isImmutable) {
                    linkOrCopy(path, target);
                } else {
                    Files.copy(path, target);
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException("Cannot copy the checkpoint " + stored.directory() + ".", e);
        }
        return directory;
    }

    private static void linkOrCopy(Path source, Path target) throws IOException {
        boolean isLinked = new FileDisk().link(source, target);
        if (!isLinked) {
            Files.copy(source, target);
        }
    }

    /** Deletes all directories, and throws a violation if an immutable file has changed. */
    void verifyAndDelete() {
        try {
            checkpoints.forEach(Directories::checkUnchanged);
        } finally {
            checkpoints.clear();
            root.delete();
        }
    }

    private static void checkUnchanged(StoredCheckpoint stored) {
        stored.checksums().forEach((file, expected) -> {
            if (checksum(file) != expected) {
                throw Check.CHANGED_FILE.violation("The checkpoint taken after "
                        + stored.after().get() + " declares '"
                        + stored.directory().relativize(file) + "' immutable, but the file has changed.");
            }
        });
    }

    private static int checksum(Path file) {
        return Arrays.hashCode(Check.CHECKPOINT.call(() -> "Reading a checkpoint", () -> Files.readAllBytes(file)));
    }
}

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
 * The directories of instances and of their checkpoints, in one trial. The snapshot of a {@link FileStateMachine} is the
 * number of a checkpoint, so the size of its files cannot change the course of a seed.
 */
final class Directories {
    private final TemporaryDirectory root = new TemporaryDirectory();
    private final List<Stored> checkpoints = new ArrayList<>();
    private int created;

    /** @param checksums those of the immutable files */
    private record Stored(Path directory, Map<Path, Integer> checksums, Supplier<String> after) {}

    Path create() {
        try {
            return Files.createDirectories(root.resolve(Integer.toString(created++)));
        } catch (IOException e) {
            throw new UncheckedIOException("Cannot create a state machine's directory. Check java.io.tmpdir.", e);
        }
    }

    /** Begins a checkpoint. Writing the view completes it, with the checks that a member makes. */
    StateMachine.View checkpoint(FileStateMachine<?, ?> machine, String name, Supplier<String> after) {
        Path directory = create();
        Callable<Set<Path>> task = Check.CHECKPOINT.call(
                () -> "After " + after.get() + ", checkpoint()", () -> machine.checkpoint(directory));
        return out -> {
            Set<Path> immutable =
                    Check.CHECKPOINT.call(() -> "The task of the checkpoint taken after " + after.get(), task);
            try {
                new Checkpoint(0, name, directory).complete(immutable);
            } catch (IllegalStateException mistake) {
                throw Check.CHECKPOINT.violation(String.valueOf(mistake.getMessage()));
            }
            Map<Path, Integer> checksums = new TreeMap<>();
            immutable.stream()
                    .map(file -> directory.resolve(file).normalize())
                    .forEach(file -> checksums.put(file, checksum(file)));
            new DataOutputStream(out).writeInt(checkpoints.size());
            checkpoints.add(new Stored(directory, checksums, after));
        };
    }

    /** Returns a new directory with links to a checkpoint's immutable files, and copies of the others. */
    Path restore(byte[] snapshot) {
        Stored stored = checkpoints.get(ByteBuffer.wrap(snapshot).getInt());
        Path directory = create();
        try (Stream<Path> paths = Files.walk(stored.directory())) {
            for (Path path : paths.skip(1).toList()) {
                Path target = directory.resolve(stored.directory().relativize(path));
                if (!stored.checksums().containsKey(path) || !new FileDisk().link(path, target)) {
                    Files.copy(path, target);
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException("Cannot copy the checkpoint " + stored.directory() + ".", e);
        }
        return directory;
    }

    /** Deletes all directories, and throws a violation if an immutable file has changed. */
    void verifyAndDelete() {
        try {
            for (Stored stored : checkpoints) {
                stored.checksums().forEach((file, checksum) -> {
                    if (checksum(file) != checksum) {
                        throw Check.CHANGED_FILE.violation("The checkpoint taken after "
                                + stored.after().get() + " declares '"
                                + stored.directory().relativize(file) + "' immutable, but the file has changed.");
                    }
                });
            }
        } finally {
            checkpoints.clear();
            root.delete();
        }
    }

    private static int checksum(Path file) {
        return Arrays.hashCode(Check.CHECKPOINT.call(() -> "Reading a checkpoint", () -> Files.readAllBytes(file)));
    }
}

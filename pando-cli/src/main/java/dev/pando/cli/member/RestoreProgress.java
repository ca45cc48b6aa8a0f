package dev.pando.cli.member;

import dev.pando.Member;
import dev.pando.cli.output.Progress;
import dev.pando.cli.support.CliContext;
import dev.pando.cli.support.Poller;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Shows a progress bar while a backup is restored, estimated from the size of the files in the data directory. */
final class RestoreProgress {
    private RestoreProgress() {}

    /** Runs the restore, and shows its progress if standard error is a terminal. */
    static Member during(CliContext environment, Path backup, Path data, Supplier<Member> restore) {
        if (!environment.terminal()) {
            return restore.get();
        }
        long total = backup.toFile().length();
        Progress progress = Progress.of(environment, "restore", total, " MB", 1_000_000);
        Poller polling = Poller.every(() -> poll(data, total, progress));
        try {
            return restore.get();
        } finally {
            polling.close();
            progress.close();
        }
    }

    private static void poll(Path data, long total, Progress progress) {
        // Not the whole directory, which may have an unreadable lost+found.
        try (Stream<Path> files = Files.walk(data.resolve("groups"))) {
            long bytes = files.mapToLong(file -> file.toFile().length()).sum();
            progress.stepTo(Math.min(bytes, total)); // capped because files are preallocated
        } catch (IOException | UncheckedIOException e) {
            // The directory does not exist yet, or a file was just deleted. The next poll tries again.
        }
    }
}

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

/** Shows how much of a backup is in a data directory, by the files there. */
final class RestoreProgress {
    private RestoreProgress() {}

    /** Makes a member of a backup, and shows meanwhile how far that is, if anybody watches. */
    static Member during(CliContext environment, Path backup, Path data, Supplier<Member> restore) {
        if (!environment.terminal()) {
            return restore.get();
        }
        long total = backup.toFile().length();
        Progress progress = Progress.of(environment, "restore", total, " MB", 1_000_000);
        Poller polling = Poller.every(() -> look(data, total, progress));
        try {
            return restore.get();
        } finally {
            polling.close();
            progress.close();
        }
    }

    private static void look(Path data, long total, Progress progress) {
        try (Stream<Path> files = Files.walk(data)) {
            long bytes = files.mapToLong(file -> file.toFile().length()).sum();
            progress.stepTo(Math.min(bytes, total)); // files are filled before they are written
        } catch (IOException | UncheckedIOException e) {
            // Not there yet, or a file went away meanwhile: the next look tells.
        }
    }
}

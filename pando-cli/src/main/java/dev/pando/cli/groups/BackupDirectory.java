package dev.pando.cli.groups;

import dev.pando.cli.output.BackupFile;
import dev.pando.cli.support.CommandException;
import dev.pando.storage.FileDisk;
import dev.pando.storage.permissions.PrivateFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.TreeSet;
import java.util.UUID;

/**
 * The directory to which {@code pando groups backup} writes one file for each group.
 *
 * <p>If some groups fail, the operator repeats the command, which keeps the files that it has already written. It must
 * not keep the files of an unrelated backup, which may be of any age. To tell the two apart, a marker file exists from
 * {@link #begin} to {@link #finish}. The marker's name is derived from the set of groups.
 *
 * <p>A scheduled job may find the unfinished backup of its previous run, so only recent files are kept.
 */
record BackupDirectory(Path path, List<String> groups) {
    private static final Duration MAX_KEPT_AGE = Duration.ofHours(1);

    /**
     * Starts a backup, or continues an unfinished one of the same groups.
     *
     * @throws CommandException if a group's file belongs to another backup, or is too old to keep
     */
    void begin() throws IOException {
        List<Path> existing = groups.stream()
                .map(group -> BackupFile.of(path, group))
                .filter(Files::exists)
                .toList();
        if (existing.size() == groups.size()) {
            // The earlier backup is complete, even if it crashed before it removed its marker.
            finish();
        }
        if (!existing.isEmpty() && !Files.exists(marker())) {
            throw new CommandException(
                    existing.get(0) + " already exists: choose another directory, or move that file.");
        }
        requireRecent(existing);
        new FileDisk().createDirectories(path);
        // Saving the first group's file syncs the directory, which makes the marker durable too.
        if (!Files.exists(marker())) {
            Files.write(PrivateFiles.createFile(marker()), groups);
        }
    }

    private static void requireRecent(List<Path> kept) throws IOException {
        Instant oldestAllowed = Instant.now().minus(MAX_KEPT_AGE);
        for (Path file : kept) {
            Instant savedAt = timeOf(file);
            if (savedAt.isBefore(oldestAllowed)) {
                throw new CommandException(file + " is from an unfinished backup of " + savedAt
                        + ", and may lack the writes since then: choose another directory, or move away the files that"
                        + " are more than an hour old.");
            }
        }
    }

    /** Returns when a group's file was saved. */
    static Instant timeOf(Path file) throws IOException {
        return Files.getLastModifiedTime(file).toInstant().truncatedTo(ChronoUnit.SECONDS);
    }

    void finish() throws IOException {
        Files.deleteIfExists(marker());
    }

    private Path marker() {
        byte[] selection = String.join(" ", new TreeSet<>(groups)).getBytes(StandardCharsets.UTF_8);
        return path.resolve("unfinished-" + UUID.nameUUIDFromBytes(selection));
    }
}

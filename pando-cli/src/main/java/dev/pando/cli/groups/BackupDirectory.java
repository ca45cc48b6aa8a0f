package dev.pando.cli.groups;

import dev.pando.cli.output.BackupFile;
import dev.pando.cli.support.CommandException;
import dev.pando.storage.FileDisk;
import dev.pando.storage.permissions.PrivateFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.TreeSet;
import java.util.UUID;

/**
 * The directory to which {@code pando groups backup} writes one file for each group.
 *
 * <p>If some groups fail, the operator repeats the command, which keeps the files that it has already written. It must
 * not keep the files of an unrelated backup, which may be of any age. To tell the two apart, a marker file exists from
 * {@link #begin} to {@link #finish}. The marker's name is derived from the set of groups.
 */
record BackupDirectory(Path path, List<String> groups) {

    /**
     * Starts a backup, or continues an unfinished one of the same groups.
     *
     * @throws CommandException if a group's file belongs to another backup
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
        new FileDisk().createDirectories(path);
        // Saving the first group's file syncs the directory, which makes the marker durable too.
        if (!Files.exists(marker())) {
            Files.write(PrivateFiles.createFile(marker()), groups);
        }
    }

    void finish() throws IOException {
        Files.deleteIfExists(marker());
    }

    private Path marker() {
        byte[] selection = String.join(" ", new TreeSet<>(groups)).getBytes(StandardCharsets.UTF_8);
        return path.resolve("unfinished-" + UUID.nameUUIDFromBytes(selection));
    }
}

package dev.pando.cli.groups;

import dev.pando.cli.output.BackupFile;
import dev.pando.cli.support.CommandException;
import dev.pando.storage.FileDisk;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.TreeSet;
import java.util.UUID;

/**
 * Marks a backup of several groups as unfinished. Only a marked backup of the same groups may keep the files that it
 * finds, because any other file may be of any age.
 */
record BackupDirectory(Path path, List<String> groups) {

    /** @throws CommandException if a group's file belongs to another backup */
    void begin() throws IOException {
        List<Path> existing = groups.stream()
                .map(group -> BackupFile.of(path, group))
                .filter(Files::exists)
                .toList();
        if (existing.size() == groups.size()) {
            finish();
        }
        if (!existing.isEmpty() && !Files.exists(marker())) {
            throw new CommandException(
                    existing.get(0) + " already exists: choose another directory, or move that file.");
        }
        new FileDisk().createDirectories(path);
        Files.write(marker(), groups); // the directory's fsync for the first backup covers it
    }

    void finish() throws IOException {
        Files.deleteIfExists(marker());
    }

    private Path marker() {
        byte[] selection = String.join(" ", new TreeSet<>(groups)).getBytes(StandardCharsets.UTF_8);
        return path.resolve("unfinished-" + UUID.nameUUIDFromBytes(selection));
    }
}

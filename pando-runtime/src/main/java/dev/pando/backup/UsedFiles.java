package dev.pando.backup;

import static java.nio.file.StandardOpenOption.SYNC;

import dev.pando.Member;
import dev.pando.StartException;
import dev.pando.storage.FileDisk;
import dev.pando.storage.permissions.PrivateFiles;
import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import org.slf4j.LoggerFactory;

/**
 * Keeps a second cluster from starting from the same {@link InitialData} file. The option that names the file usually
 * stays in the start command, so a member that lost its data directory would silently serve the file's old data. After
 * a successful start, this class therefore writes a record beside the file, where it outlives the data directory. The
 * record applies even if the file is replaced, because a newer copy is still outdated. Stateless.
 */
public final class UsedFiles {
    private static final String SUFFIX = ".pando-used";

    private UsedFiles() {}

    public static boolean isUsed(Path file) {
        return Files.exists(recordOf(file));
    }

    /** @throws StartException if the file is used, or if its use could not be recorded */
    public static void checkUnused(InitialData data) {
        Path file = data.file();
        if (data.content() == null) {
            return; // the restore reports a missing or invalid file
        }
        if (isUsed(file)) {
            throw refusal(file, "");
        }
        Path record = recordOf(file);
        if (!Files.isWritable(directoryOf(record))) {
            throw new StartException("Cannot write " + record + ", which keeps a later start from using " + file
                    + " again. Copy the file to a writable directory that outlasts the data directory.");
        }
    }

    /** @param where empty if this member has the record; otherwise " on the peer " and the peer that has it */
    public static StartException refusal(Path file, String where) {
        return new StartException("No cluster was created, because one has already started from " + file
                + ", and its later changes would be missing. The data directory is empty: check its path, and that"
                + " its disk is mounted. To start from the file again, delete "
                + (where.isEmpty() ? recordOf(file).toString() : "the file *" + SUFFIX + " beside it" + where) + ".");
    }

    /** Records that a running member's cluster has started from a file. */
    public static void record(InitialData data, Member member) {
        if (isUsed(data.file()) || data.content() == null) {
            return;
        }
        Path record = recordOf(data.file());
        try {
            PrivateFiles.createFile(record);
            Files.writeString(record, "Started cluster " + member.status().cluster() + ".\n", SYNC);
            new FileDisk().syncDirectory(directoryOf(record));
        } catch (FileAlreadyExistsException e) {
            // A peer on this host has just written it.
        } catch (IOException e) {
            LoggerFactory.getLogger(UsedFiles.class)
                    .warn("Could not write {}. Remove the option that names {}.", record, data.file(), e);
        }
    }

    private static Path recordOf(Path file) {
        return file.toAbsolutePath().resolveSibling(file.getFileName() + SUFFIX);
    }

    private static Path directoryOf(Path record) {
        return Objects.requireNonNull(record.getParent());
    }
}

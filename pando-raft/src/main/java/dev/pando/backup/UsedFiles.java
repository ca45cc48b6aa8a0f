package dev.pando.backup;

import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.SYNC;

import dev.pando.InvalidDataException;
import dev.pando.Member;
import dev.pando.StartException;
import dev.pando.backup.InitialData.Content;
import dev.pando.core.membership.ClusterId;
import dev.pando.storage.FileDisk;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import org.slf4j.LoggerFactory;

/**
 * Records that a cluster has started from a file. Otherwise a start without its data directory would use the file
 * again, and serve the data of that day. The record must outlive the directory, so it is kept beside the file. It has
 * one line for each content that the file had, and is written only after a successful start. Stateless.
 */
public final class UsedFiles {
    private static final String SUFFIX = ".pando-used";

    private UsedFiles() {}

    public static boolean isUsed(Path file, Content content) {
        Path record = recordOf(file);
        try {
            return lists(record, content);
        } catch (IOException e) {
            throw new InvalidDataException(
                    "Could not read " + record + ", which shows whether " + file + " is used.", e);
        }
    }

    private static boolean lists(Path record, Content content) throws IOException {
        return Files.exists(record)
                && Files.readString(record, StandardCharsets.ISO_8859_1).contains(content.fingerprint());
    }

    /** @throws StartException if the file is used, or if its use could not be recorded */
    public static void checkUnused(InitialData data) {
        Path file = data.file();
        Content content = data.content();
        if (content == null) {
            return; // the restore reports that
        }
        if (isUsed(file, content)) {
            throw refusal(file, "");
        }
        Path record = recordOf(file);
        if (!Files.isWritable(Files.exists(record) ? record : directoryOf(record))) {
            throw new StartException("Cannot write " + record + ", which keeps a later start from using " + file
                    + " again. Copy the file to a writable directory that outlasts the data directory.");
        }
    }

    /** @param where empty, or the words that name the peer with the record */
    public static StartException refusal(Path file, String where) {
        return new StartException("No cluster was created, because one has already started from " + file
                + ", and its later changes would be missing. The data directory is empty: check its path, and that"
                + " its disk is mounted. To start from the file again, delete "
                + (where.isEmpty() ? recordOf(file).toString() : "the file *" + SUFFIX + " beside it" + where) + ".");
    }

    /** Records that a running member's cluster has started from a file. */
    public static void record(InitialData data, Member member) {
        Content content = data.content();
        ClusterId cluster = member.status().cluster();
        if (content == null) {
            return;
        }
        Path record = recordOf(data.file());
        try {
            if (lists(record, content)) {
                return;
            }
            Files.writeString(
                    record, content.fingerprint() + " started cluster " + cluster + "\n", CREATE, APPEND, SYNC);
            new FileDisk().syncDirectory(directoryOf(record));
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

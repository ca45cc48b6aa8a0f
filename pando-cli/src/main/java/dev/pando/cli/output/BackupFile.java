package dev.pando.cli.output;

import dev.pando.AccessDeniedException;
import dev.pando.Backup;
import dev.pando.NotDoneException;
import dev.pando.PandoClient;
import dev.pando.cli.support.CliContext;
import dev.pando.cli.support.CommandException;
import dev.pando.cli.support.ExitCode;
import dev.pando.cli.support.Failures;
import dev.pando.storage.FileDisk;
import java.io.BufferedOutputStream;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;

/** Downloads a backup into a file, which gets its name only once it is complete and on disk. */
public final class BackupFile {
    public static final String EXTENSION = ".backup";

    private static final int ATTEMPTS = 3;

    /** The bytes between fsyncs. One fsync of a whole large backup would stall a member that uses the same disk. */
    private static final int SYNC_BYTES = 1 << 20;

    private final CliContext environment;
    private final Path file;

    /** @throws CommandException if the file exists */
    public BackupFile(CliContext environment, Path file) {
        if (Files.exists(file)) {
            throw new CommandException(file + " already exists: choose another name, or move that file.");
        }
        this.environment = environment;
        this.file = file;
    }

    /** Returns the file of a group in a directory of backups. */
    public static Path of(Path directory, String group) {
        return directory.resolve(group + EXTENSION);
    }

    /** Backs up the client's cluster or group. */
    public Backup save(PandoClient client) {
        return saveFrom(client::backup);
    }

    /** Writes a backup or an export to a stream, and describes it. */
    public interface Source<T> {
        T backup(OutputStream out) throws IOException;
    }

    public <T> T saveFrom(Source<T> origin) {
        try {
            return write(origin);
        } catch (IOException e) {
            String reason = e instanceof NoSuchFileException ? "its directory does not exist" : Failures.messageOf(e);
            throw new CommandException(ExitCode.FAILED, "The file " + file + " could not be written: " + reason, e);
        }
    }

    private <T> T write(Source<T> origin) throws IOException {
        Path part = file.resolveSibling(file.getFileName() + ".part");
        T backup;
        try {
            backup = downloadWithRetries(origin, part);
        } catch (IOException | RuntimeException e) {
            try {
                if (Files.isRegularFile(part)) {
                    Files.delete(part);
                }
            } catch (IOException notDeleted) {
                e.addSuppressed(notDeleted);
            }
            throw e;
        }
        Files.move(part, file, StandardCopyOption.ATOMIC_MOVE);
        Path folder = file.toAbsolutePath().getParent();
        if (folder != null) {
            new FileDisk().syncDirectory(folder); // makes the rename durable
        }
        return backup;
    }

    private <T> T downloadWithRetries(Source<T> origin, Path part) throws IOException {
        for (int attempt = 1; attempt < ATTEMPTS; attempt++) {
            try {
                return download(origin, part);
            } catch (AccessDeniedException e) {
                throw e; // a denial is final
            } catch (NotDoneException e) {
                environment.err().println("pando backup: starting over: " + Failures.messageOf(e));
            }
        }
        return download(origin, part);
    }

    private <T> T download(Source<T> origin, Path part) throws IOException {
        try (FileChannel channel = FileChannel.open(
                        part,
                        StandardOpenOption.CREATE,
                        StandardOpenOption.TRUNCATE_EXISTING,
                        StandardOpenOption.WRITE);
                Progress progress = Progress.of(environment, "backup", -1, " MB", 1_000_000);
                OutputStream out = new BufferedOutputStream(streamTo(channel, progress), 1 << 16)) {
            T backup = origin.backup(out);
            out.flush();
            channel.force(true);
            return backup;
        }
    }

    private static OutputStream streamTo(FileChannel channel, Progress progress) {
        return new FilterOutputStream(Channels.newOutputStream(channel)) {
            private long bytes;
            private long syncedBytes;

            @Override
            public void write(byte[] source, int offset, int length) throws IOException {
                out.write(source, offset, length);
                bytes += length;
                progress.stepTo(bytes);
                if (bytes - syncedBytes >= SYNC_BYTES) {
                    channel.force(false);
                    syncedBytes = bytes;
                }
            }
        };
    }
}

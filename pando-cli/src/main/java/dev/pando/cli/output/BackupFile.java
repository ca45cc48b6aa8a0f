package dev.pando.cli.output;

import dev.pando.AccessDeniedException;
import dev.pando.Backup;
import dev.pando.NotDoneException;
import dev.pando.PandoClient;
import dev.pando.backup.NewFile;
import dev.pando.cli.support.CliContext;
import dev.pando.cli.support.CommandException;
import dev.pando.cli.support.ExitCode;
import dev.pando.internal.Failures;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;

/** Downloads a backup into a {@link NewFile}, with retries and a progress display. */
public final class BackupFile {
    public static final String EXTENSION = ".backup";

    private static final int ATTEMPTS = 3;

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

    public <T> T saveFrom(NewFile.Content<T> origin) {
        try {
            return downloadWithRetries(origin);
        } catch (IOException e) {
            String reason = e instanceof NoSuchFileException ? "its directory does not exist" : Failures.messageOf(e);
            throw new CommandException(ExitCode.FAILED, "The file " + file + " could not be written: " + reason, e);
        }
    }

    private <T> T downloadWithRetries(NewFile.Content<T> origin) throws IOException {
        for (int attempt = 1; attempt < ATTEMPTS; attempt++) {
            try {
                return download(origin);
            } catch (AccessDeniedException e) {
                throw e; // a denial is final
            } catch (NotDoneException e) {
                environment.err().println("pando backup: starting over: " + Failures.messageOf(e));
            }
        }
        return download(origin);
    }

    private <T> T download(NewFile.Content<T> origin) throws IOException {
        try (Progress progress = Progress.of(environment, "backup", -1, " MB", 1_000_000)) {
            return NewFile.write(file, out -> origin.writeTo(withProgress(out, progress)));
        }
    }

    private static OutputStream withProgress(OutputStream target, Progress progress) {
        return new FilterOutputStream(target) {
            private long bytes;

            @Override
            public void write(byte[] source, int offset, int length) throws IOException {
                out.write(source, offset, length);
                bytes += length;
                progress.stepTo(bytes);
            }
        };
    }
}

package dev.pando.cli.remote;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.pando.Backup;
import dev.pando.NotDoneException;
import dev.pando.PandoClient;
import dev.pando.cli.options.ClientOptions;
import dev.pando.cli.output.BackupText;
import dev.pando.cli.output.Json;
import dev.pando.cli.output.Progress;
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
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "backup",
        description = {
            "Backs up a running cluster to a file: a snapshot and the log after it, including every entry"
                    + " acknowledged before the backup began. `pando verify FILE` checks it, and `pando start"
                    + " --restore FILE` creates a new cluster from it.",
            "Writes to FILE.part, and renames it to FILE once it is complete and on disk. Starts over, at most twice,"
                    + " if the member is lost and the next one cannot continue.",
            "With --json: one object with file, cluster, lastIndex, lastTerm, bytes and snapshotIndex (absent without"
                    + " a snapshot)."
        })
public final class BackupCommand implements Callable<Integer> {
    private static final int ATTEMPTS = 3;

    private final CliContext environment;

    @Mixin
    private ClientOptions client = new ClientOptions();

    @Parameters(paramLabel = "FILE", description = "The backup file; must not exist yet.")
    private Path file = Path.of("");

    @Option(names = "--json", description = "Print one JSON object.")
    private boolean json;

    public BackupCommand(CliContext environment) {
        this.environment = environment;
    }

    @Override
    public Integer call() {
        if (Files.exists(file)) {
            throw new CommandException(file + " already exists: choose another name, or move that file.");
        }
        try (PandoClient connected = client.connect(environment.library())) {
            print(write(connected));
        } catch (IOException e) {
            throw new CommandException(
                    ExitCode.FAILED, "The backup could not be written to " + file + ": " + Failures.messageOf(e), e);
        }
        environment.out().flush();
        return ExitCode.OK.code();
    }

    private Backup write(PandoClient connected) throws IOException {
        Path part = file.resolveSibling(file.getFileName() + ".part");
        Backup backup;
        try {
            backup = downloadWithRetries(connected, part);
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

    private Backup downloadWithRetries(PandoClient connected, Path part) throws IOException {
        for (int attempt = 1; attempt < ATTEMPTS; attempt++) {
            try {
                return download(connected, part);
            } catch (NotDoneException e) {
                environment.err().println("pando backup: starting over: " + Failures.messageOf(e));
            }
        }
        return download(connected, part);
    }

    private Backup download(PandoClient connected, Path part) throws IOException {
        try (FileChannel channel = FileChannel.open(
                        part,
                        StandardOpenOption.CREATE,
                        StandardOpenOption.TRUNCATE_EXISTING,
                        StandardOpenOption.WRITE);
                Progress progress = Progress.of(environment, "backup", -1, " MB", 1_000_000);
                OutputStream out =
                        new BufferedOutputStream(counted(Channels.newOutputStream(channel), progress), 1 << 16)) {
            Backup backup = connected.backup(out);
            out.flush();
            channel.force(true);
            return backup;
        }
    }

    private static OutputStream counted(OutputStream out, Progress progress) {
        return new FilterOutputStream(out) {
            private long bytes;

            @Override
            public void write(byte[] source, int offset, int length) throws IOException {
                out.write(source, offset, length);
                bytes += length;
                progress.stepTo(bytes);
            }
        };
    }

    private void print(Backup backup) {
        if (json) {
            ObjectNode node = Json.object();
            node.put("file", file.toString());
            node.put("cluster", backup.cluster().toString());
            node.put("lastIndex", backup.lastIndex());
            node.put("lastTerm", backup.lastTerm());
            node.put("bytes", backup.bytes());
            if (backup.snapshotIndex() > 0) {
                node.put("snapshotIndex", backup.snapshotIndex());
            }
            environment.out().println(Json.line(node));
        } else {
            environment
                    .out()
                    .println(BackupText.contents(backup)
                            + (backup.snapshotIndex() == backup.lastIndex() ? " was" : " were")
                            + " written to " + file
                            + " (" + backup.bytes() + " bytes); `pando start --restore " + file
                            + "` creates a new cluster from this backup, and so does `pando run` with that flag");
        }
    }
}

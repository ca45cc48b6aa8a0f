package dev.pando.cli.remote;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.pando.Backup;
import dev.pando.PandoClient;
import dev.pando.cli.options.ClientOptions;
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
            "Backs up a running cluster's log to a file, including every entry acknowledged before the"
                    + " backup began. `pando start --restore FILE` creates a new cluster from it.",
            "Writes to FILE.part, and renames it to FILE once it is complete and on disk.",
            "With --json: one object with file, cluster, lastIndex, lastTerm and bytes."
        })
public final class BackupCommand implements Callable<Integer> {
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
        try (FileChannel channel = FileChannel.open(
                        part,
                        StandardOpenOption.CREATE,
                        StandardOpenOption.TRUNCATE_EXISTING,
                        StandardOpenOption.WRITE);
                Progress progress = Progress.of(environment, "backup", -1, " MB", 1_000_000);
                OutputStream out =
                        new BufferedOutputStream(counted(Channels.newOutputStream(channel), progress), 1 << 16)) {
            backup = connected.backup(out);
            out.flush();
            channel.force(true);
        }
        Files.move(part, file, StandardCopyOption.ATOMIC_MOVE);
        Path folder = file.toAbsolutePath().getParent();
        if (folder != null) {
            new FileDisk().syncDirectory(folder); // makes the rename durable
        }
        return backup;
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
            environment.out().println(Json.line(node));
        } else {
            environment
                    .out()
                    .println("entries 1 to " + backup.lastIndex() + " of cluster " + backup.cluster()
                            + " were written to " + file
                            + " (" + backup.bytes() + " bytes); `pando start --restore " + file
                            + "` creates a new cluster from this backup");
        }
    }
}

package dev.pando.cli.archive;

import dev.pando.Archive;
import dev.pando.archive.PointText;
import dev.pando.cli.output.Json;
import dev.pando.cli.support.CliContext;
import dev.pando.cli.support.CommandException;
import dev.pando.cli.support.ExitCode;
import dev.pando.jdbc.internal.member.ArchiveExport;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Writes one point of an archive to a new file. */
abstract class WritePointCommand implements Callable<Integer> {
    private static final String JSON = "With --json: one object with cluster, index, date, file and bytes.";

    final CliContext environment;

    @Parameters(index = "0", paramLabel = "LOCATION", description = ArchiveCommand.LOCATION)
    String location = "";

    @Parameters(index = "1", paramLabel = "FILE", description = "The new file; must not exist yet.")
    Path file = Path.of("");

    @Option(
            names = "--to",
            required = true,
            paramLabel = "POINT",
            description = "The last entry to include: " + ArchiveCommand.POINT)
    String point = "";

    @Option(names = "--json", description = "Print JSON.")
    private boolean json;

    WritePointCommand(CliContext environment) {
        this.environment = environment;
    }

    /** Returns the point that was written. */
    abstract Archive.Point write(Archive.Progress progress) throws IOException, SQLException;

    @Override
    public final Integer call() throws IOException {
        if (Files.exists(file)) {
            throw new CommandException(file + " already exists: choose another name, or move that file.");
        }
        if (!Files.isDirectory(file.toAbsolutePath().resolveSibling("."))) {
            throw new CommandException("The file " + file + " could not be written: its directory does not exist");
        }
        Archive.Point written = writeWithProgress();
        long bytes = Files.size(file);
        environment.println(
                json
                        ? Json.line(Points.json(written)
                                .put("file", file.toString())
                                .put("bytes", bytes))
                        : "the point " + PointText.of(written) + " was written to " + file + " (" + bytes + " bytes)");
        return ExitCode.OK.code();
    }

    private Archive.Point writeWithProgress() throws IOException {
        try (CleanupOnExit _ = new CleanupOnExit();
                StepBars progress = new StepBars(environment)) {
            return write(progress);
        } catch (SQLException e) {
            throw new CommandException(
                    ExitCode.FAILED, "The file " + file + " could not be written: " + e.getMessage(), e);
        }
    }

    @Command(
            name = "export-sqlite",
            description = {
                "Writes the JDBC driver's database as it was at a point to a plain SQLite file. The temporary files"
                        + " beside it take up to three times its size. If the application declares functions or"
                        + " collations, call PandoDriver.exportArchived there instead.",
                JSON
            })
    static final class Sqlite extends WritePointCommand {
        Sqlite(CliContext environment) {
            super(environment);
        }

        @Override
        Archive.Point write(Archive.Progress progress) throws IOException, SQLException {
            return ArchiveExport.write(location.strip(), point, file, progress);
        }
    }

    @Command(
            name = "backup",
            description = {
                "Writes an ordinary backup that ends at a point. With `pando start --restore FILE` or the driver's option"
                        + " restore, it starts a copy of the cluster that does not use this archive.",
                JSON
            })
    static final class Backup extends WritePointCommand {
        Backup(CliContext environment) {
            super(environment);
        }

        @Override
        Archive.Point write(Archive.Progress progress) throws IOException {
            try (Archive archive = Archive.open(location)) {
                Archive.Point found = archive.find(point);
                archive.writeBackup(found, file, progress);
                return found;
            }
        }
    }
}

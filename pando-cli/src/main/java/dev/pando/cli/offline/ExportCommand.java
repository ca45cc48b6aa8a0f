package dev.pando.cli.offline;

import dev.pando.Backup;
import dev.pando.cli.options.OfflineOptions;
import dev.pando.cli.output.BackupFile;
import dev.pando.cli.output.Json;
import dev.pando.cli.support.CliContext;
import dev.pando.cli.support.ExitCode;
import dev.pando.runtime.offline.OfflineBackup;
import dev.pando.storage.offline.OfflineDirectory;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * {@code pando export}: writes a backup straight from a data directory. Unlike {@code pando backup}, it needs no
 * running cluster, so it can save a replica that its host no longer runs.
 */
@Command(
        name = "export",
        description = {
            "Writes a backup from the files of a stopped member or replica. A host may keep"
                    + " running if it has fenced the replica or moved it to its trash.",
            "The backup holds this copy's whole log. It lacks what only other members have stored, and may end with"
                    + " entries that were never committed. `pando groups restore` and `pando start --restore` accept it.",
            "With --json: one object with file, cluster, lastIndex, lastTerm and bytes."
        })
public final class ExportCommand implements Callable<Integer> {
    private final CliContext environment;

    @Mixin
    private OfflineOptions offline = new OfflineOptions();

    @Option(names = "--to", required = true, paramLabel = "FILE", description = "The backup file; must not exist yet.")
    private Path file = Path.of("");

    public ExportCommand(CliContext environment) {
        this.environment = environment;
    }

    @Override
    public Integer call() {
        Backup backup = new BackupFile(environment, file).saveFrom(this::write);
        environment.println(offline.json ? json(backup) : text(backup));
        return ExitCode.OK.code();
    }

    private Backup write(OutputStream out) throws IOException {
        try (OfflineDirectory directory = offline.open()) {
            return OfflineBackup.write(directory, out);
        }
    }

    private String text(Backup backup) {
        return "cluster " + backup.cluster() + " was written to " + file + " up to entry " + backup.lastIndex()
                + " of term " + backup.lastTerm() + " (" + backup.bytes() + " bytes); restore it with `pando "
                + (offline.hasGroup() ? "groups restore NAME --from " : "start --restore ") + file + "`";
    }

    private String json(Backup backup) {
        return Json.line(Json.object()
                .put("file", file.toString())
                .put("cluster", backup.cluster().toString())
                .put("lastIndex", backup.lastIndex())
                .put("lastTerm", backup.lastTerm())
                .put("bytes", backup.bytes()));
    }
}

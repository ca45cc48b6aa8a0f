package dev.pando.cli.remote;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.pando.Backup;
import dev.pando.PandoClient;
import dev.pando.cli.output.BackupFile;
import dev.pando.cli.output.BackupText;
import dev.pando.cli.output.Json;
import dev.pando.cli.support.CliContext;
import java.nio.file.Path;
import picocli.CommandLine.Command;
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
public final class BackupCommand extends ReportingCommand {
    @Parameters(paramLabel = "FILE", description = "The backup file; must not exist yet.")
    private Path file = Path.of("");

    public BackupCommand(CliContext environment) {
        super(environment);
    }

    @Override
    void run() {
        BackupFile target = new BackupFile(environment, file);
        try (PandoClient connected = connect()) {
            print(target.save(connected));
        }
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
            environment.println(Json.line(node));
        } else {
            environment.println(BackupText.contents(backup)
                    + (backup.snapshotIndex() == backup.lastIndex() ? " was" : " were")
                    + " written to " + file
                    + " (" + backup.bytes() + " bytes); " + howToRestore());
        }
    }

    private String howToRestore() {
        return client.group() == null
                ? "`pando start --restore " + file
                        + "` creates a new cluster from this backup, and so does `pando run` with that flag;"
                        + " add the cluster's flags, such as --map and --access-file"
                : "`pando groups restore " + client.group() + " --from " + file + "` creates a group from this backup";
    }
}

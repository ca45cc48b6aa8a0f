package dev.pando.cli.service;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pando.Consistency;
import dev.pando.backup.NewFile;
import dev.pando.cli.output.BackupFile;
import dev.pando.cli.output.Json;
import dev.pando.cli.support.CliContext;
import dev.pando.service.store.Browse;
import dev.pando.service.tools.RemoteService;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.Base64;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code pando export-sqlite}: downloads a SQLite file that a member builds, because the CLI has no SQLite. */
@Command(
        name = "export-sqlite",
        description = {
            "Writes the JDBC driver's database to a plain SQLite file, while transactions continue. Needs the role admin"
                    + " on the service jdbc. The member first copies the database to its temporary directory, within"
                    + " --timeout.",
            "With --json: one object with file and bytes."
        })
public final class ExportSqliteCommand extends ServiceCommand {
    @Parameters(paramLabel = "FILE", description = "The SQLite file; must not exist yet.")
    private Path file = Path.of("");

    public ExportSqliteCommand(CliContext environment) {
        super(environment);
    }

    @Override
    protected void run() {
        BackupFile target = new BackupFile(environment, file);
        RemoteService service = open("jdbc");
        long bytes = target.saveFrom(out -> download(service, out));
        if (json) {
            print(Json.object().put("file", file.toString()).put("bytes", bytes));
        } else {
            environment.println("the database was written to " + file + " (" + bytes + " bytes)");
        }
    }

    private long download(RemoteService service, OutputStream out) throws IOException {
        NewFile.requireNoSqliteLog(file);
        long bytes = 0;
        JsonNode page = service.browse(Browse.file(""), consistency);
        while (true) {
            byte[] chunk =
                    Base64.getDecoder().decode(page.path("rows").path(0).path(0).asText());
            out.write(chunk);
            bytes += chunk.length;
            if (!page.hasNonNull("next")) {
                return bytes;
            }
            page = service.browse(Browse.file(page.path("next").asText()), Consistency.LOCAL);
        }
    }
}

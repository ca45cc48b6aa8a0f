package dev.pando.cli.offline;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.pando.Backup;
import dev.pando.InvalidDataException;
import dev.pando.cli.output.BackupText;
import dev.pando.cli.output.Json;
import dev.pando.cli.support.CommandException;
import dev.pando.cli.support.ExitCode;
import dev.pando.cli.support.Failures;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.FileSystemException;
import java.nio.file.Path;

/** Runs {@code pando verify} for a backup file. */
final class BackupVerification {
    private BackupVerification() {}

    static ExitCode run(Path file, boolean json, PrintStream out) {
        ObjectNode node = Json.object();
        try {
            Backup backup = Backup.verify(file);
            node.put("ok", true).put("file", file.toString()).putNull("problem");
            node.put("cluster", backup.cluster().toString()).put("snapshotIndex", backup.snapshotIndex());
            node.put("lastIndex", backup.lastIndex()).put("lastTerm", backup.lastTerm());
            node.put("bytes", backup.bytes());
            out.println(
                    json
                            ? Json.line(node)
                            : file + " is an intact backup: " + BackupText.contents(backup) + " (" + backup.bytes()
                                    + " bytes)");
            return ExitCode.OK;
        } catch (InvalidDataException e) {
            node.put("ok", false).put("file", file.toString()).put("problem", Failures.messageOf(e));
            out.println(json ? Json.line(node) : Failures.messageOf(e));
            return ExitCode.FAILED;
        } catch (IOException e) {
            String message = e instanceof FileSystemException ? file + " cannot be read: " + e : Failures.messageOf(e);
            throw new CommandException(ExitCode.USAGE, message, e);
        } finally {
            out.flush();
        }
    }
}

package dev.pando.cli.member;

import dev.pando.cli.support.CommandException;
import dev.pando.cli.support.ExitCode;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** Options of the commands that can bootstrap a cluster from a backup. */
public final class RestoreOptions {
    @Option(
            names = "--restore",
            paramLabel = "FILE",
            description = "Initialize the new cluster from a backup. The data directory must be empty.")
    private @Nullable Path backup;

    @Option(
            names = "--advance-index",
            paramLabel = "N",
            description = "With --restore: skip N indexes after the backup's last one, so that fencing tokens and"
                    + " map versions never fall. Choose more than the original cluster can have written since"
                    + " the backup, such as 1000000000.")
    private @Nullable Long advanceIndexBy;

    @Nullable
    Path backup() {
        return backup;
    }

    long advanceIndexBy() {
        if (backup == null && advanceIndexBy != null) {
            throw new CommandException(ExitCode.USAGE, "--advance-index needs --restore FILE.");
        }
        return advanceIndexBy == null ? 0 : advanceIndexBy;
    }
}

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
            description = "With --restore: skip at least N indexes, also in a raw log. With state machines, a restore"
                    + " skips enough indexes by itself.")
    private @Nullable Long advanceIndexBy;

    @Nullable Path backup() {
        return backup;
    }

    long advanceIndexBy() {
        if (backup == null && advanceIndexBy != null) {
            throw new CommandException(ExitCode.USAGE, "--advance-index needs --restore FILE.");
        }
        return advanceIndexBy == null ? 0 : advanceIndexBy;
    }
}

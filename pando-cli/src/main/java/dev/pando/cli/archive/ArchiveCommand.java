package dev.pando.cli.archive;

import dev.pando.cli.support.CliContext;
import dev.pando.cli.support.ParentCommand;
import java.util.List;
import picocli.CommandLine.Command;

@Command(
        name = "archive",
        description = "Reads the archive that members with --archive write. No command contacts a member, or changes"
                + " the archive. `pando verify LOCATION` checks it, and `pando run --restore-to POINT` starts a cluster"
                + " from it. See docs/guide/archive.md.")
public final class ArchiveCommand extends ParentCommand {
    static final String LOCATION = "The members' --archive: a directory, or s3://BUCKET/PREFIX.";
    static final String POINT = "latest, an index, or a time such as 14:03, '2027-01-08 14:03:07' (both local) or"
            + " 2027-01-08T14:03:07Z. ID@ before it chooses among the archive's clusters.";

    @Override
    public List<Object> subcommands(CliContext environment) {
        return List.of(
                new ListArchiveCommand(environment),
                new WritePointCommand.Sqlite(environment),
                new WritePointCommand.Backup(environment));
    }
}

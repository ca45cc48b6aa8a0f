package dev.pando.cli.access;

import dev.pando.cli.support.CliContext;
import dev.pando.cli.support.ParentCommand;
import java.util.List;
import picocli.CommandLine.Command;

@Command(
        name = "access",
        description = "Tests an access file, or creates a token for it. Neither command contacts a server."
                + " See docs/operations/security.md.")
public final class AccessCommand extends ParentCommand {
    @Override
    public List<Object> subcommands(CliContext environment) {
        return List.of(new CheckCommand(environment), new TokenCommand(environment));
    }
}

package dev.pando.cli.groups;

import dev.pando.cli.support.CliContext;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

@Command(
        name = "groups",
        synopsisSubcommandLabel = "COMMAND",
        description = {
            "Lists, creates, deletes, backs up and moves the groups of hosts.",
            "One host of a fleet is enough for --via. The first change makes a fleet of standalone hosts in --via."
                    + " The fleet records a change as an operation, which continues if the command is interrupted."
        })
public final class GroupsCommand implements Runnable {
    @Spec
    @SuppressWarnings("NullAway.Init") // set by picocli
    private CommandSpec spec;

    /** Returns the command with its subcommands. */
    public CommandLine tree(CliContext environment) {
        return new CommandLine(this)
                .addSubcommand(new ListGroupsCommand(environment))
                .addSubcommand(new CreateGroupsCommand(environment))
                .addSubcommand(new DeleteGroupsCommand(environment))
                .addSubcommand(new BackupGroupsCommand(environment))
                .addSubcommand(new RestoreGroupsCommand(environment))
                .addSubcommand(new ReplicaCommand.Resume(environment))
                .addSubcommand(new ReplicaCommand.Replace(environment))
                .addSubcommand(new MoveCommand.Rebalance(environment))
                .addSubcommand(new MoveCommand.Drain(environment))
                .addSubcommand(new FleetCommands.Undrain(environment))
                .addSubcommand(new FleetCommands.RemoveHost(environment))
                .addSubcommand(new FleetCommands.Rebuild(environment))
                .addSubcommand(new Operations.ListAll(environment))
                .addSubcommand(new Operations.Follow(environment))
                .addSubcommand(new Operations.Cancel(environment))
                .addSubcommand(new WaitToStopCommand(environment));
    }

    @Override
    public void run() {
        throw new ParameterException(
                spec.commandLine(),
                "Missing command: one of "
                        + String.join(", ", spec.subcommands().keySet()));
    }
}

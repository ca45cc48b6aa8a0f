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
            "These commands find all hosts that share a group with those in --via. An empty host receives replicas"
                    + " only if it is in --via. They keep no state: run an interrupted one again."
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

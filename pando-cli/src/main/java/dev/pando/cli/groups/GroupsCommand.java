package dev.pando.cli.groups;

import dev.pando.cli.support.CliContext;
import dev.pando.cli.support.ParentCommand;
import java.util.List;
import picocli.CommandLine.Command;

@Command(
        name = "groups",
        synopsisSubcommandLabel = "COMMAND",
        description = {
            "Lists, creates, deletes, backs up and moves the groups of hosts.",
            "One host of a fleet is enough for --via. The first change makes a fleet of standalone hosts in --via."
                    + " The fleet records a change as an operation, which continues if the command is interrupted."
        })
public final class GroupsCommand extends ParentCommand {
    @Override
    public List<Object> subcommands(CliContext environment) {
        return List.of(
                new ListGroupsCommand(environment),
                new CreateGroupsCommand(environment),
                new DeleteGroupsCommand(environment),
                new BackupGroupsCommand(environment),
                new RestoreGroupsCommand(environment),
                new ReplicaCommand.Resume(environment),
                new ReplicaCommand.Replace(environment),
                new MoveCommand.Rebalance(environment),
                new MoveCommand.Drain(environment),
                new FleetCommands.Undrain(environment),
                new FleetCommands.RemoveHost(environment),
                new ReplaceHostsCommand(environment),
                new FleetCommands.Rebuild(environment),
                new DecisionCommands.Adopt(environment),
                new DecisionCommands.Merge(environment),
                new DecisionCommands.Unfence(environment),
                new DecisionCommands.GiveUpOld(environment),
                new DecisionCommands.DismissAlarm(environment),
                new Operations.ListAll(environment),
                new Operations.Follow(environment),
                new Operations.Cancel(environment),
                new WaitToStopCommand(environment));
    }
}

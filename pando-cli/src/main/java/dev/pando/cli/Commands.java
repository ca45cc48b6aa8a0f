package dev.pando.cli;

import dev.pando.cli.certs.CertsCommand;
import dev.pando.cli.groups.GroupsCommand;
import dev.pando.cli.lab.bench.BenchCommand;
import dev.pando.cli.lab.bench.JoinBenchCommand;
import dev.pando.cli.lab.bench.SnapshotBenchCommand;
import dev.pando.cli.lab.chaos.ChaosCommand;
import dev.pando.cli.lab.demo.DemoCommand;
import dev.pando.cli.lab.sim.ExploreCommand;
import dev.pando.cli.lab.sim.SimCommand;
import dev.pando.cli.map.DeleteCommand;
import dev.pando.cli.map.GetCommand;
import dev.pando.cli.map.ListCommand;
import dev.pando.cli.map.PutCommand;
import dev.pando.cli.map.QuotaCommand;
import dev.pando.cli.map.WatchCommand;
import dev.pando.cli.member.HostCommand;
import dev.pando.cli.member.MemberCommand;
import dev.pando.cli.member.RunCommand;
import dev.pando.cli.offline.DumpCommand;
import dev.pando.cli.offline.RecoverCommand;
import dev.pando.cli.offline.RepairCommand;
import dev.pando.cli.offline.VerifyCommand;
import dev.pando.cli.remote.AppendCommand;
import dev.pando.cli.remote.BackupCommand;
import dev.pando.cli.remote.CompactCommand;
import dev.pando.cli.remote.LeaveCommand;
import dev.pando.cli.remote.MembersCommand;
import dev.pando.cli.remote.ReconfigureCommand;
import dev.pando.cli.remote.RemoveCommand;
import dev.pando.cli.remote.RetireCommand;
import dev.pando.cli.remote.SkipCommand;
import dev.pando.cli.remote.StatusCommand;
import dev.pando.cli.remote.TailCommand;
import dev.pando.cli.remote.TransferCommand;
import dev.pando.cli.support.CliContext;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Command;

/** Creates the subcommands of {@code pando}. picocli is slow to model a command, so unneeded ones are omitted. */
final class Commands {
    /** The commands that describe the others. */
    private static final Set<String> NEED_ALL = Set.of("help", "completion");

    private Commands() {}

    static List<CommandLine> all(CliContext environment) {
        return instances(environment)
                .map(command -> model(command, environment))
                .toList();
    }

    /** Returns the commands that a command line needs, given its first word: usually only the one with that name. */
    static List<CommandLine> neededBy(String word, CliContext environment) {
        return instances(environment)
                .filter(command -> !NEED_ALL.contains(word) && name(command).equals(word))
                .findFirst()
                .map(command -> List.of(model(command, environment)))
                .orElseGet(() -> all(environment));
    }

    /** A new command also needs a line in {@link Overview}. */
    private static Stream<Object> instances(CliContext environment) {
        return Stream.of(
                new RunCommand(environment),
                new MemberCommand.Start(environment),
                new MemberCommand.Resume(environment),
                new MemberCommand.Join(environment),
                new HostCommand(environment),
                new AppendCommand(environment),
                new TailCommand(environment),
                new GetCommand(environment),
                new PutCommand(environment),
                new DeleteCommand(environment),
                new ListCommand(environment),
                new WatchCommand(environment),
                new QuotaCommand(environment),
                new StatusCommand(environment),
                new MembersCommand(environment),
                new LeaveCommand(environment),
                new RemoveCommand(environment),
                new TransferCommand(environment),
                new ReconfigureCommand(environment),
                new SkipCommand(environment),
                new RetireCommand(environment),
                new GroupsCommand(),
                new MemberCommand.Replace(environment),
                new RecoverCommand(environment),
                new BackupCommand(environment),
                new CompactCommand(environment),
                new VerifyCommand(environment),
                new DumpCommand(environment),
                new RepairCommand(environment),
                new CertsCommand(environment),
                new DemoCommand(environment),
                new ChaosCommand(environment),
                new BenchCommand(environment),
                new SimCommand(environment),
                new ExploreCommand(environment),
                new ShellCommand(environment),
                new CompletionCommand(environment),
                new VersionCommand(environment),
                new HelpCommand());
    }

    private static String name(Object command) {
        return command.getClass().getAnnotation(Command.class).name();
    }

    private static CommandLine model(Object command, CliContext environment) {
        if (command instanceof GroupsCommand groups) {
            return groups.tree(environment);
        }
        CommandLine model = new CommandLine(command);
        if (command instanceof BenchCommand) {
            model.addSubcommand(new SnapshotBenchCommand(environment)).addSubcommand(new JoinBenchCommand(environment));
        }
        return model;
    }
}

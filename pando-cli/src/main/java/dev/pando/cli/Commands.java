package dev.pando.cli;

import dev.pando.cli.access.AccessCommand;
import dev.pando.cli.archive.ArchiveCommand;
import dev.pando.cli.certs.CertsCommand;
import dev.pando.cli.groups.GroupsCommand;
import dev.pando.cli.map.DeleteCommand;
import dev.pando.cli.map.GetCommand;
import dev.pando.cli.map.ListCommand;
import dev.pando.cli.map.MapAccess;
import dev.pando.cli.map.PutCommand;
import dev.pando.cli.map.QuotaCommand;
import dev.pando.cli.map.WatchCommand;
import dev.pando.cli.member.HostCommand;
import dev.pando.cli.member.MemberCommand;
import dev.pando.cli.member.RunCommand;
import dev.pando.cli.offline.DumpCommand;
import dev.pando.cli.offline.ExportCommand;
import dev.pando.cli.offline.RecoverCommand;
import dev.pando.cli.offline.RepairCommand;
import dev.pando.cli.offline.VerifyCommand;
import dev.pando.cli.recipes.CounterCommand;
import dev.pando.cli.recipes.ElectCommand;
import dev.pando.cli.recipes.LockCommand;
import dev.pando.cli.recipes.LocksCommand;
import dev.pando.cli.recipes.QueueCommand;
import dev.pando.cli.recipes.UnlockCommand;
import dev.pando.cli.remote.AppendCommand;
import dev.pando.cli.remote.BackupCommand;
import dev.pando.cli.remote.CompactCommand;
import dev.pando.cli.remote.DismissAlarmCommand;
import dev.pando.cli.remote.GiveUpOldCommand;
import dev.pando.cli.remote.LeaveCommand;
import dev.pando.cli.remote.MembersCommand;
import dev.pando.cli.remote.PostponeDeadlineCommand;
import dev.pando.cli.remote.ReconfigureCommand;
import dev.pando.cli.remote.RemoveCommand;
import dev.pando.cli.remote.ReplaceStateCommand;
import dev.pando.cli.remote.RetireCommand;
import dev.pando.cli.remote.SkipCommand;
import dev.pando.cli.remote.StatusCommand;
import dev.pando.cli.remote.TailCommand;
import dev.pando.cli.remote.TransferCommand;
import dev.pando.cli.service.AgendaCommand;
import dev.pando.cli.service.CallCommand;
import dev.pando.cli.service.ExportSqliteCommand;
import dev.pando.cli.service.RowsCommand;
import dev.pando.cli.sql.SqlCommand;
import dev.pando.cli.support.CliContext;
import dev.pando.cli.support.CommandProvider;
import dev.pando.cli.support.CommonFlags;
import dev.pando.cli.support.ParentCommand;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import picocli.CommandLine;
import picocli.CommandLine.Command;

/**
 * Creates the subcommands of {@code pando} for {@link Main}.
 *
 * <p>Before picocli can parse a command's arguments, it loads the command's class and builds a model of its options by
 * reflection. Doing that for every command would slow down each start, so {@link #neededBy} looks at the arguments
 * first, and usually creates only one command.
 */
final class Commands {
    /** The commands that describe the others. */
    private static final Set<String> NEED_ALL = Set.of("help", "completion");

    /** The built-in commands. A new one also needs a line in {@link Overview}. */
    private static final List<String> NAMES = List.of("""
        run start resume join host append tail get put delete list watch quota lock locks unlock elect queue
        counter call rows sql agenda status members leave remove transfer reconfigure skip postpone-deadline
        retire replace-state dismiss-alarm groups replace recover give-up-old backup archive export-sqlite
        compact verify dump export repair certs access shell completion version help
        """.split("\\s"));

    /** Stands in for a word past the end of the command line. No command has this name. */
    private static final String NO_WORD = "";

    private Commands() {}

    static List<CommandLine> all(CliContext environment) {
        List<CommandLine> all = new ArrayList<>();
        for (String name : NAMES) {
            all.add(model(create(name, environment), NO_WORD, environment));
        }
        int insertAt = NAMES.indexOf("shell"); // the commands about the CLI itself come last
        for (CommandProvider provider : CommandProvider.load()) {
            for (String name : provider.names()) {
                all.add(insertAt, provider.create(name, environment));
                insertAt++;
            }
        }
        return all;
    }

    /** Returns the commands that a command line needs: usually only the one that it names. */
    static List<CommandLine> neededBy(String[] words, CliContext environment) {
        int nameIndex = indexOfCommandName(words);
        String name = wordAt(words, nameIndex);
        if (NAMES.contains(name) && !NEED_ALL.contains(name)) {
            Object command = create(name, environment);
            return List.of(model(command, wordAt(words, nameIndex + 1), environment));
        }
        for (CommandProvider provider : CommandProvider.load()) {
            if (provider.names().contains(name)) {
                return List.of(provider.create(name, environment));
            }
        }
        return all(environment);
    }

    /** Skips the logging options, which may precede the command's name. */
    private static int indexOfCommandName(String[] words) {
        int index = 0;
        while (index < words.length) {
            String word = words[index];
            if (word.equals(CommonFlags.VERBOSE)) {
                index++;
            } else if (word.startsWith("--log-")) {
                index += word.contains("=") ? 1 : 2; // --log-level=warn, or --log-level warn
            } else {
                break;
            }
        }
        return index;
    }

    private static String wordAt(String[] words, int index) {
        return index < words.length ? words[index] : NO_WORD;
    }

    /** Unlike a table of constructors, a switch loads only the class that it selects. */
    private static Object create(String name, CliContext environment) {
        return switch (name) {
            case "run" -> new RunCommand(environment);
            case "start" -> new MemberCommand.Start(environment);
            case "resume" -> new MemberCommand.Resume(environment);
            case "join" -> new MemberCommand.Join(environment);
            case "host" -> new HostCommand(environment);
            case "append" -> new AppendCommand(environment);
            case "tail" -> new TailCommand(environment);
            case "get" -> new GetCommand(environment, MapAccess.standalone(environment));
            case "put" -> new PutCommand(environment, MapAccess.standalone(environment));
            case "delete" -> new DeleteCommand(environment, MapAccess.standalone(environment));
            case "list" -> new ListCommand(environment, MapAccess.standalone(environment));
            case "watch" -> new WatchCommand(environment, MapAccess.standalone(environment));
            case "quota" -> new QuotaCommand(environment);
            case "lock" -> new LockCommand(environment);
            case "locks" -> new LocksCommand(environment);
            case "unlock" -> new UnlockCommand(environment);
            case "elect" -> new ElectCommand(environment);
            case "queue" -> new QueueCommand.Parent();
            case "counter" -> new CounterCommand.Parent();
            case "call" -> new CallCommand(environment);
            case "rows" -> new RowsCommand(environment);
            case "sql" -> new SqlCommand(environment);
            case "status" -> new StatusCommand(environment);
            case "members" -> new MembersCommand(environment);
            case "leave" -> new LeaveCommand(environment);
            case "remove" -> new RemoveCommand(environment);
            case "transfer" -> new TransferCommand(environment);
            case "reconfigure" -> new ReconfigureCommand(environment);
            case "skip" -> new SkipCommand(environment);
            case "postpone-deadline" -> new PostponeDeadlineCommand(environment);
            case "retire" -> new RetireCommand(environment);
            case "replace-state" -> new ReplaceStateCommand(environment);
            case "give-up-old" -> new GiveUpOldCommand(environment);
            case "dismiss-alarm" -> new DismissAlarmCommand(environment);
            case "groups" -> new GroupsCommand();
            case "replace" -> new MemberCommand.Replace(environment);
            case "recover" -> new RecoverCommand(environment);
            case "backup" -> new BackupCommand(environment);
            case "archive" -> new ArchiveCommand();
            case "agenda" -> new AgendaCommand(environment);
            case "export-sqlite" -> new ExportSqliteCommand(environment);
            case "compact" -> new CompactCommand(environment);
            case "verify" -> new VerifyCommand(environment);
            case "dump" -> new DumpCommand(environment);
            case "export" -> new ExportCommand(environment);
            case "repair" -> new RepairCommand(environment);
            case "certs" -> new CertsCommand(environment);
            case "access" -> new AccessCommand();
            case "shell" -> new ShellCommand(environment);
            case "completion" -> new CompletionCommand(environment);
            case "version" -> new VersionCommand(environment);
            case "help" -> new HelpCommand();
            default -> throw new IllegalStateException("There is no command " + name + ".");
        };
    }

    private static String name(Object command) {
        return command.getClass().getAnnotation(Command.class).name();
    }

    /** @param next the word after the command's name. If it names a subcommand, the others are omitted */
    private static CommandLine model(Object command, String next, CliContext environment) {
        CommandLine model = new CommandLine(command);
        if (command instanceof ParentCommand parent) {
            neededSubcommands(parent.subcommands(environment), next).forEach(model::addSubcommand);
        }
        return model;
    }

    private static List<Object> neededSubcommands(List<Object> subcommands, String word) {
        for (Object subcommand : subcommands) {
            if (name(subcommand).equals(word)) {
                return List.of(subcommand);
            }
        }
        return subcommands;
    }
}

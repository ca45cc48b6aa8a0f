package dev.pando.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.pando.PandoClient;
import dev.pando.cli.map.DeleteCommand;
import dev.pando.cli.map.GetCommand;
import dev.pando.cli.map.ListCommand;
import dev.pando.cli.map.MapAccess;
import dev.pando.cli.map.PutCommand;
import dev.pando.cli.map.WatchCommand;
import dev.pando.cli.options.ClientOptions;
import dev.pando.cli.remote.BackupCommand;
import dev.pando.cli.remote.CompactCommand;
import dev.pando.cli.remote.DismissAlarmCommand;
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
import dev.pando.cli.support.CliContext;
import dev.pando.cli.support.ExitCode;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.jline.reader.Candidate;
import org.jline.reader.Completer;
import org.jline.reader.ParsedLine;
import org.jline.reader.SyntaxError;
import org.jline.reader.impl.DefaultParser;
import org.jspecify.annotations.Nullable;
import picocli.AutoComplete;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.IDefaultValueProvider;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Parameters;

/**
 * Interprets the command lines that a user types in {@code pando shell}. Offers the commands that talk to a running
 * cluster, all bound to one cluster, and a few shell-only commands. Not thread-safe.
 */
final class Shell implements AutoCloseable {
    private static final Pattern EMPTY_QUOTES = Pattern.compile("(?<=\\s)(['\"])\\1(?!\\S)");

    /** Fills empty quotes while the line is parsed, because the parser drops empty words. No valid text contains it. */
    private static final String EMPTY_MARK = "\udc00\udc00";

    private final CliContext environment;
    private final ClientOptions options;
    private final @Nullable String map;
    private final Map<String, String> sharedOptions;
    private @Nullable PandoClient client;
    private boolean ended;

    /**
     * @param map the name of the replicated map, or null to find it in the cluster's catalog
     * @param sharedOptions the shell's connection options by name, which become the defaults of its commands
     */
    Shell(CliContext environment, ClientOptions options, @Nullable String map, Map<String, String> sharedOptions) {
        this.sharedOptions = sharedOptions;
        this.environment = environment;
        this.options = options;
        this.map = map;
    }

    /** Returns true until the user runs {@code exit}. */
    boolean isOpen() {
        return !ended;
    }

    /** Runs one line and returns the exit code that the equivalent CLI command would have. */
    int runLine(String line) {
        List<String> words;
        try {
            String marked = EMPTY_QUOTES.matcher(line).replaceAll("$1" + EMPTY_MARK + "$1");
            words = new DefaultParser().parse(marked, marked.length()).words();
        } catch (SyntaxError e) {
            environment.error("pando shell: " + e.getMessage() + "; a closing quotation mark is missing", null);
            return ExitCode.USAGE.code();
        }
        boolean keepsEmpty = !words.isEmpty() && words.get(0).equals("put"); // only a value may be empty
        String[] arguments = words.stream()
                .filter(word -> !word.isEmpty() && (keepsEmpty || !word.equals(EMPTY_MARK)))
                .map(word -> word.replace(EMPTY_MARK, ""))
                .toArray(String[]::new);
        boolean isBlank = arguments.length == 0 || arguments[0].startsWith("#");
        return isBlank ? ExitCode.OK.code() : ListArguments.execute(this::commands, arguments);
    }

    /** Returns a completer for commands, options and option values at the cursor. */
    Completer completer() {
        return (reader, line, candidates) -> complete(line, candidates);
    }

    void complete(ParsedLine line, List<Candidate> candidates) {
        List<CharSequence> found = new ArrayList<>();
        String[] words = line.words().toArray(String[]::new);
        AutoComplete.complete(
                commands().getCommandSpec(), words, line.wordIndex(), line.wordCursor(), line.cursor(), found);
        String prefix = line.word().substring(0, line.wordCursor());
        found.forEach(rest -> candidates.add(new Candidate(prefix + rest)));
    }

    /** Builds a new command tree for each line, so that option values do not carry over. */
    private CommandLine commands() {
        CommandLine commands = new CommandLine(new Root())
                .addSubcommand(new StatusCommand(environment))
                .addSubcommand(new MembersCommand(environment))
                .addSubcommand(new Append())
                .addSubcommand(new TailCommand(environment))
                .addSubcommand(new GetCommand(environment, mapAccess()))
                .addSubcommand(new PutCommand(environment, mapAccess()))
                .addSubcommand(new DeleteCommand(environment, mapAccess()))
                .addSubcommand(new ListCommand(environment, mapAccess()))
                .addSubcommand(new WatchCommand(environment, mapAccess()))
                .addSubcommand(new TransferCommand(environment))
                .addSubcommand(new RemoveCommand(environment))
                .addSubcommand(new ReconfigureCommand(environment))
                .addSubcommand(new SkipCommand(environment))
                .addSubcommand(new PostponeDeadlineCommand(environment))
                .addSubcommand(new RetireCommand(environment))
                .addSubcommand(new ReplaceStateCommand(environment))
                .addSubcommand(new DismissAlarmCommand(environment))
                .addSubcommand(new BackupCommand(environment))
                .addSubcommand(new CompactCommand(environment))
                .addSubcommand(new HelpCommand())
                .addSubcommand(new Exit());
        commands.setDefaultValueProvider(sameCluster());
        return Main.prepared(commands, environment);
    }

    private IDefaultValueProvider sameCluster() {
        return argument -> argument instanceof OptionSpec option ? sharedOptions.get(option.longestName()) : null;
    }

    /** Returns the client that all lines share, so that they use one session. */
    private PandoClient client() {
        if (client == null) {
            client = options.connectAllowingHosts(environment.library());
        }
        return client;
    }

    /** Returns the cluster's maximum entry size, connecting if necessary. */
    int maxEntryBytes() {
        return client().maxEntryBytes();
    }

    private MapAccess mapAccess() {
        return MapAccess.inShell(this::client, map, options.group());
    }

    @Override
    public void close() {
        if (client != null) {
            client.close();
        }
    }

    @Command(name = "", description = "Commands for this cluster.", synopsisSubcommandLabel = "COMMAND")
    private static final class Root {}

    @Command(name = "append", description = "Appends text as one entry and prints its index.")
    private final class Append implements Runnable {
        @Parameters(paramLabel = "TEXT", arity = "1..*", description = "The text to append.")
        private List<String> text = List.of();

        @Override
        public void run() {
            long index = client().append(String.join(" ", text).getBytes(UTF_8)).index();
            environment.println(Long.toString(index));
        }
    }

    @Command(name = "exit", aliases = "quit", description = "Exits the shell.")
    private final class Exit implements Runnable {
        @Override
        public void run() {
            ended = true;
        }
    }
}

package dev.pando.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.pando.PandoClient;
import dev.pando.cli.options.ClientOptions;
import dev.pando.cli.remote.BackupCommand;
import dev.pando.cli.remote.MembersCommand;
import dev.pando.cli.remote.ReconfigureCommand;
import dev.pando.cli.remote.RemoveCommand;
import dev.pando.cli.remote.StatusCommand;
import dev.pando.cli.remote.TailCommand;
import dev.pando.cli.remote.TransferCommand;
import dev.pando.cli.support.CliContext;
import dev.pando.cli.support.CommandException;
import dev.pando.cli.support.ExitCode;
import dev.pando.recipes.ReplicatedMap;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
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
 * What {@code pando shell} understands: the commands that talk to a cluster, without having to say to which each time, and some
 * that are of use here alone. For one thread.
 */
final class Shell implements AutoCloseable {
    private final CliContext environment;
    private final ClientOptions options;
    private final String map;
    private final Map<String, String> said;
    private @Nullable PandoClient client;
    private boolean ended;

    /**
     * @param map the name of the ready map that the members may have
     * @param said options of the shell, by their names, that its commands have as well: which cluster it is
     */
    Shell(CliContext environment, ClientOptions options, String map, Map<String, String> said) {
        this.said = said;
        this.environment = environment;
        this.options = options;
        this.map = map;
    }

    /** Whether nobody has said {@code exit}. */
    boolean isOpen() {
        return !ended;
    }

    /** Does what a line says, and gives the exit code back that the program would have ended with. */
    int carryOut(String line) {
        List<String> words;
        try {
            words = new DefaultParser().parse(line, line.length()).words();
        } catch (SyntaxError e) {
            environment.err().println("pando shell: " + e.getMessage() + "; a quotation mark is missing at the end");
            return ExitCode.USAGE.code();
        }
        String[] arguments = words.stream().filter(word -> !word.isEmpty()).toArray(String[]::new);
        boolean isNothing = arguments.length == 0 || arguments[0].startsWith("#");
        return isNothing ? ExitCode.OK.code() : commands().execute(arguments);
    }

    /** Commands, options and their values, from where the cursor is. */
    Completer completer() {
        return (reader, line, candidates) -> complete(line, candidates);
    }

    void complete(ParsedLine line, List<Candidate> candidates) {
        List<CharSequence> found = new ArrayList<>();
        String[] words = line.words().toArray(String[]::new);
        AutoComplete.complete(
                commands().getCommandSpec(), words, line.wordIndex(), line.wordCursor(), line.cursor(), found);
        String begun = line.word().substring(0, line.wordCursor());
        found.forEach(rest -> candidates.add(new Candidate(begun + rest)));
    }

    /** Anew for each line, so that none has the options of the one before. */
    private CommandLine commands() {
        CommandLine commands = new CommandLine(new Root())
                .addSubcommand(new StatusCommand(environment))
                .addSubcommand(new MembersCommand(environment))
                .addSubcommand(new Append())
                .addSubcommand(new TailCommand(environment))
                .addSubcommand(new Get())
                .addSubcommand(new Put())
                .addSubcommand(new Delete())
                .addSubcommand(new TransferCommand(environment))
                .addSubcommand(new RemoveCommand(environment))
                .addSubcommand(new ReconfigureCommand(environment))
                .addSubcommand(new BackupCommand(environment))
                .addSubcommand(new Help())
                .addSubcommand(new Exit());
        commands.setDefaultValueProvider(sameCluster());
        return Main.prepared(commands, environment);
    }

    private IDefaultValueProvider sameCluster() {
        return argument -> argument instanceof OptionSpec option ? said.get(option.longestName()) : null;
    }

    /** One for all lines, and so one session. */
    private PandoClient client() {
        if (client == null) {
            client = options.connect(environment.library());
        }
        return client;
    }

    private ReplicatedMap map() {
        return ReplicatedMap.of(client(), map);
    }

    private void say(Object text) {
        environment.out().println(text);
        environment.out().flush();
    }

    @Override
    public void close() {
        if (client != null) {
            client.close();
        }
    }

    @Command(name = "", description = "Commands for this cluster.", synopsisSubcommandLabel = "COMMAND")
    private static final class Root {}

    @Command(name = "append", description = "Appends a text as an entry, and prints its index.")
    private final class Append implements Runnable {
        @Parameters(paramLabel = "TEXT", arity = "1..*", description = "What to append.")
        private List<String> text = List.of();

        @Override
        public void run() {
            say(client().append(String.join(" ", text).getBytes(UTF_8)).index());
        }
    }

    @Command(name = "get", description = "Prints what a key of the map has.")
    private final class Get implements Runnable {
        @Parameters(paramLabel = "KEY", description = "The key.")
        private String key = "";

        @Override
        public void run() {
            say(map().get(key)
                    .map(value -> new String(value.bytes(), UTF_8))
                    .orElseThrow(() -> new CommandException("'" + key + "' has no value")));
        }
    }

    @Command(name = "put", description = "Gives a key of the map a value, and prints its version.")
    private final class Put implements Runnable {
        @Parameters(index = "0", paramLabel = "KEY", description = "The key.")
        private String key = "";

        @Parameters(index = "1", paramLabel = "VALUE", description = "The value, in quotation marks if it has spaces.")
        private String value = "";

        @Override
        public void run() {
            say(map().put(key, value.getBytes(UTF_8)));
        }
    }

    @Command(name = "delete", description = "Removes a key of the map.")
    private final class Delete implements Runnable {
        @Parameters(paramLabel = "KEY", description = "The key.")
        private String key = "";

        @Override
        public void run() {
            say(map().remove(key) ? "deleted" : "'" + key + "' had no value");
        }
    }

    @Command(name = "help", description = "Lists the commands; `COMMAND --help` says more of each.")
    private final class Help implements Runnable {
        @Override
        public void run() {
            commands().usage(environment.out());
            environment.out().flush();
        }
    }

    @Command(name = "exit", aliases = "quit", description = "Ends the shell.")
    private final class Exit implements Runnable {
        @Override
        public void run() {
            ended = true;
        }
    }
}

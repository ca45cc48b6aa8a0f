package dev.pando.cli;

import java.util.List;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;
import picocli.CommandLine.UnmatchedArgumentException;

/** Unlike picocli's own help command, this one finds nested commands and suggests a name for a mistyped one. */
@Command(name = "help", description = "Lists the commands, or shows the options and exit codes of one.")
final class HelpCommand implements Runnable {
    @Spec
    @SuppressWarnings("NullAway.Init") // set by picocli
    private CommandSpec spec;

    @Parameters(paramLabel = "COMMAND", arity = "0..*", description = "The command. Default: list all commands.")
    private List<String> names = List.of();

    @Override
    public void run() {
        CommandLine command = spec.root().commandLine();
        for (String name : names) {
            CommandLine subcommand = command.getSubcommands().get(name);
            if (subcommand == null) {
                throw new UnknownCommandException(command, name);
            }
            command = subcommand;
        }
        command.getCommandSpec().defaultValueProvider(null); // shows required options as such, like --help
        command.usage(command.getOut());
    }

    private static final class UnknownCommandException extends UnmatchedArgumentException {
        private static final long serialVersionUID = 1L;

        private final String name;

        UnknownCommandException(CommandLine parent, String name) {
            super(parent, List.of(name));
            this.name = name;
        }

        @Override
        public String getMessage() {
            return "Unknown command: '" + name + "'";
        }
    }
}

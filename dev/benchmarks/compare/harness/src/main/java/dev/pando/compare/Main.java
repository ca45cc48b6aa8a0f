package dev.pando.compare;

import java.util.logging.LogManager;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.IExecutionExceptionHandler;

@Command(
        name = "compare",
        mixinStandardHelpOptions = true,
        scope = CommandLine.ScopeType.INHERIT,
        description =
                "Runs a group of one Raft library on this machine and measures it. Each result is a JSON object on a line"
                        + " of its own.",
        subcommands = {
            AllCommand.class,
            RunCommand.class,
            AgainstCommand.class,
            FailoverCommand.class,
            MemberCommand.class,
            IdleCommand.class,
            VerifyCommand.class,
            MachineCommand.class,
            TableCommand.class,
            ChartCommand.class
        })
public final class Main {
    private Main() {}

    public static void main(String[] args) {
        if (!Boolean.getBoolean("compare.verbose")) {
            LogManager.getLogManager().reset(); // silences java.util.logging
        }
        int rc = new CommandLine(new Main())
                .setCaseInsensitiveEnumValuesAllowed(true)
                .setExecutionExceptionHandler(failed())
                .execute(args);
        // Some libraries leave non-daemon threads behind.
        System.exit(rc);
    }

    /** Reports an exception as a result, so that it appears in the tables. */
    private static IExecutionExceptionHandler failed() {
        return (failure, command, parsed) -> {
            failure.printStackTrace();
            System.out.println(Json.object()
                    .put("mode", command.getCommandName())
                    .put("peer", command.getParseResult().matchedOptionValue("--peer", "-"))
                    .put("arguments", String.join(" ", parsed.originalArgs()))
                    .put("error", failure.toString()));
            return 1;
        };
    }
}

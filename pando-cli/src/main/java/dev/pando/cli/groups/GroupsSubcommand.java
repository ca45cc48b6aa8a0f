package dev.pando.cli.groups;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pando.Groups;
import dev.pando.PandoClient;
import dev.pando.RaftException;
import dev.pando.cli.options.ConnectionOptions;
import dev.pando.cli.output.Json;
import dev.pando.cli.support.CliContext;
import dev.pando.cli.support.CommandException;
import dev.pando.cli.support.ErrorReport;
import dev.pando.cli.support.ExitCode;
import dev.pando.cli.support.TerminalText;
import dev.pando.host.fleet.metadata.Remedy;
import dev.pando.internal.Failures;
import java.util.concurrent.Callable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** A command that works on the groups of the hosts at {@code --via}. */
abstract class GroupsSubcommand implements Callable<Integer> {
    final CliContext environment;

    @Mixin
    ConnectionOptions connection = new ConnectionOptions();

    @Option(names = "--json", description = "Print one JSON object.")
    boolean json;

    GroupsSubcommand(CliContext environment) {
        this.environment = environment;
    }

    /** Rejects invalid arguments before the command connects. */
    void checkArguments() {}

    /** Runs the command. Returning means success. */
    abstract void run(PandoClient hosts, Groups groups);

    @Override
    public final Integer call() {
        checkArguments();
        OperationProgress progress = new OperationProgress(environment.err(), connection.asFlags());
        try (progress;
                PandoClient hosts = connection.connect(environment.library())) {
            run(
                    hosts,
                    ConnectionOptions.groupsOf(hosts)
                            .orElseThrow(this::notAHost)
                            .withProgress(progress::report));
        } catch (RaftException e) {
            String message =
                    withCliAdvice(Failures.messageOf(e)).replace(Remedy.FOLLOW_OR_CANCEL.text(), progress.advice());
            throw message.equals(e.getMessage())
                    ? e
                    : new CommandException(ErrorReport.of(e).exitCode(), message, e);
        }
        return ExitCode.OK.code();
    }

    /** Replaces the Java methods that a message of the library recommends by commands and flags. */
    static String withCliAdvice(String message) {
        return message.replace(Remedy.ENSURE.text(), "add --if-not-exists")
                .replace(Remedy.REMOVE_HOST.text(), "`pando groups remove-host`")
                .replace(Remedy.REBUILD_FLEET.text(), "run `pando groups rebuild-fleet`");
    }

    private CommandException notAHost() {
        return new CommandException(
                ExitCode.USAGE,
                String.join(",", connection.via()) + " is a member of a single cluster, which has no groups; give the"
                        + " address of a `pando host`, or use `pando members`");
    }

    /** Prints the result in the chosen format. */
    final void print(JsonNode object, String text) {
        environment.println(json ? Json.line(object) : TerminalText.escape(text));
    }

    final void warn(String message) {
        environment.err().println("pando: " + TerminalText.escape(message));
        environment.err().flush();
    }
}

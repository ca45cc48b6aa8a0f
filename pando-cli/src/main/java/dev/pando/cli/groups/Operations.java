package dev.pando.cli.groups;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.pando.Fleet.Operation;
import dev.pando.Groups;
import dev.pando.PandoClient;
import dev.pando.cli.output.Json;
import dev.pando.cli.output.TextTable;
import dev.pando.cli.support.CliContext;
import dev.pando.cli.support.CommandException;
import dev.pando.cli.support.TerminalText;
import dev.pando.http.host.FleetJson;
import java.util.List;
import java.util.Locale;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/**
 * The subcommands of {@code pando groups} that list, follow and cancel operations, and the text form of an
 * operation. An operation is a numbered task of several steps, such as moving all replicas off a host. The hosts run
 * it, so it outlives the command that started it.
 */
final class Operations {
    private static final String FIELDS =
            "id, kind, subject, state (running, done, failed or cancelled), completed, remaining and message.";
    private static final String ID_HELP = "The operation's number, as `pando groups operations` shows it.";

    private Operations() {}

    /** Returns a line such as {@code operation 7 (drain a:10240): running, 3 of 8}. */
    static String describe(Operation operation) {
        int total = operation.completed() + operation.remaining();
        String task = (operation.kind() + " " + operation.subject()).strip();
        String line = "operation " + operation.id() + " (" + task + "): " + state(operation);
        if (total != 0) {
            line += ", " + operation.completed() + " of " + total;
        }
        if (!operation.message().isEmpty()) {
            line += ". " + GroupsSubcommand.withCliAdvice(operation.message());
        }
        return line;
    }

    private static String state(Operation operation) {
        return operation.state().name().toLowerCase(Locale.ROOT);
    }

    @Command(
            name = "operations",
            description = {
                "Lists the running and the recently ended operations, oldest first.",
                "With --json: one object with operations, each with " + FIELDS
            })
    static final class ListAll extends GroupsSubcommand {
        ListAll(CliContext environment) {
            super(environment);
        }

        @Override
        void run(PandoClient hosts, Groups groups) {
            List<Operation> operations = groups.operations();
            if (json) {
                ObjectNode result = Json.object();
                operations.stream().map(FleetJson::operation).forEach(result.putArray("operations")::add);
                environment.println(Json.line(result));
            } else if (operations.isEmpty()) {
                environment.println("no operations");
            } else {
                environment.println(table(operations));
            }
        }

        private static String table(List<Operation> operations) {
            TextTable table = new TextTable(List.of("ID", "KIND", "STATE", "DONE", "LEFT", "SUBJECT", "MESSAGE"));
            for (Operation operation : operations) {
                table.row(List.of(
                        Long.toString(operation.id()),
                        TerminalText.escape(operation.kind()),
                        state(operation),
                        TextTable.number(operation.completed()),
                        TextTable.number(operation.remaining()),
                        TerminalText.escape(operation.subject()),
                        TerminalText.escape(withCliAdvice(operation.message()))));
            }
            return table.toString().stripTrailing();
        }
    }

    @Command(
            name = "follow",
            description = {
                "Reports an operation's progress until it ends. Exits with 1 if it has failed or was cancelled.",
                "With --json: one object with " + FIELDS
            })
    static final class Follow extends GroupsSubcommand {
        @Parameters(paramLabel = "ID", description = ID_HELP)
        private long id;

        Follow(CliContext environment) {
            super(environment);
        }

        @Override
        void run(PandoClient hosts, Groups groups) {
            Operation ended = groups.follow(id);
            print(FleetJson.operation(ended), describe(ended));
            if (ended.state() != Operation.State.DONE) {
                throw new CommandException("operation " + id
                        + " did not finish, and its completed steps stay in effect. " + withCliAdvice(ended.message()));
            }
        }
    }

    @Command(
            name = "cancel",
            description = {
                "Ends an operation. Completed steps stay in effect, those in flight finish, and a drained host stays"
                        + " drained. A deletion cannot be cancelled.",
                "With --json: one object with id and cancelled (false if the operation had already ended)."
            })
    static final class Cancel extends GroupsSubcommand {
        @Parameters(paramLabel = "ID", description = ID_HELP)
        private long id;

        Cancel(CliContext environment) {
            super(environment);
        }

        @Override
        void run(PandoClient hosts, Groups groups) {
            boolean wasRunning = groups.cancel(id);
            String outcome = wasRunning ? " is cancelled; its completed steps stay in effect" : " had already ended";
            print(Json.object().put("id", id).put("cancelled", wasRunning), "operation " + id + outcome);
        }
    }
}

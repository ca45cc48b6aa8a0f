package dev.pando.cli.service;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.pando.QuotaExceededException;
import dev.pando.RaftException;
import dev.pando.cli.output.Json;
import dev.pando.cli.output.TextTable;
import dev.pando.cli.support.CliContext;
import dev.pando.cli.support.CommandException;
import dev.pando.cli.support.ExitCode;
import dev.pando.cli.support.TerminalText;
import dev.pando.internal.Failures;
import dev.pando.service.tools.BuiltIn;
import dev.pando.service.tools.ExactJson;
import dev.pando.service.tools.JsonService;
import dev.pando.service.tools.Overview;
import dev.pando.service.tools.RemoteService;
import dev.pando.service.tools.Reply;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code pando call}. A member converts the JSON to the declared record, so the CLI needs none of the classes. */
@Command(
        name = "call",
        description = {
            "Runs a command or a query of a service, and prints its result as JSON. Without REQUEST, lists the"
                    + " service's commands and queries, with the calls and failures that one member has counted."
                    + " Without SERVICE, lists the services.",
            "With --json: result, or for a declared error, error, message and fields. The list has name, kind,"
                    + " example, calls, declaredErrors, rejections, failures, handlerRuns, handlerMicros and"
                    + " lastFailure for each request, or name for each service."
        })
public final class CallCommand extends ServiceCommand {
    @Parameters(index = "0", arity = "0..1", paramLabel = "SERVICE", description = "The service's name.")
    private @Nullable String serviceName;

    @Parameters(
            index = "1",
            arity = "0..1",
            paramLabel = "REQUEST",
            description = "The declared name of a command or a query.")
    private @Nullable String requestName;

    @Parameters(
            index = "2",
            arity = "0..1",
            paramLabel = "JSON",
            description = "The request's fields as a JSON object, or - for standard input. Default: {}.")
    private String body = "{}";

    @Option(
            names = "--key",
            paramLabel = "TEXT",
            description = "A command's request key. Commands with the same key take effect only once.")
    private @Nullable String key;

    private boolean isCommand;

    public CallCommand(CliContext environment) {
        super(environment);
    }

    @Override
    protected boolean isWrite() {
        return isCommand;
    }

    @Override
    protected void run() throws IOException {
        if (serviceName == null) {
            listServices();
        } else if (requestName == null) {
            listRequests(open(serviceName).describe());
        } else {
            call(open(serviceName), requestName);
        }
    }

    private void listServices() {
        List<String> names = serviceNames().orElse(List.of());
        if (names.isEmpty()) {
            hint("the member runs no service that you may see");
        }
        for (String name : names) {
            if (json) {
                print(Json.object().put("name", name));
            } else {
                environment.out().println(TerminalText.escape(name));
            }
        }
    }

    private void listRequests(Overview service) {
        if (json) {
            service.requests().forEach(request -> print(ExactJson.treeOf(request)));
            return;
        }
        TextTable table = new TextTable(List.of("REQUEST", "KIND", "CALLS", "ERRORS", "FAILURES", "JSON"));
        for (Overview.Request request : service.requests()) {
            table.row(List.of(
                    TerminalText.escape(request.name()),
                    request.kind(),
                    TextTable.number(request.calls()),
                    TextTable.number(request.declaredErrors() + request.rejections()),
                    TextTable.number(request.failures()),
                    TerminalText.escape(request.example())));
        }
        environment.out().print(table);
        for (Overview.Request request : service.requests()) {
            if (!request.lastFailure().isEmpty()) {
                environment.out().println("last failure: " + TerminalText.escape(request.lastFailure()));
            }
        }
    }

    private void call(RemoteService service, String name) throws IOException {
        BuiltIn.Unprepared typed = new BuiltIn.Unprepared(name, textOf(body), key);
        BuiltIn.Prepared request;
        try {
            request = service.prepare(typed);
        } catch (IllegalArgumentException rejection) {
            Reply first = service.firstReply(typed, rejection);
            isCommand = true;
            printReply(first, !first.value().isNull());
            return;
        }
        isCommand = request.kind() == JsonService.Kind.COMMAND;
        printReply(send(service, name, request), request.hasResult());
    }

    private void printReply(Reply reply, boolean hasResult) {
        if (reply.error() != null) {
            throw declaredError(reply.error(), reply);
        }
        if (json) {
            print(Json.object().set("result", hasResult ? reply.value() : null));
        } else if (hasResult) {
            print(reply.value());
        }
    }

    private Reply send(RemoteService service, String name, BuiltIn.Prepared request) {
        try {
            return service.call(name, request, consistency);
        } catch (QuotaExceededException e) { // `pando quota` does not apply to a service
            throw new CommandException(ExitCode.QUOTA_EXCEEDED, Failures.messageOf(e), e);
        } catch (RaftException e) {
            throw e;
        } catch (RuntimeException e) { // a query fails with its handler's exception
            throw new CommandException(ExitCode.FAILED, TerminalText.escape("The query failed. Cause: " + e), e);
        }
    }

    private CommandException declaredError(String error, Reply reply) {
        if (json) {
            ObjectNode line = Json.object().put("error", error).put("message", reply.message());
            print(line.set("fields", reply.value()));
        }
        String message = reply.message().isEmpty() ? error : error + ": " + reply.message();
        String fields = reply.value().isEmpty() ? "" : " " + Json.line(reply.value());
        return new CommandException(ExitCode.DECLARED_ERROR, TerminalText.escapeControls(message + fields));
    }
}

package dev.pando.cli.remote;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pando.cli.output.Json;
import dev.pando.cli.support.CliContext;
import picocli.CommandLine.Option;

/** A remote command that prints its result as text, or as one JSON object. */
abstract class ReportingCommand extends RemoteCommand {
    @Option(names = "--json", description = "Print one JSON object.")
    boolean json;

    ReportingCommand(CliContext environment) {
        super(environment);
    }

    final void report(JsonNode object, String text) {
        environment.println(json ? Json.line(object) : text);
    }
}

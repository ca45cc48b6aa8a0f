package dev.pando.cli.service;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pando.cli.output.Json;
import dev.pando.cli.support.CliContext;
import dev.pando.cli.support.CommandException;
import dev.pando.cli.support.ExitCode;
import dev.pando.cli.support.TerminalText;
import dev.pando.service.agenda.AgendaListing;
import dev.pando.service.tools.AgendaRequests;
import dev.pando.service.tools.BuiltIn;
import dev.pando.service.tools.RemoteService;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code pando agenda}: manages a service's <i>agenda</i>, its scheduled commands and undelivered messages. */
@Command(
        name = "agenda",
        description = {
            "Lists, retries or drops the scheduled commands and the undelivered messages of a transactional service."
                    + " Needs the role admin on the service.",
            "list prints one line for each: its key, its command or outbox, its time or its id and failures, and its content."
                    + " retry ends the back-off of all that have failed, and interrupts a delivery that has run for over 30 s. drop"
                    + " discards those with the given keys, or all of one --command or --outbox.",
            "With --json: list prints key, name and content, with time for a command, or id and failures for a message."
                    + " retry prints retried, and drop prints dropped, which is a count."
        })
public final class AgendaCommand extends ServiceCommand {
    /** Keeps the replicated changes of one drop request small, even if the keys are long. */
    private static final int KEYS_PER_DROP = 100;

    @Parameters(index = "0", paramLabel = "SERVICE", description = "The service's name.")
    private String serviceName = "";

    @Parameters(index = "1", arity = "0..1", paramLabel = "ACTION", description = "list, retry or drop. Default: list.")
    private String action = "list";

    @Parameters(index = "2..*", paramLabel = "KEY", description = "For drop: a key, as list prints it.")
    private List<String> keys = new ArrayList<>();

    @Option(names = "--command", paramLabel = "NAME", description = "For list and drop: this command's scheduled runs.")
    private @Nullable String command;

    @Option(names = "--outbox", paramLabel = "NAME", description = "For list and drop: this outbox's messages.")
    private @Nullable String outbox;

    public AgendaCommand(CliContext environment) {
        super(environment);
    }

    @Override
    protected boolean isWrite() {
        return action.equals("drop");
    }

    @Override
    protected void run() {
        switch (action) {
            case "list" -> list();
            case "retry" -> retry();
            case "drop" -> drop();
            default -> throw usageError("the action must be list, retry or drop");
        }
    }

    private RemoteService openAgenda() {
        RemoteService service = open(serviceName);
        JsonNode _ = service.run(AgendaRequests.list("", 1), consistency); // fails if the service has no agenda
        return service;
    }

    private void list() {
        if (!keys.isEmpty()) {
            throw usageError("list takes no key; use --command or --outbox");
        }
        forEachItem(open(serviceName), this::printItem);
    }

    private void printItem(JsonNode item) {
        if (json) {
            print(item);
            return;
        }
        String state = item.has("time")
                ? item.path("time").asText()
                : item.path("id").asText() + "  " + item.path("failures").asInt() + " failures";
        String line = String.join(
                "  ", item.path("key").asText(), item.path("name").asText(), state, Json.line(item.path("content")));
        environment.out().println(TerminalText.escapeControls(line));
    }

    private void forEachItem(RemoteService service, Consumer<JsonNode> use) {
        String after = "";
        do {
            JsonNode page = service.run(AgendaRequests.list(after, AgendaRequests.MAX_LIMIT), consistency);
            for (JsonNode item : page.path("items")) {
                if (isChosen(item)) {
                    use.accept(item);
                }
            }
            after = page.hasNonNull("next") ? page.path("next").asText() : "";
        } while (!after.isEmpty());
    }

    private boolean hasFilter() {
        return command != null || outbox != null;
    }

    private boolean isChosen(JsonNode item) {
        String wanted = item.has("time") ? command : outbox;
        return !hasFilter() || item.path("name").asText().equals(wanted);
    }

    private void retry() {
        if (!keys.isEmpty() || hasFilter()) {
            throw usageError(
                    "retry applies to all failed work of the service, so it takes no key, --command or --outbox");
        }
        boolean isRetried = openAgenda().submit(AgendaRequests.retry()) > 0;
        if (json) {
            print(Json.object().put("retried", isRetried));
        } else {
            environment.println("the leader now retries all failed work");
        }
    }

    private void drop() {
        if (keys.isEmpty() != hasFilter()) {
            throw usageError("drop needs either keys, or --command or --outbox");
        }
        BuiltIn _ = AgendaRequests.drop(keys, null); // rejects a mistyped key before anything is dropped
        RemoteService service = openAgenda();
        List<String> chosen = new ArrayList<>(keys);
        if (hasFilter()) {
            forEachItem(service, item -> chosen.add(item.path("key").asText()));
        }
        // Dropping an outbox's first message lets the later ones be delivered, so those are dropped first.
        chosen.sort(Comparator.comparingLong(AgendaCommand::messageNumberOf).reversed());
        int dropped = 0;
        for (int from = 0; from < chosen.size(); from += KEYS_PER_DROP) {
            List<String> part = chosen.subList(from, Math.min(from + KEYS_PER_DROP, chosen.size()));
            dropped += service.submit(AgendaRequests.drop(part, command));
        }
        if (json) {
            print(Json.object().put("dropped", dropped));
        } else {
            environment.println("dropped " + dropped);
        }
        if (dropped < keys.size()) {
            throw new CommandException(
                    ExitCode.FAILED, (keys.size() - dropped) + " of the keys are not in the agenda, or no longer");
        }
    }

    private static long messageNumberOf(String key) {
        return AgendaListing.parse(key) instanceof AgendaListing.Key.OfMessage message ? message.number() : 0;
    }
}

package dev.pando.compatibility.programs;

import dev.pando.CommandRejectedException;
import dev.pando.compatibility.programs.SampleService.Dump;
import dev.pando.compatibility.programs.TicketService.Due;
import dev.pando.compatibility.programs.TicketService.Fail;
import dev.pando.compatibility.programs.TicketService.Failure;
import dev.pando.compatibility.programs.TicketService.Inspect;
import dev.pando.compatibility.programs.TicketService.Issue;
import dev.pando.compatibility.programs.TicketService.Revoke;
import dev.pando.compatibility.programs.TicketService.Schedule;
import dev.pando.service.Command;
import dev.pando.service.Service;
import dev.pando.service.ServiceClient;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Calls the {@link TicketService}s through a member or a client, in numbered rounds. Every command has a request key,
 * so a repeated round must have the same outcomes, and change nothing.
 */
final class TicketCaller {
    private final Function<Service, ServiceClient> clients;

    TicketCaller(Function<Service, ServiceClient> clients) {
        this.clients = clients;
    }

    /** Runs one of a check's requests: {@code submit ROUND}, {@code dump} or {@code await-migration VERSION}. */
    List<String> respond(String request) {
        String[] words = request.split(" ", -1);
        return switch (words[0]) {
            case "submit" -> submit(Integer.parseInt(words[1]));
            case "dump" -> dump();
            case "await-migration" -> {
                awaitMigration(Integer.parseInt(words[1]));
                yield List.of();
            }
            default -> throw new IllegalArgumentException("Unknown request: " + request);
        };
    }

    /** Returns a line for each outcome, as {@link TicketOutcomes} reads them. Fails if one is of the wrong kind. */
    List<String> submit(int round) {
        List<String> outcomes = new ArrayList<>();
        for (Service service : TicketService.ALL) {
            Round calls = new Round(service, round);
            outcomes.addAll(calls.succeed());
            outcomes.add(calls.decline());
            calls.expectRejections();
        }
        return outcomes;
    }

    /** Waits until no deadline is overdue, which needs a new leader after a round. Returns the sorted state. */
    List<String> dump() {
        List<String> lines = new ArrayList<>();
        for (Service service : TicketService.ALL) {
            List<String> state =
                    await(service, "the deadlines", all -> all.stream().noneMatch(TicketService::isOverdue));
            state.forEach(line -> lines.add(service.name() + " " + line));
        }
        return lines.stream().sorted().toList();
    }

    void awaitMigration(int version) {
        String schema = TicketDatabase.schemaAfter(version);
        await(
                TicketService.IN_SQLITE,
                "migration " + version,
                all -> all.stream().anyMatch(line -> line.startsWith(schema)));
    }

    private List<String> await(Service service, String what, Predicate<List<String>> condition) {
        return clients.apply(service)
                .await(new Dump(), condition, StoredData.TIMEOUT)
                .orElseThrow(() -> new IllegalStateException(
                        "Waited " + StoredData.TIMEOUT.toSeconds() + " s for " + what + " of " + service.name() + "."));
    }

    /** The calls of one round to one service. */
    private final class Round {
        private final Service service;
        private final int round;

        Round(Service service, int round) {
            this.service = service;
            this.round = round;
        }

        /** The first ticket fills more than a segment, so that a snapshot lets a member compact its log. */
        List<String> succeed() {
            String expiring = "expiring-" + round;
            List<String> results = List.of(
                    submit("large", new Issue("large-" + round, "x".repeat(StoredData.SEGMENT_BYTES))),
                    submit("overwrite", new Issue("latest", "round " + round)),
                    submit("issue", new Issue("spare-" + round, "")),
                    submit("revoke", new Revoke("spare-" + (round - 1))),
                    submit("inspect", new Inspect()),
                    submit("now", new Schedule(expiring, Due.NOW)),
                    submit("later", new Schedule("inherited-" + round, Due.UNDER_NEXT_LEADER)),
                    submit("never", new Schedule("distant-" + round, Due.NEVER)));
            String pending = TicketService.pendingPrefix(expiring);
            await(
                    service,
                    "the deadlines " + expiring,
                    all -> all.stream().noneMatch(line -> line.startsWith(pending)));
            return results.stream()
                    .map(line -> TicketOutcomes.RETURNED + service.name() + " " + line)
                    .toList();
        }

        String decline() {
            try {
                String result = submit("decline", new Fail(Failure.DECLARED_ERROR));
                throw new IllegalStateException(service.name() + " returned " + result + " for a declared error.");
            } catch (SampleService.Declined e) {
                return "declined " + service.name() + " with " + e.items;
            }
        }

        /** The first two commands share a key, because each must leave it unused. */
        void expectRejections() {
            expectRejection("unused", new Fail(Failure.REJECTION), Failure.REJECTION.name());
            expectRejection("unused", new Fail(Failure.HANDLER_BUG), Failure.HANDLER_BUG.name());
            expectRejection("issue", new Issue("undone", ""), "already used for a different command");
        }

        private void expectRejection(String key, Command<String> command, String text) {
            try {
                String result = submit(key, command);
                throw new IllegalStateException(service.name() + " returned " + result + " for " + command + ".");
            } catch (CommandRejectedException e) {
                if (!String.valueOf(e.getMessage()).contains(text)) {
                    throw new IllegalStateException(service.name() + " rejected " + command + " without " + text, e);
                }
            }
        }

        private String submit(String key, Command<String> command) {
            return clients.apply(service).withKey(key + "-" + round).submit(command, StoredData.TIMEOUT);
        }
    }
}

package dev.pando.compatibility.upgrade;

import dev.pando.compatibility.harness.Child;
import dev.pando.compatibility.harness.Http;
import dev.pando.compatibility.harness.Json;
import dev.pando.compatibility.programs.TicketOutcomes;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpResponse;
import java.util.ArrayList;
import java.util.List;

/** Calls the transactional services of a cluster through all its members and clients, and records the outcomes. */
final class TicketWorkload {
    private static final List<String> SERVICES = List.of("heap", "rocksdb", "sqlite");

    private final ServiceMembers members;
    private final List<Caller> clients;

    /** The original outcomes of each <i>round</i>, a numbered series of commands that {@code TicketCaller} submits. */
    private final List<List<String>> rounds = new ArrayList<>();

    /** How many rounds were repeated after a change of the leader. */
    private int repeatedRounds;

    private record ClientProcess(Child process) implements Caller {}

    TicketWorkload(ServiceMembers members, List<Child> clients) {
        this.members = members;
        this.clients = clients.stream().<Caller>map(ClientProcess::new).toList();
    }

    /** Has each client and each member submit a new round, and checks each member's errors over HTTP. */
    void write() throws IOException, InterruptedException {
        for (Caller caller : callers()) {
            writeThrough(caller);
        }
        for (MemberProcess member : members.all()) {
            expectHttpErrors(member);
        }
    }

    /** Submits one new round. */
    void writeThrough(Caller caller) throws IOException, InterruptedException {
        rounds.add(caller.request("submit " + rounds.size()));
    }

    /**
     * Has each client retry the rounds of the previous leader, and compares every caller's view of the state with the
     * outcomes. The process that led during the last round must not lead now: it would leave deadlines overdue.
     */
    void verify() throws IOException, InterruptedException {
        repeatFrom(repeatedRounds);
        repeatedRounds = rounds.size();
        List<String> state = TicketOutcomes.stateAfter(outcomes());
        for (Caller caller : callers()) {
            caller.expect("dump", state);
        }
    }

    /** Like {@link #verify}, but retries all rounds. */
    void verifyFromTheStart() throws IOException, InterruptedException {
        repeatedRounds = 0;
        verify();
    }

    List<String> outcomes() {
        return rounds.stream().flatMap(List::stream).toList();
    }

    private void repeatFrom(int firstRound) throws IOException, InterruptedException {
        for (int round = firstRound; round < rounds.size(); round++) {
            for (Caller client : clients) {
                client.expect("submit " + round, rounds.get(round));
            }
        }
    }

    private List<Caller> callers() {
        List<Caller> callers = new ArrayList<>(clients);
        callers.addAll(members.all());
        return callers;
    }

    /** A member must tell the kinds of failure apart, whichever build has run the handler. */
    private static void expectHttpErrors(MemberProcess member) throws IOException, InterruptedException {
        Http http = new Http(URI.create(member.request("http").get(0)));
        for (String service : SERVICES) {
            List<String> problems = List.of(
                    fail(http, service, "DECLARED_ERROR", "used"),
                    fail(http, service, "REJECTION", "unused"),
                    fail(http, service, "HANDLER_BUG", "unused"),
                    fail(http, service, "REJECTION", "used"));
            List<String> expected = List.of(
                    "409 /problems/declared-error",
                    "409 /problems/rejected",
                    "500 /problems/handler-failed",
                    "422 /problems/key-reused");
            if (!problems.equals(expected)) {
                throw new IOException(
                        member.process().describe("returned " + problems + " for " + service + ", not " + expected));
            }
        }
    }

    /** Submits a command that fails in the given way. Returns the response's status and its problem's type. */
    private static String fail(Http http, String service, String failure, String key)
            throws IOException, InterruptedException {
        HttpResponse<String> response = http.send(
                "POST",
                "/services/" + service + "/commands/fail",
                "{\"failure\": \"" + failure + "\"}",
                "Content-Type",
                "application/json",
                "Idempotency-Key",
                key);
        return response.statusCode() + " "
                + Json.parse(response.body()).path("type").asText();
    }
}

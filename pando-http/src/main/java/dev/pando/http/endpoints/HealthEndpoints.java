package dev.pando.http.endpoints;

import dev.pando.Member;
import dev.pando.Readiness;
import dev.pando.http.json.Json;
import dev.pando.http.problem.Problem;
import dev.pando.http.problem.ProblemException;
import dev.pando.http.request.Exchange;
import dev.pando.http.request.Route;
import java.util.List;

/** The health probes of a member. */
record HealthEndpoints(Member member) {

    List<Route> routes() {
        return List.of(Route.open("GET", "/health/live", this::live), Route.open("GET", "/health/ready", this::ready));
    }

    private void live(Exchange exchange) {
        if (member.closed().isDone()) {
            throw new ProblemException(Problem.CLOSED, "The member has stopped.");
        }
        exchange.respond(Json.object().put("status", "live"));
    }

    /** The endpoint needs no credential, so it withholds the reason, which can quote a command or a row. */
    private void ready(Exchange exchange) {
        Readiness readiness = member.readiness();
        String detail = readiness.summary() + " See /status.";
        switch (readiness.state()) {
            case READY -> exchange.respond(Json.object().put("status", "ready"));
            case STOPPED -> throw new ProblemException(Problem.CLOSED, readiness.summary());
            case HALTED -> throw new ProblemException(Problem.HALTED, detail);
            case NO_QUORUM -> throw new ProblemException(Problem.NO_LEADER, detail);
            case DISK_UNWRITABLE, RESTORING, CATCHING_UP, STUCK, INCOMPATIBLE ->
                throw new ProblemException(Problem.NOT_READY, detail);
        }
    }
}

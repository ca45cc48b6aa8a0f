package dev.pando.http.endpoints;

import dev.pando.AccessStatus;
import dev.pando.Member;
import dev.pando.Readiness;
import dev.pando.http.json.Json;
import dev.pando.http.problem.Problem;
import dev.pando.http.problem.ProblemException;
import dev.pando.http.request.Exchange;
import dev.pando.http.request.Route;
import java.util.List;

/** The health probes of a member. */
final class HealthEndpoints {
    private final Member member;

    HealthEndpoints(Member member) {
        this.member = member;
    }

    List<Route> routes() {
        return List.of(Route.open("GET", "/health/live", this::live), Route.open("GET", "/health/ready", this::ready));
    }

    private void live(Exchange exchange) {
        if (member.closed().isDone()) {
            throw new ProblemException(Problem.CLOSED, "The member has stopped.");
        }
        exchange.respond(Json.object().put("status", "live"));
    }

    /** The endpoint needs no authentication, so it withholds the reasons that can name addresses or files. */
    private void ready(Exchange exchange) {
        Readiness readiness = member.readiness();
        switch (readiness.state()) {
            case READY -> exchange.respond(Json.object().put("status", "ready"));
            case STOPPED -> throw new ProblemException(Problem.CLOSED, "The member is stopping or has stopped.");
            case HALTED -> throw new ProblemException(Problem.HALTED, detail(readiness, "A state machine has halted."));
            case INCOMPATIBLE ->
                throw new ProblemException(
                        Problem.NOT_READY, detail(readiness, "This release cannot use the stored rows."));
            case NO_QUORUM ->
                throw new ProblemException(
                        Problem.NO_LEADER, "This member cannot reach a leader that has a quorum. See /status.");
            case DISK_UNWRITABLE, RESTORING, CATCHING_UP, STUCK ->
                throw new ProblemException(Problem.NOT_READY, readiness.reason());
        }
    }

    /** The cause can quote a command or a row, which an access policy protects. */
    private String detail(Readiness readiness, String summary) {
        boolean hasPolicy = member.status().access().mode() != AccessStatus.Mode.OFF;
        return hasPolicy ? summary + " See /status." : readiness.reason();
    }
}

package dev.pando.http.endpoints;

import dev.pando.Member;
import dev.pando.Peer;
import dev.pando.http.problem.Problem;
import dev.pando.http.problem.ProblemException;
import dev.pando.http.request.Exchange;
import dev.pando.http.request.Route;
import java.util.stream.Collectors;

/**
 * A witness is a member that votes, but runs no state machines and serves no data. On a witness, this endpoint replaces
 * those that need a full member. It rejects each request, and names the full members. Thread-safe.
 */
record WitnessEndpoint(Member witness) implements Route.Endpoint {
    @Override
    public void handle(Exchange exchange) {
        String fullMembers = witness.roster().voters().stream()
                .filter(voter -> !voter.isWitness())
                .map(Peer::address)
                .sorted()
                .collect(Collectors.joining(", "));
        throw new ProblemException(
                Problem.WITNESS,
                "This member is a witness, which serves no data. Use the HTTP server of a full member. Their Raft"
                        + " addresses are: " + fullMembers + ".");
    }
}

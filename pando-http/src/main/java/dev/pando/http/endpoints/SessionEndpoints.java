package dev.pando.http.endpoints;

import dev.pando.ClientSession;
import dev.pando.Member;
import dev.pando.http.context.ServerContext;
import dev.pando.http.json.Json;
import dev.pando.http.problem.ClientText;
import dev.pando.http.problem.Problem;
import dev.pando.http.problem.ProblemException;
import dev.pando.http.request.Exchange;
import dev.pando.http.request.Route;
import dev.pando.internal.Failures;
import dev.pando.recipes.NumberedRequest;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The {@code /sessions} endpoints. A client opens a session and sends its id and a sequence number with each write, in
 * the {@code Idempotency-Key} header, so that retries are deduplicated.
 *
 * <p>Free-form keys would have to be kept for a guessed time, whereas sequence numbers show what a member can forget.
 */
public final class SessionEndpoints {
    private static final Duration TIME_TO_LIVE = Duration.ofMinutes(15);
    public static final String HEADER = "Idempotency-Key";
    private static final String HOW_TO_OPEN = "Open a session with POST /sessions, and number its writes from 1.";
    private static final Pattern KEY = Pattern.compile("\"?([^/\"]{1,50})/([0-9]{1,18})\"?");

    private final Member member;

    /** A session and a sequence number within it. */
    record Numbered(ClientSession session, long number) {
        NumberedRequest request() {
            return new NumberedRequest(session, number, this::reused);
        }

        /** Returns the advice for a failure that is recorded under this number. */
        String usedUpAdvice() {
            return "Number " + number + " is used up, so a retry with this " + HEADER + " gets the same response."
                    + " To try again, use the session's next unused number.";
        }

        ProblemException reused() {
            return new ProblemException(
                    Problem.KEY_REUSED,
                    "The " + HEADER + " " + session.id() + "/" + number + " was used for a different request."
                            + " A request with several payloads uses one number for each.");
        }
    }

    SessionEndpoints(ServerContext service) {
        this.member = service.member();
    }

    List<Route> routes() {
        return List.of(
                Route.guarded("POST", "/sessions", this::open),
                Route.guarded("PUT", "/sessions/{session}", this::renew));
    }

    private void open(Exchange exchange) {
        exchange.thenRespond(member.openClientSession(TIME_TO_LIVE), session -> answer(exchange, session));
    }

    private void renew(Exchange exchange) {
        ClientSession session = member.clientSession(exchange.parameter());
        exchange.thenRespond(session.renew(), done -> answer(exchange, session));
    }

    private static void answer(Exchange exchange, ClientSession session) {
        exchange.respond(Json.object().put("session", session.id()).put("expiresAfterMs", TIME_TO_LIVE.toMillis()));
    }

    /** Parses the request's {@code Idempotency-Key}. Returns empty if it has none. */
    static Optional<Numbered> numbered(Exchange exchange, Member member) {
        if (exchange.request().getHeaders().getValuesList(HEADER).size() > 1) {
            throw ProblemException.invalid("The request has several " + HEADER + " headers. Send only one.");
        }
        return exchange.header(HEADER).map(key -> {
            Matcher matcher = KEY.matcher(key.strip());
            if (!matcher.matches()) {
                throw ProblemException.invalid(
                        HEADER + " must have the form SESSION/NUMBER, such as 5c1f0a9be3d27c46-9/1, not '"
                                + ClientText.brief(key) + "'. " + HOW_TO_OPEN);
            }
            return new Numbered(session(member, matcher.group(1)), Long.parseLong(matcher.group(2)));
        });
    }

    private static ClientSession session(Member member, String id) {
        try {
            return member.clientSession(id);
        } catch (IllegalArgumentException e) {
            throw ProblemException.invalid(Failures.messageOf(e) + " " + HOW_TO_OPEN);
        }
    }
}

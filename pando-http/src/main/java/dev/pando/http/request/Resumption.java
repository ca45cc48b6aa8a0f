package dev.pando.http.request;

import dev.pando.http.problem.ClientText;
import dev.pando.http.problem.Problem;
import dev.pando.http.problem.ProblemException;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/**
 * Reads {@code Last-Event-ID}, and reports that a stream cannot resume from it.
 *
 * <p>A browser's {@code EventSource} cannot read the body of an error response, and reconnects forever after a 200. So
 * the report is a {@code problem} event whose id is {@link #LOST}, and a request with that id gets status 410, which
 * closes the {@code EventSource}.
 */
public final class Resumption {
    private static final String LOST = "lost";

    private Resumption() {}

    /** Returns the id after which the client wants to resume, if any. */
    public static Optional<String> lastEventId(Exchange exchange) {
        return exchange.header("Last-Event-ID").filter(id -> !id.isEmpty());
    }

    /** Parses an id that is a number. Returns -1 for any other id. */
    public static long number(String id) {
        return id.matches("[0-9]{1,18}") ? Long.parseLong(id) : -1;
    }

    public static ProblemException impossible(String id, String reason) {
        return new ProblemException(
                Problem.CANNOT_RESUME,
                "Cannot resume after the event id '" + ClientText.brief(id) + "': "
                        + (id.equals(LOST) ? "an earlier response reported missed events" : reason) + ".");
    }

    /** Returns whether a problem means that a reconnecting {@code EventSource} has missed events and is yet to know. */
    static boolean needsEvent(Exchange exchange, ProblemException why) {
        return (why.problem() == Problem.CANNOT_RESUME || why.problem() == Problem.COMPACTED)
                && exchange.wantsEvents()
                && lastEventId(exchange).filter(id -> !id.equals(LOST)).isPresent();
    }

    /** Encodes the event that reports missed events. */
    static byte[] event(ProblemException why) {
        ByteArrayOutputStream event = new ByteArrayOutputStream();
        event.writeBytes(("id: " + LOST + "\n").getBytes(StandardCharsets.US_ASCII));
        event.writeBytes(Format.problemEvent(why));
        return event.toByteArray();
    }
}

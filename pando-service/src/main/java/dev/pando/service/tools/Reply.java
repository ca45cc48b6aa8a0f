package dev.pando.service.tools;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pando.OutcomeUnknownException;
import dev.pando.service.values.Fingerprint;
import org.jspecify.annotations.Nullable;

/**
 * The outcome of a command or a query, read without the service's classes.
 *
 * @param error the name of the declared error that the handler has thrown; null if it has returned
 * @param value the result, or the error's fields
 * @param message the error's message; empty if there is none
 * @param checksum changes whenever the outcome does
 */
public record Reply(@Nullable String error, JsonNode value, String message, long checksum) {
    // The parts of an encoded outcome.
    public static final String TYPE = "type";
    public static final String VALUE = "value";
    public static final String UNCOMPARED = "@uncompared";
    public static final String DUPLICATE = "@duplicate";

    /**
     * @param request the declared name of the command or query
     * @throws OutcomeUnknownException if the outcome is that of a duplicate whose first result was not kept
     */
    public static Reply of(String request, byte[] outcome) {
        JsonNode tree = ExactJson.parse(outcome);
        String type = tree.path(TYPE).asText();
        JsonNode uncompared = tree.path(UNCOMPARED);
        if (!type.equals(DUPLICATE)) {
            String error = type.equals(request) ? null : type;
            return new Reply(error, tree.path(VALUE), uncompared.asText(), Fingerprint.ofBytes(outcome));
        }
        if (uncompared.isMissingNode()) {
            throw resultNotKept();
        }
        return of(request, uncompared.asText().getBytes(UTF_8));
    }

    public static OutcomeUnknownException resultNotKept() {
        return new OutcomeUnknownException("The command with this request key was already applied, but the member"
                + " lacked the memory to keep its result. Do not retry it; query the state instead. To keep all"
                + " results, give the members more heap, or lower the limits of Service.keepKeys().");
    }
}

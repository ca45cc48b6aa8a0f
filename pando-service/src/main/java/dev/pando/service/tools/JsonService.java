package dev.pando.service.tools;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.pando.AccessRole;
import dev.pando.Codec;
import dev.pando.Member;
import dev.pando.service.values.DateTimeSeconds;
import dev.pando.service.values.DecodedSize;
import dev.pando.service.values.JsonSchemas;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/** A declared service, as a tool in the application's process sees it. Thread-safe. */
public interface JsonService {
    /** Implemented by the codecs of a service, which are all that a registered state machine shows of it. */
    interface Source {
        JsonService asJson();
    }

    enum Kind {
        COMMAND,
        QUERY;

        public String label() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /**
     * A declared command or query.
     *
     * @param role what a remote caller needs on the service
     * @param hasResult false if the result's type is {@code Void}
     */
    record Request(String name, Kind kind, AccessRole role, boolean hasResult) {}

    /** The JSON schemas of a request's body and of its result. */
    record RequestSchemas(ObjectNode body, ObjectNode result) {}

    /** Returns the service whose commands or queries a codec encodes; empty for any other codec. */
    static Optional<JsonService> of(Codec<?> codec) {
        return codec instanceof Source source ? Optional.of(source.asJson()) : Optional.empty();
    }

    String name();

    /** Returns the commands and queries in the order of their declaration. */
    List<Request> requests();

    /** Returns whether the {@link Overview} has a write lock. */
    boolean hasWriteLock();

    /** Returns how much heap the JSON of a command or query takes once it is decoded. The name may be unknown. */
    DecodedSize decodedSizeOf(String request);

    RequestSchemas schemasOf(Request request, JsonSchemas schemas);

    /** Returns the schema of each declared error's fields, by the error's name. */
    Map<String, ObjectNode> errorSchemas(JsonSchemas schemas);

    /** Returns what completes the times in each request's result and in each error's fields. */
    Map<String, DateTimeSeconds> timesByName();

    /** @throws IllegalArgumentException if the member has not registered this service */
    JsonCalls on(Member member);
}

package dev.pando.service.tools;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pando.Consistency;
import dev.pando.service.values.InvalidJsonException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Calls a service through a member of this process, with JSON as a person has typed it. A call fails with
 * {@link InvalidJsonException} if the JSON is not a request of the named type. Thread-safe.
 */
public interface JsonCalls {
    /**
     * @param key the request key; null for none
     * @param principal the only caller that may get this command's result with that key; null if any caller may
     */
    CompletableFuture<Reply> submit(String command, byte[] json, @Nullable String key, @Nullable String principal);

    CompletableFuture<Reply> read(String query, byte[] json, Consistency consistency);

    /** Waits until a query's reply has another {@link Reply#checksum}. The result is empty after the timeout. */
    CompletableFuture<Optional<Reply>> awaitChange(String query, byte[] json, long checksum, Duration timeout);

    /** Submits one of the commands of {@link AgendaRequests}, and returns its result. */
    CompletableFuture<Integer> submit(BuiltIn command);

    CompletableFuture<JsonNode> run(BuiltIn query, Consistency consistency);
}

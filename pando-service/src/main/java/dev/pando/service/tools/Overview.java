package dev.pando.service.tools;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import dev.pando.service.store.SharedStore;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What one member knows of a service: its declarations, and how they were used since the member loaded its state.
 *
 * @param data what an administrator can look at: {@code tables}, {@code sql} or {@code none}
 * @param writeLock null except for the service of the JDBC driver
 * @param outboxBacklog the undelivered messages; null unless the service is transactional
 */
@JsonIgnoreProperties(ignoreUnknown = true)
public record Overview(
        String name,
        String data,
        List<Request> requests,
        @JsonInclude(JsonInclude.Include.NON_NULL) SharedStore.@Nullable LockStatus writeLock,
        @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable Long outboxBacklog) {
    /**
     * A command or a query. A member counts all commands that it applies, but only the queries that it has served.
     *
     * @param kind {@code command} or {@code query}
     * @param example JSON with a placeholder for each of the request's fields
     * @param declaredErrors the calls that have ended with a declared error
     * @param rejections the calls that were rejected, by their handler, the store or their request key
     * @param failures the calls whose handler has thrown an undeclared exception, or has exceeded a limit
     * @param handlerRuns how often this member has run the handler
     * @param lastFailure the message of the latest of the failures; empty if there was none
     */
    @JsonIgnoreProperties(ignoreUnknown = true)
    public record Request(
            String name,
            String kind,
            String example,
            long calls,
            long declaredErrors,
            long rejections,
            long failures,
            long handlerRuns,
            long handlerMicros,
            String lastFailure) {}
}

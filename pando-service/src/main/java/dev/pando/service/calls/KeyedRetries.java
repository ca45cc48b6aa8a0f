package dev.pando.service.calls;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.pando.Consistency;
import dev.pando.Queries;
import dev.pando.service.Command;
import dev.pando.service.Query;
import dev.pando.service.calls.CommandCodec.Keyed;
import dev.pando.service.declarations.EncodedOutcome;
import dev.pando.service.declarations.RequestType;
import dev.pando.service.declarations.ServiceOutcome;
import dev.pando.service.support.Futures;
import dev.pando.service.tools.KeyLookup;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Handles a rejected retry of a keyed command: a {@link KeyLookup} finds any earlier outcome. Immutable. */
record KeyedRetries(ServiceDefinition service, Queries<Query<?>, EncodedOutcome> queries) {
    /**
     * Returns the first outcome of a command whose blocking call has failed, or throws.
     *
     * @param timeout null for the default
     */
    ServiceOutcome recover(Command<?> command, RuntimeException failure, @Nullable Duration timeout) {
        if (!(command instanceof Keyed keyed) || !KeyLookup.isNeededAfter(failure)) {
            throw failure;
        }
        KeyLookup lookup = lookupOf(keyed);
        Query<?> query = new QueryCodec.OfTool(lookup.toQuery());
        return firstOutcome(
                lookup, failure, () -> timeout == null ? queries.read(query) : queries.read(query, timeout));
    }

    /** Returns a future that ends as a command's call does, unless the first outcome replaces its failure. */
    CompletableFuture<ServiceOutcome> recover(Command<?> command, CompletableFuture<ServiceOutcome> call) {
        if (!(command instanceof Keyed keyed)) {
            return call;
        }
        return Futures.recover(
                call,
                failure -> KeyLookup.isNeededAfter(failure)
                        ? find(lookupOf(keyed), (RuntimeException) failure)
                        : CompletableFuture.failedFuture(failure));
    }

    /** See {@link KeyLookup#firstOutcome}. */
    CompletableFuture<ServiceOutcome> find(KeyLookup lookup, RuntimeException rejection) {
        Query<?> query = new QueryCodec.OfTool(lookup.toQuery());
        CompletableFuture<Supplier<EncodedOutcome>> response = Futures.recover(
                Futures.convert(() -> queries.readAsync(query, Consistency.LINEARIZABLE), value -> () -> value),
                failure -> CompletableFuture.completedFuture(() -> {
                    throw failure instanceof RuntimeException unchecked
                            ? unchecked
                            : new IllegalStateException(failure);
                }));
        return Futures.convert(() -> response, ended -> firstOutcome(lookup, rejection, ended));
    }

    private KeyLookup lookupOf(Keyed keyed) {
        RequestType type = service.declarations().request(keyed.command().getClass());
        return KeyLookup.of(type.name(), keyed.key());
    }

    private static ServiceOutcome firstOutcome(
            KeyLookup lookup, RuntimeException rejection, Supplier<EncodedOutcome> response) {
        byte[] json = lookup.firstOutcome(rejection, () -> response.get().json());
        return new ServiceOutcome.Stored(new String(json, UTF_8));
    }
}

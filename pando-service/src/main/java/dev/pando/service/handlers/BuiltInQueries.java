package dev.pando.service.handlers;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pando.ConcurrentQueryable;
import dev.pando.OverloadedException;
import dev.pando.service.Command;
import dev.pando.service.Query;
import dev.pando.service.agenda.AgendaListing;
import dev.pando.service.agenda.StoredOutboxes;
import dev.pando.service.calls.RequestKeying;
import dev.pando.service.calls.ServiceDefinition;
import dev.pando.service.declarations.EncodedOutcome;
import dev.pando.service.declarations.RequestType;
import dev.pando.service.keys.UsedKey;
import dev.pando.service.store.Browsable;
import dev.pando.service.store.Browse;
import dev.pando.service.store.EffectStore;
import dev.pando.service.store.RowPage;
import dev.pando.service.store.SharedStore;
import dev.pando.service.tools.AgendaRequests;
import dev.pando.service.tools.BuiltIn;
import dev.pando.service.tools.ExactJson;
import dev.pando.service.tools.JsonService;
import dev.pando.service.tools.KeyLookup;
import dev.pando.service.tools.Overview;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.Semaphore;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Runs the {@link BuiltIn} queries of one instance of a service. They begin on the state machine thread. */
final class BuiltInQueries {
    /** Leaves most of a member's query threads to the application. */
    private static final int MAX_BROWSING = 2;

    private final ServiceDefinition service;
    private final Collection<RequestStats> stats;
    private final Function<UUID, @Nullable UsedKey> keys;
    private final Semaphore browsing = new Semaphore(MAX_BROWSING);

    BuiltInQueries(ServiceDefinition service, Collection<RequestStats> stats, Function<UUID, @Nullable UsedKey> keys) {
        this.keys = keys;
        this.service = service;
        this.stats = stats;
    }

    /** @param store where the service keeps its data */
    ConcurrentQueryable.Read<EncodedOutcome> begin(BuiltIn query, Object store) {
        ConcurrentQueryable.Read<JsonNode> read = beginOrReject(query, store);
        return new ConcurrentQueryable.Read<>() {
            @Override
            public EncodedOutcome run() throws Exception {
                return new EncodedOutcome(encodedResultOf(read), service.type().results());
            }

            @Override
            public void close() {
                read.close();
            }
        };
    }

    EncodedOutcome rejectWait() {
        IllegalArgumentException mistake = new IllegalArgumentException("A request for the data of " + service
                + " cannot wait, and needs a service with tables or SQLite. Otherwise, only its own queries can read"
                + " it.");
        return new EncodedOutcome(BuiltIn.encodeMistake(mistake), service.type().results());
    }

    private static byte[] encodedResultOf(ConcurrentQueryable.Read<JsonNode> read) throws Exception {
        try {
            return BuiltIn.encodeResult(Objects.requireNonNull(read.run()));
        } catch (IllegalArgumentException mistake) {
            return BuiltIn.encodeMistake(mistake);
        }
    }

    private ConcurrentQueryable.Read<JsonNode> beginOrReject(BuiltIn query, Object store) {
        return switch (query.name()) {
            case BuiltIn.DESCRIBE ->
                store instanceof EffectStore<?, ?> effects && effects.hasAgenda() && !effects.holdsReads()
                        ? beginDescribe(effects)
                        : () -> ExactJson.treeOf(describe(store, null));
            case BuiltIn.PREPARE ->
                () -> ExactJson.treeOf(prepare(ExactJson.convert(query.arguments(), BuiltIn.Unprepared.class), store));
            case BuiltIn.FIND_KEY -> beginLookup(ExactJson.convert(query.arguments(), KeyLookup.class));
            case BuiltIn.BROWSE ->
                store instanceof Browsable browsable ? beginBrowse(query, browsable) : rejection(notBrowsable());
            case AgendaRequests.LIST ->
                store instanceof EffectStore<?, ?> effects && effects.hasAgenda()
                        ? beginAgenda(query, effects)
                        : rejection("The " + service
                                + " is not transactional, so it has no scheduled commands or outboxes.");
            case BuiltIn.AWAIT_TURN -> ExactJson::object;
            default -> rejection("This member's release of Pando does not know the built-in query. Upgrade it.");
        };
    }

    /** Only the state machine thread may read the keys, so the lookup happens before the read runs. */
    private ConcurrentQueryable.Read<JsonNode> beginLookup(KeyLookup lookup) {
        UsedKey used = keys.apply(lookup.id());
        return () -> lookup.resultFor(used);
    }

    private static ConcurrentQueryable.Read<JsonNode> rejection(String message) {
        return () -> {
            throw new IllegalArgumentException(message);
        };
    }

    private String notBrowsable() {
        return "The data of " + service + " is neither in tables nor in SQLite, so only its own queries can read it.";
    }

    private <V> ConcurrentQueryable.Read<JsonNode> beginDescribe(EffectStore<?, V> store) {
        return store.beginRead(
                state -> ExactJson.treeOf(describe(store, new StoredOutboxes(store.agendaOf(state)).backlog())));
    }

    private static <V> ConcurrentQueryable.Read<JsonNode> beginAgenda(BuiltIn query, EffectStore<?, V> store) {
        return store.beginRead(state -> AgendaRequests.resultOf(query, new AgendaListing(store.agendaOf(state))));
    }

    private Overview describe(Object store, @Nullable Long outboxBacklog) {
        String data = "none";
        if (store instanceof Browsable browsable) {
            data = browsable.hasSql() ? "sql" : "tables";
        }
        List<Overview.Request> requests = stats.stream().map(RequestStats::read).toList();
        return new Overview(
                service.name(),
                data,
                requests,
                store instanceof SharedStore shared ? shared.lockStatus() : null,
                outboxBacklog);
    }

    private BuiltIn.Prepared prepare(BuiltIn.Unprepared request, Object store) {
        RequestType type = service.declarations().typedRequest(request.request());
        return new BuiltIn.Prepared(type.kind(), type.hasResult(), frameOf(type, request, store));
    }

    private byte[] frameOf(RequestType type, BuiltIn.Unprepared request, Object store) {
        byte[] json = request.json().getBytes(UTF_8);
        if (type.kind() == JsonService.Kind.QUERY) {
            Query<?> query = (Query<?>) type.decodeTyped(json, /* isRounded= */ false);
            return service.queries().queries().encode(query);
        }
        Command<?> command =
                RequestKeying.typedCommand(service, type, json, request.key(), !(store instanceof EffectStore));
        return service.type().commands().encode(command);
    }

    private ConcurrentQueryable.Read<JsonNode> beginBrowse(BuiltIn query, Browsable store) {
        ConcurrentQueryable.Read<RowPage> pinned =
                store.beginBrowse(ExactJson.convert(query.arguments(), Browse.class));
        return new ConcurrentQueryable.Read<>() {
            @Override
            public JsonNode run() throws Exception {
                boolean isAdmitted = browsing.tryAcquire();
                if (!isAdmitted) {
                    throw new OverloadedException("This member already runs " + MAX_BROWSING
                            + " requests for the data of " + service + ". Retry in a few seconds.");
                }
                try {
                    return Objects.requireNonNull(pinned.run()).json();
                } finally {
                    browsing.release();
                }
            }

            @Override
            public void close() {
                pinned.close();
            }
        };
    }
}

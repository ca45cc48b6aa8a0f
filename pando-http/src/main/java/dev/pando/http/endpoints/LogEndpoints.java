package dev.pando.http.endpoints;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.pando.Appended;
import dev.pando.Log;
import dev.pando.http.context.ServerContext;
import dev.pando.http.json.IndexRuns;
import dev.pando.http.json.Json;
import dev.pando.http.json.PayloadJson;
import dev.pando.http.problem.Problem;
import dev.pando.http.problem.ProblemException;
import dev.pando.http.request.Exchange;
import dev.pando.http.request.Format;
import dev.pando.http.request.Resumption;
import dev.pando.http.request.Route;
import dev.pando.http.streams.EntryStream;
import dev.pando.http.streams.LogEventIds;
import dev.pando.http.streams.SharedTail;
import dev.pando.http.streams.StreamingResponse;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** The {@code /log} endpoints, which append to the Raft log and read from it. */
final class LogEndpoints {
    /** Maximum size of a multi-line body that has an {@code Idempotency-Key}. */
    private static final int MAX_NUMBERED_BODY = 16 << 20;

    private final ServerContext service;
    private final Log log;
    private final LogEventIds ids;
    private final SharedTail tail;

    /** Whether the member has state machines, which is fixed when it starts. */
    private final boolean hasMachines;

    LogEndpoints(ServerContext service, LogEventIds ids) {
        this.service = service;
        this.log = service.member().log();
        this.ids = ids;
        this.tail = new SharedTail(log, service.executor(), ids);
        this.hasMachines = service.member().status().machines().isPresent();
    }

    List<Route> routes() {
        return List.of(
                Route.guarded("POST", "/log", this::append).numbered(),
                Route.guarded("GET", "/log", this::read, "from", "last", "limit", "follow"));
    }

    private void append(Exchange exchange) {
        if (!service.maps().isEmpty()) {
            throw new ProblemException(
                    Problem.NOT_SERVED,
                    "This cluster runs a replicated key-value map, so clients cannot append to the Raft log directly."
                            + " Write with PUT /map/KEY instead.");
        }
        if (hasMachines) {
            throw new ProblemException(
                    Problem.NOT_SERVED,
                    "This cluster's log belongs to its state machines, so clients cannot append to it directly. Submit"
                            + " commands through the application instead.");
        }
        Optional<SessionEndpoints.Numbered> numbered = SessionEndpoints.numbered(exchange, service.member());
        boolean isMany = exchange.contentType().equals(Exchange.LINES);
        if (numbered.isPresent()) {
            appendNumbered(exchange, numbered.get(), isMany);
        } else if (isMany) {
            LineAppends appends = new LineAppends(exchange, service, maxJsonBytes());
            exchange.then(appends.begin(), runs -> exchange.respond(runs.json()));
        } else {
            exchange.thenRespond(
                    withPayload(exchange, payload -> service.within(log.appendAsync(payload))),
                    where -> exchange.respond(json(where)));
        }
    }

    private <T> CompletableFuture<T> withPayload(Exchange exchange, Function<byte[], CompletableFuture<T>> append) {
        return exchange.contentType().equals(Exchange.JSON)
                ? exchange.withJsonBody(maxJsonBytes(), service.bodies(), body -> append.apply(PayloadJson.parse(body)))
                : exchange.withBody(log.maxEntryBytes(), service.bodies(), append);
    }

    private int maxJsonBytes() {
        return Json.maxBodyBytes(log.maxEntryBytes());
    }

    private static ObjectNode json(Appended where) {
        return Json.object().put("index", where.index()).put("term", where.term());
    }

    /**
     * Appends a request that has an {@code Idempotency-Key}. Reads the whole body first, because every retry must
     * append the same payloads. The body counts against the budget until all its appends complete.
     */
    private void appendNumbered(Exchange exchange, SessionEndpoints.Numbered numbered, boolean isMany) {
        Function<List<byte[]>, CompletableFuture<List<Appended>>> append = payloads -> appendOnce(numbered, payloads);
        CompletableFuture<List<Appended>> appended = isMany
                ? exchange.withJsonBody(MAX_NUMBERED_BODY, service.bodies(), body -> append.apply(lines(body)))
                : withPayload(exchange, payload -> append.apply(List.of(payload)));
        exchange.then(appended, where -> {
            IndexRuns runs = new IndexRuns();
            where.forEach(runs::add);
            exchange.respond(isMany ? runs.json() : json(where.get(0)));
        });
    }

    /**
     * Appends payloads under their numbers, and then checks that the log holds these payloads and not those of another
     * request. Several payloads are also checked first, because those with unused numbers would be appended anyway.
     */
    private CompletableFuture<List<Appended>> appendOnce(SessionEndpoints.Numbered numbered, List<byte[]> payloads) {
        boolean isMany = payloads.size() > 1;
        CompletableFuture<Void> allowed =
                isMany ? checkNotReused(numbered, payloads, false) : CompletableFuture.completedFuture(null);
        return allowed.thenCompose(nothing -> numbered.session().append(numbered.number(), payloads))
                .thenCompose(where -> checkNotReused(numbered, payloads, isMany).thenApply(nothing -> where));
    }

    private CompletableFuture<Void> checkNotReused(
            SessionEndpoints.Numbered numbered, List<byte[]> payloads, boolean mayHaveTakenEffect) {
        return service.within(numbered.session().isReused(numbered.number(), payloads))
                .thenAccept(isReused -> {
                    if (isReused) {
                        throw mayHaveTakenEffect ? numbered.reused().withPossibleEffect() : numbered.reused();
                    }
                });
    }

    private List<byte[]> lines(byte[] body) {
        LineSplitter lines = new LineSplitter(maxJsonBytes());
        lines.add(ByteBuffer.wrap(body), true);
        List<byte[]> payloads = new ArrayList<>();
        try {
            for (byte[] line = lines.next(); line != null; line = lines.next()) {
                payloads.add(PayloadJson.parse(line));
            }
        } catch (ProblemException e) {
            throw e.with("line", lines.lineNumber());
        }
        return payloads;
    }

    private void read(Exchange exchange) {
        Optional<LogEventIds.Position> seen = Resumption.lastEventId(exchange).map(ids::parse);
        if (seen.isEmpty() || seen.get().isOwn() || seen.get().index() <= log.committed()) {
            read(exchange, seen);
            return;
        }
        // Either this member lags, or the id is from another cluster and waiting for it would skip entries.
        long index = seen.get().index();
        exchange.then(service.within(service.member().sync().barrierAsync()), committed -> {
            if (index > committed) {
                throw Resumption.impossible(Long.toString(index), "this cluster's log ends at index " + committed);
            }
            read(exchange, seen);
        });
    }

    private void read(Exchange exchange, Optional<LogEventIds.Position> seen) {
        boolean isFollowing = exchange.wantsEvents() || exchange.queryFlag("follow");
        if (isFollowing) {
            read(exchange, seen, log.committed(), true);
            return;
        }
        // The leader's commit index covers every acknowledged append. Without a leader, this member's is used.
        exchange.then(
                service.member().clusterStatus(),
                status -> read(exchange, seen, Math.max(status.commitIndex(), log.committed()), false));
    }

    private void read(Exchange exchange, Optional<LogEventIds.Position> seen, long committed, boolean isFollowing) {
        Format format = Format.of(exchange);
        long from = seen.isPresent() ? seen.get().index() + 1 : from(exchange, committed, isFollowing);
        long limit = exchange.queryNumber("limit", 1, Long.MAX_VALUE).orElse(Long.MAX_VALUE);
        long last = limit > Long.MAX_VALUE - from ? Long.MAX_VALUE : from + limit - 1;
        EntryStream entries = new EntryStream(
                service.entryStreamResources(),
                tail,
                ids,
                format,
                from,
                isFollowing ? last : Math.min(last, committed));
        entries.begin(StreamingResponse.of(exchange, format, entries, service.followers()));
    }

    private long from(Exchange exchange, long committed, boolean isFollowing) {
        Optional<Long> from = exchange.queryNumber("from", 1, Long.MAX_VALUE);
        Optional<Long> last = exchange.queryNumber("last", 0, Long.MAX_VALUE);
        if (from.isPresent() && last.isPresent()) {
            throw ProblemException.invalid("Give either 'from' or 'last', not both.");
        }
        return last.map(count -> Math.max(log.firstIndex(), committed - count + 1))
                .or(() -> from)
                .orElse(isFollowing ? committed + 1 : log.firstIndex());
    }
}

package dev.pando.http.endpoints;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.pando.Consistency;
import dev.pando.http.context.ServerContext;
import dev.pando.http.json.Json;
import dev.pando.http.json.PayloadJson;
import dev.pando.http.problem.Problem;
import dev.pando.http.problem.ProblemException;
import dev.pando.http.request.Exchange;
import dev.pando.http.request.RequestFields;
import dev.pando.http.request.Route;
import dev.pando.recipes.NumberedRequest;
import dev.pando.recipes.QueueItem;
import dev.pando.recipes.ReplicatedQueue;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * The {@code /queues} endpoints, for a member's {@link ReplicatedQueue}s. A client takes an item for a limited time (a
 * lease), and gets a token with which it renews the lease, marks the item as done, or gives it back. An item that
 * reaches the delivery limit becomes a dead letter, which is addressed by its id. Thread-safe.
 */
final class QueueEndpoints {
    private static final String QUEUE = "/queues/{name}";
    private static final long MIN_LEASE_MS = 1;

    private final ServerContext service;
    private final NamedRecipes<ReplicatedQueue> queues;

    QueueEndpoints(ServerContext service) {
        this.service = service;
        this.queues = new NamedRecipes<>(
                service, "queue", service.recipes().queues(), ReplicatedQueue::of, NumberedRequest::queue);
    }

    List<Route> routes() {
        return List.of(
                Route.guarded("GET", "/queues", exchange -> queues.list(exchange, this::status), "consistency"),
                Route.guarded("GET", QUEUE, exchange -> queues.get(exchange, this::status), "consistency"),
                Route.guarded("POST", QUEUE + "/offer", this::offer).numbered(),
                RequestFields.post(QUEUE + "/take", this::take, "leaseMs", "waitMs"),
                RequestFields.post(QUEUE + "/renew", this::renew, "token", "leaseMs"),
                RequestFields.post(QUEUE + "/done", this::done, "token"),
                RequestFields.post(QUEUE + "/give-back", this::giveBack, "token", "delayMs"),
                RequestFields.post(QUEUE + "/limit-deliveries", this::limitDeliveries, "deliveryLimit"),
                Route.guarded("GET", QUEUE + "/dead-letters", this::deadLetters, "after", "limit"),
                RequestFields.post(QUEUE + "/requeue", this::requeue, "id"),
                RequestFields.post(QUEUE + "/discard", this::discard, "id"));
    }

    private CompletableFuture<ObjectNode> status(
            Exchange exchange, String name, ReplicatedQueue queue, Consistency consistency) {
        return service.read(exchange, queue.statusAsync(consistency))
                .thenApply(status -> Json.object().put("name", name).setAll(Json.known(status)));
    }

    private void offer(Exchange exchange) {
        if (exchange.contentType().equals(Exchange.LINES)) {
            throw new ProblemException(
                    Problem.UNSUPPORTED_TYPE,
                    "Offer one item per request, as " + Exchange.JSON + " or " + Exchange.BYTES + ".");
        }
        boolean isRaw = exchange.contentType().equals(Exchange.BYTES);
        int maxBytes = service.member().log().maxEntryBytes();
        Function<byte[], CompletableFuture<Long>> offer =
                body -> queues.write(exchange, queue -> queue.offerAsync(isRaw ? body : PayloadJson.parse(body)));
        CompletableFuture<Long> offered = isRaw
                ? exchange.withBody(maxBytes, service.bodies(), offer)
                : exchange.withJsonBody(Json.maxBodyBytes(maxBytes), service.bodies(), offer);
        exchange.thenRespond(offered, id -> exchange.respond(Json.object().put("id", id)));
    }

    private void take(Exchange exchange, RequestFields fields) {
        ReplicatedQueue plainHandle = queues.of(exchange);
        Duration lease = fields.duration("leaseMs", MIN_LEASE_MS);
        Duration wait = fields.durationOrZero("waitMs");
        CompletableFuture<Optional<QueueItem>> taken;
        if (wait.isZero()) {
            taken = queues.write(exchange, queue -> queue.takeAsync(lease));
        } else {
            Take take = new Take(plainHandle, exchange.parameter(), wait);
            taken = take.start(exchange, service, lease);
        }
        exchange.then(taken, item -> respondToTake(exchange, item));
    }

    private static void respondToTake(Exchange exchange, Optional<QueueItem> item) {
        if (item.isPresent()) {
            exchange.respond(json(item.get()));
        } else {
            exchange.respond(204);
        }
    }

    private record Take(ReplicatedQueue queue, String name, Duration timeout) implements LeaseWait<QueueItem> {
        @Override
        public CompletableFuture<Optional<QueueItem>> obtain(Duration lease) {
            return queue.takeAsync(lease, timeout);
        }

        @Override
        public CompletableFuture<Optional<QueueItem>> confirm(
                NumberedRequest request, Duration lease, OptionalLong token) {
            return request.confirmTakeAsync(name, lease, token);
        }

        @Override
        public CompletableFuture<?> undo(QueueItem obtained) {
            return queue.undoTakeAsync(obtained);
        }

        @Override
        public long token(QueueItem obtained) {
            return obtained.token();
        }
    }

    private void renew(Exchange exchange, RequestFields fields) {
        long token = fields.number("token");
        changeLease(exchange, token, queue -> queue.renewAsync(token, fields.duration("leaseMs", MIN_LEASE_MS)));
    }

    private void done(Exchange exchange, RequestFields fields) {
        long token = fields.number("token");
        changeLease(exchange, token, queue -> queue.doneAsync(token));
    }

    private void giveBack(Exchange exchange, RequestFields fields) {
        long token = fields.number("token");
        changeLease(exchange, token, queue -> queue.giveBackAsync(token, fields.durationOrZero("delayMs")));
    }

    private void changeLease(
            Exchange exchange, long token, Function<ReplicatedQueue, CompletableFuture<Boolean>> change) {
        CompletableFuture<Boolean> wasHeld = queues.write(exchange, change);
        exchange.confirm(wasHeld, () -> leaseLost(token));
    }

    private static ProblemException leaseLost(long token) {
        return new ProblemException(
                Problem.LEASE_LOST,
                "No item is held under token " + token + ". Its lease has ended, the item is already done"
                        + " or given back, or the number is wrong (use the token from this queue's /take,"
                        + " not the item's id).");
    }

    private void requeue(Exchange exchange, RequestFields fields) {
        long id = fields.number("id");
        CompletableFuture<Boolean> wasFound = queues.write(exchange, queue -> queue.requeueAsync(id));
        exchange.confirm(wasFound, () -> noDeadLetter(id));
    }

    private void discard(Exchange exchange, RequestFields fields) {
        long id = fields.number("id");
        CompletableFuture<Boolean> wasFound = queues.write(exchange, queue -> queue.discardAsync(id));
        exchange.confirm(wasFound, () -> noDeadLetter(id));
    }

    private static ProblemException noDeadLetter(long id) {
        return new ProblemException(Problem.NOT_FOUND, "No dead letter has the id " + id + ".")
                .with("whatToDo", "List the queue's dead letters again.");
    }

    private void limitDeliveries(Exchange exchange, RequestFields fields) {
        int limit = (int) fields.number("deliveryLimit", 0, Integer.MAX_VALUE);
        CompletableFuture<?> limited = queues.write(exchange, queue -> queue.limitDeliveriesAsync(limit));
        exchange.then(limited, done -> exchange.respond(204));
    }

    private void deadLetters(Exchange exchange) {
        ReplicatedQueue queue = queues.of(exchange);
        long after = exchange.queryNumber("after", 0, Long.MAX_VALUE).orElse(0L);
        Pages.respond(
                exchange,
                "items",
                service.read(exchange, queue.deadLettersAsync(after, exchange.pageLimit())),
                last -> service.read(exchange, queue.deadLettersAsync(last.id(), 1)),
                QueueEndpoints::json);
    }

    private static ObjectNode json(QueueItem item) {
        ObjectNode json =
                Json.object().put("id", item.id()).put("token", item.token()).put("takes", item.takes());
        Json.putBytes(json, "payload", item.bytes());
        return json;
    }
}

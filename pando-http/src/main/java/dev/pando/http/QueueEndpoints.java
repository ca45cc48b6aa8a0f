package dev.pando.http;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.pando.Consistency;
import dev.pando.recipes.NumberedRequest;
import dev.pando.recipes.QueueItem;
import dev.pando.recipes.ReplicatedQueue;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;

/** The {@code /queues} endpoints. */
final class QueueEndpoints {
    private static final String QUEUE = "/queues/{name}";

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
                RequestFields.post(QUEUE + "/done", onLease(ReplicatedQueue::doneAsync), "token"),
                RequestFields.post(QUEUE + "/give-back", this::giveBack, "token", "delayMs"),
                RequestFields.post(QUEUE + "/limit-deliveries", this::limitDeliveries, "deliveryLimit"),
                Route.guarded("GET", QUEUE + "/dead-letters", this::deadLetters, "after", "limit"),
                RequestFields.post(QUEUE + "/requeue", onDeadLetter(ReplicatedQueue::requeueAsync), "id"),
                RequestFields.post(QUEUE + "/discard", onDeadLetter(ReplicatedQueue::discardAsync), "id"));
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
        CompletableFuture<Long> offered = exchange.withBody(
                isRaw ? maxBytes : Json.maxBodyBytes(maxBytes),
                service.bodies(),
                body -> queues.write(exchange, queue -> queue.offerAsync(isRaw ? body : PayloadJson.parse(body))));
        exchange.thenRespond(offered, id -> exchange.respond(Json.object().put("id", id)));
    }

    private void take(Exchange exchange, RequestFields fields) {
        ReplicatedQueue shared = queues.of(exchange);
        Duration lease = fields.duration("leaseMs", 1);
        Duration wait = fields.durationOrZero("waitMs");
        CompletableFuture<Optional<QueueItem>> taken = wait.isZero()
                ? queues.write(exchange, queue -> queue.takeAsync(lease))
                : new Take(shared, exchange.parameter(), wait).start(exchange, service, lease);
        exchange.then(taken, item -> item.map(QueueEndpoints::json)
                .ifPresentOrElse(exchange::respond, () -> exchange.respond(204)));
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
        onLease((queue, token) -> queue.renewAsync(token, fields.duration("leaseMs", 1)))
                .run(exchange, fields);
    }

    private void giveBack(Exchange exchange, RequestFields fields) {
        onLease((queue, token) -> queue.giveBackAsync(token, fields.durationOrZero("delayMs")))
                .run(exchange, fields);
    }

    private RequestFields.Action onLease(BiFunction<ReplicatedQueue, Long, CompletableFuture<Boolean>> call) {
        return (exchange, fields) -> {
            long token = fields.number("token");
            exchange.confirm(
                    queues.write(exchange, queue -> call.apply(queue, token)),
                    () -> new ProblemException(
                            Problem.LEASE_LOST,
                            "No item is held under token " + token + ". Its lease has ended, the item is already done"
                                    + " or given back, or the number is wrong (use the token from this queue's /take,"
                                    + " not the item's id)."));
        };
    }

    private RequestFields.Action onDeadLetter(BiFunction<ReplicatedQueue, Long, CompletableFuture<Boolean>> call) {
        return (exchange, fields) -> {
            long id = fields.number("id");
            exchange.confirm(queues.write(exchange, queue -> call.apply(queue, id)), () -> new ProblemException(
                            Problem.NOT_FOUND, "No dead letter has the id " + id + ".")
                    .with("whatToDo", "List the queue's dead letters again."));
        };
    }

    private void limitDeliveries(Exchange exchange, RequestFields fields) {
        int limit = (int) fields.number("deliveryLimit", 0, Integer.MAX_VALUE);
        exchange.then(
                queues.write(exchange, queue -> queue.limitDeliveriesAsync(limit)), done -> exchange.respond(204));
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

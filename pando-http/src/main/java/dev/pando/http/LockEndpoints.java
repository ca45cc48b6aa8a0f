package dev.pando.http;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.pando.recipes.LockHolder;
import dev.pando.recipes.LockStatus;
import dev.pando.recipes.NumberedRequest;
import dev.pando.recipes.ReplicatedLock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The {@code /locks} and {@code /elections} endpoints. An election is a lock whose holder leads. The client renews its
 * own lease, so a lock never outlives a client by more than that lease.
 */
final class LockEndpoints {
    /** The shortest lease that {@link ReplicatedLock#acquire} accepts. */
    private static final long MIN_AWAITED_LEASE_MS = 100;

    private final ServerContext service;
    private final Map<String, ReplicatedLock> tables = new HashMap<>();

    LockEndpoints(ServerContext service) {
        this.service = service;
        service.recipes().locks().forEach(name -> tables.put(name, ReplicatedLock.of(service.member(), name)));
    }

    List<Route> routes() {
        List<Route> all = new ArrayList<>(routesAt("/locks/{name}", "/acquire", "/release"));
        all.addAll(routesAt("/elections/{name}", "/campaign", "/resign"));
        all.add(Route.guarded("GET", "/locks", this::list, "prefix", "after", "limit", "consistency"));
        return all;
    }

    private List<Route> routesAt(String path, String acquire, String release) {
        return List.of(
                Route.guarded("GET", path, this::get, "consistency"),
                RequestFields.post(path + acquire, this::acquire, "owner", "leaseMs", "waitMs"),
                RequestFields.post(path + "/renew", this::renew, "token", "leaseMs"),
                RequestFields.post(path + release, this::release, "token"));
    }

    private ReplicatedLock locks(Exchange exchange) {
        String name = exchange.admission().machine();
        ReplicatedLock table = tables.get(name);
        if (table != null) {
            return table;
        }
        if (!tables.isEmpty()) {
            throw ServedRecipes.notServed("lock table", "locks", name);
        }
        throw new ProblemException(
                Problem.NOT_SERVED,
                "Locks and elections are not served here. Start every member or host with --locks NAME"
                        + " (in Java, HttpOptions.locks).");
    }

    /** Returns a handle for one write with the request's {@code Idempotency-Key}. */
    private ReplicatedLock writer(Exchange exchange) {
        ReplicatedLock plain = locks(exchange);
        return SessionEndpoints.numbered(exchange, service.member())
                .map(key -> key.request().locks(exchange.admission().machine()))
                .orElse(plain);
    }

    private CompletableFuture<List<LockStatus>> page(
            Exchange exchange, String prefix, @Nullable String after, int limit) {
        return service.read(
                exchange, locks(exchange).listAsync(prefix, after, limit, KeyRequests.consistency(exchange)));
    }

    private void list(Exchange exchange) {
        String prefix = exchange.query("prefix").orElse("");
        Pages.respond(
                exchange,
                "locks",
                page(exchange, prefix, exchange.query("after").orElse(null), exchange.pageLimit()),
                last -> page(exchange, prefix, last.name(), 1),
                LockEndpoints::json);
    }

    private void get(Exchange exchange) {
        String name = exchange.parameter();
        exchange.then(page(exchange, name, null, 1), page -> {
            boolean isHeld = !page.isEmpty() && page.get(0).name().equals(name);
            exchange.respond(isHeld ? json(page.get(0)) : json(name, null, 0, List.of()));
        });
    }

    private void acquire(Exchange exchange, RequestFields fields) {
        ReplicatedLock locks = locks(exchange);
        String name = exchange.parameter();
        String owner = fields.text("owner");
        Duration wait = fields.durationOrZero("waitMs");
        Duration lease = fields.duration("leaseMs", wait.isZero() ? 1 : MIN_AWAITED_LEASE_MS);
        if (wait.isZero()) {
            exchange.thenRespond(service.within(writer(exchange).tryLockAsync(name, owner, lease)), attempt -> {
                if (!attempt.acquired()) {
                    throw held(
                            exchange,
                            name,
                            "is held by '" + Exchange.brief(attempt.holder().owner()) + "'");
                }
                exchange.respond(json(attempt.holder()));
            });
            return;
        }
        // A retry gets the first attempt's outcome, whatever its own waitMs.
        String outcome = exchange.header(SessionEndpoints.HEADER).isPresent()
                ? "was not acquired by the wait that used this " + SessionEndpoints.HEADER
                : "was not acquired within " + wait.toMillis() + " ms";
        Acquisition acquisition = new Acquisition(locks, exchange.admission().machine(), name, owner, wait);
        exchange.then(
                acquisition.start(exchange, service, lease),
                holder -> exchange.respond(json(holder.orElseThrow(() -> held(exchange, name, outcome)))));
    }

    private record Acquisition(ReplicatedLock locks, String table, String name, String owner, Duration timeout)
            implements LeaseWait<LockHolder> {
        @Override
        public CompletableFuture<Optional<LockHolder>> obtain(Duration lease) {
            return locks.acquireUnmanagedAsync(name, owner, lease, timeout);
        }

        @Override
        public CompletableFuture<Optional<LockHolder>> confirm(
                NumberedRequest request, Duration lease, OptionalLong token) {
            return request.confirmLockAsync(table, name, owner, lease, token);
        }

        @Override
        public CompletableFuture<?> undo(LockHolder obtained) {
            return locks.unlockAsync(name, obtained.token());
        }

        @Override
        public long token(LockHolder obtained) {
            return obtained.token();
        }
    }

    private ProblemException held(Exchange exchange, String name, String predicate) {
        ProblemException problem =
                new ProblemException(Problem.LOCK_HELD, "The lock '" + Exchange.brief(name) + "' " + predicate + ".");
        SessionEndpoints.numbered(exchange, service.member())
                .ifPresent(key -> problem.with("whatToDo", key.usedUpAdvice()));
        return problem;
    }

    private void renew(Exchange exchange, RequestFields fields) {
        long token = fields.number("token");
        confirm(
                exchange,
                token,
                writer(exchange).renewAsync(exchange.parameter(), token, fields.duration("leaseMs", 1)));
    }

    private void release(Exchange exchange, RequestFields fields) {
        long token = fields.number("token");
        confirm(exchange, token, writer(exchange).unlockAsync(exchange.parameter(), token));
    }

    private void confirm(Exchange exchange, long token, CompletableFuture<Boolean> write) {
        exchange.confirm(
                service.within(write),
                () -> new ProblemException(
                        Problem.LEASE_LOST,
                        "The lock '" + Exchange.brief(exchange.parameter()) + "' is not held under token " + token
                                + "."));
    }

    private static ObjectNode json(LockStatus lock) {
        return json(lock.name(), json(lock.holder()), lock.waiting(), lock.waiters());
    }

    private static ObjectNode json(String name, @Nullable ObjectNode holder, int waiting, List<String> waiters) {
        ObjectNode json = Json.object().put("name", name).set("holder", holder);
        waiters.forEach(json.put("waiting", waiting).putArray("waiters")::add);
        return json;
    }

    private static ObjectNode json(LockHolder holder) {
        return Json.object()
                .put("owner", holder.owner())
                .put("token", holder.token())
                .put("expiresAtMs", holder.expiresAtMs());
    }
}

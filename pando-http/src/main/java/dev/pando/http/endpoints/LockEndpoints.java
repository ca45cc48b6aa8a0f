package dev.pando.http.endpoints;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.pando.http.context.ServedRecipes;
import dev.pando.http.context.ServerContext;
import dev.pando.http.json.Json;
import dev.pando.http.problem.ClientText;
import dev.pando.http.problem.Problem;
import dev.pando.http.problem.ProblemException;
import dev.pando.http.request.Exchange;
import dev.pando.http.request.RequestFields;
import dev.pando.http.request.Route;
import dev.pando.recipes.LockAttempt;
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
 * The {@code /locks} and {@code /elections} endpoints. An election is a lock whose holder leads. Each lock belongs to a
 * lock table, which is one {@link ReplicatedLock} state machine. The client renews its own lease, so a lock never
 * outlives a client by more than that lease. Thread-safe.
 */
final class LockEndpoints {
    private static final long MIN_LEASE_MS = 1;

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

    /** Returns the lock table for which the request was authorized. */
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
        // A name sorts first among the names that start with it, so a held lock is the first of this listing.
        CompletableFuture<List<LockStatus>> firstMatch = page(exchange, name, /* after= */ null, /* limit= */ 1);
        exchange.then(firstMatch, page -> {
            boolean isHeld = !page.isEmpty() && page.get(0).name().equals(name);
            exchange.respond(isHeld ? json(page.get(0)) : freeLockJson(name));
        });
    }

    private void acquire(Exchange exchange, RequestFields fields) {
        ReplicatedLock locks = locks(exchange);
        String name = exchange.parameter();
        String owner = fields.text("owner");
        Duration wait = fields.durationOrZero("waitMs");
        Duration lease = fields.duration("leaseMs", wait.isZero() ? MIN_LEASE_MS : MIN_AWAITED_LEASE_MS);
        if (wait.isZero()) {
            CompletableFuture<LockAttempt> attempt = writer(exchange).tryLockAsync(name, owner, lease);
            exchange.thenRespond(service.within(attempt), result -> respondToAttempt(exchange, name, result));
        } else {
            Acquisition acquisition =
                    new Acquisition(locks, exchange.admission().machine(), name, owner, wait);
            awaitLock(exchange, acquisition, lease);
        }
    }

    private void respondToAttempt(Exchange exchange, String name, LockAttempt attempt) {
        if (!attempt.acquired()) {
            String holder = ClientText.brief(attempt.holder().owner());
            throw notAcquired(exchange, name, "is held by '" + holder + "'");
        }
        exchange.respond(json(attempt.holder()));
    }

    private void awaitLock(Exchange exchange, Acquisition acquisition, Duration lease) {
        // A retry gets the first attempt's outcome, whatever its own waitMs.
        String outcome = exchange.header(SessionEndpoints.HEADER).isPresent()
                ? "was not acquired by the wait that used this " + SessionEndpoints.HEADER
                : "was not acquired within " + acquisition.timeout().toMillis() + " ms";
        CompletableFuture<Optional<LockHolder>> acquired = acquisition.start(exchange, service, lease);
        exchange.then(acquired, holder -> {
            if (holder.isEmpty()) {
                throw notAcquired(exchange, acquisition.name(), outcome);
            }
            exchange.respond(json(holder.get()));
        });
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

    private ProblemException notAcquired(Exchange exchange, String name, String outcome) {
        ProblemException problem =
                new ProblemException(Problem.LOCK_HELD, "The lock '" + ClientText.brief(name) + "' " + outcome + ".");
        SessionEndpoints.numbered(exchange, service.member())
                .ifPresent(key -> problem.with("whatToDo", key.usedUpAdvice()));
        return problem;
    }

    private void renew(Exchange exchange, RequestFields fields) {
        long token = fields.number("token");
        ReplicatedLock locks = writer(exchange);
        Duration lease = fields.duration("leaseMs", MIN_LEASE_MS);
        CompletableFuture<Boolean> wasHeld = locks.renewAsync(exchange.parameter(), token, lease);
        respondToLeaseChange(exchange, token, wasHeld);
    }

    private void release(Exchange exchange, RequestFields fields) {
        long token = fields.number("token");
        CompletableFuture<Boolean> wasHeld = writer(exchange).unlockAsync(exchange.parameter(), token);
        respondToLeaseChange(exchange, token, wasHeld);
    }

    private void respondToLeaseChange(Exchange exchange, long token, CompletableFuture<Boolean> write) {
        exchange.confirm(
                service.within(write),
                () -> new ProblemException(
                        Problem.LEASE_LOST,
                        "The lock '" + ClientText.brief(exchange.parameter()) + "' is not held under token " + token
                                + "."));
    }

    private static ObjectNode freeLockJson(String name) {
        return json(name, /* holder= */ null, /* waiting= */ 0, List.of());
    }

    private static ObjectNode json(LockStatus lock) {
        return json(lock.name(), json(lock.holder()), lock.waiting(), lock.waiters());
    }

    private static ObjectNode json(String name, @Nullable ObjectNode holder, int waiting, List<String> waiters) {
        ObjectNode json = Json.object().put("name", name).set("holder", holder);
        json.put("waiting", waiting);
        ArrayNode owners = json.putArray("waiters");
        waiters.forEach(owners::add);
        return json;
    }

    private static ObjectNode json(LockHolder holder) {
        return Json.object()
                .put("owner", holder.owner())
                .put("token", holder.token())
                .put("expiresAtMs", holder.expiresAtMs());
    }
}

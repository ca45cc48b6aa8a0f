package dev.pando.micrometer;

import dev.pando.Consistency;
import dev.pando.Member;
import dev.pando.RegisteredMachine;
import dev.pando.service.store.SharedStore;
import dev.pando.service.tools.BuiltIn;
import dev.pando.service.tools.ExactJson;
import dev.pando.service.tools.JsonService;
import dev.pando.service.tools.Overview;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;

/**
 * Registers the meters of a service's declared commands and queries. All of them share one local query of the service's
 * counters. While that query fails or is slow, as during a halt, they keep their last values. This class is loaded only
 * if {@code pando-service} is present. Thread-safe.
 */
final class ServiceMeters {
    private static final long REFRESH_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

    private final JsonService service;
    private final Duration queryWait;

    /** By the request's name. */
    private volatile Map<String, Overview.Request> counters = Map.of();

    private volatile SharedStore.LockStatus lock = new SharedStore.LockStatus("", 0, 0, null);

    private volatile long backlog;

    // Guarded by this.
    private CompletableFuture<?> refresh = CompletableFuture.completedFuture(0);
    private long refreshedNanos = System.nanoTime() - REFRESH_NANOS;

    private ServiceMeters(JsonService service, Duration queryWait) {
        this.service = service;
        this.queryWait = queryWait;
    }

    /** Does nothing unless the state machine is a service. */
    static void register(MeterSet<Member> meters, RegisteredMachine<?, ?> machine, Duration queryWait) {
        JsonService.of(machine.type().commands())
                .ifPresent(service -> new ServiceMeters(service, queryWait).register(meters));
    }

    private void register(MeterSet<Member> all) {
        if (service.hasWriteLock()) {
            registerLock(all);
        }
        all.tagged("machine", service.name())
                .gauge(
                        "pando.outbox.backlog",
                        /* unit= */ null,
                        "Undelivered messages in the outboxes of the service given by the machine tag.",
                        this::readBacklog);
        for (JsonService.Request request : service.requests()) {
            String name = request.name();
            MeterSet<Member> meters = all.tagged("machine", service.name())
                    .tagged("request", name)
                    .tagged("kind", request.kind().label());
            meters.counter(
                    "pando.service.calls",
                    /* unit= */ null,
                    "Calls of the command or query given by the request tag. Every member counts each command.",
                    member -> read(member, name, Overview.Request::calls));
            countErrors(meters, name, "declared", Overview.Request::declaredErrors);
            countErrors(meters, name, "rejected", Overview.Request::rejections);
            countErrors(meters, name, "failed", Overview.Request::failures);
            meters.timer(
                    "pando.service.handler",
                    "Time that this member has spent in the request's handler.",
                    member -> read(member, name, Overview.Request::handlerRuns),
                    member -> read(member, name, Overview.Request::handlerMicros));
        }
    }

    private void registerLock(MeterSet<Member> meters) {
        meters.timeGauge(
                "pando.jdbc.lock.held",
                TimeUnit.MILLISECONDS,
                "For how long a member has had the JDBC driver's write lock; 0 while no member has it.",
                member -> readLock(member).heldMs());
        meters.gauge(
                "pando.jdbc.lock.holder",
                /* unit= */ null,
                "1 if this member has that lock.",
                member ->
                        readLock(member).holder().equals(member.self().address().toString()) ? 1 : 0);
        meters.gauge(
                "pando.jdbc.lock.waiting",
                /* unit= */ null,
                "Members, and callers of declared commands, that wait for that lock.",
                member -> readLock(member).waiting());
    }

    private long readBacklog(Member member) {
        refreshIfDue(member);
        return backlog;
    }

    private SharedStore.LockStatus readLock(Member member) {
        refreshIfDue(member);
        return lock;
    }

    private void countErrors(
            MeterSet<Member> meters, String request, String outcome, ToLongFunction<Overview.Request> value) {
        meters.tagged("outcome", outcome)
                .counter(
                        "pando.service.errors",
                        /* unit= */ null,
                        "Those calls that have ended with the outcome tag: declared, rejected or failed.",
                        member -> read(member, request, value));
    }

    private long read(Member member, String request, ToLongFunction<Overview.Request> value) {
        refreshIfDue(member);
        Overview.Request found = counters.get(request);
        return found == null ? 0 : value.applyAsLong(found);
    }

    private synchronized void refreshIfDue(Member member) {
        if (!refresh.isDone() || System.nanoTime() - refreshedNanos < REFRESH_NANOS) {
            return;
        }
        try {
            refresh = service.on(member)
                    .run(BuiltIn.describe(), Consistency.LOCAL)
                    .thenAccept(json -> store(ExactJson.convert(json, Overview.class)));
            refresh.get(queryWait.toMillis(), TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (ExecutionException | TimeoutException | RuntimeException e) {
            // Other meters report a halted or stopped member.
        }
        refreshedNanos = System.nanoTime();
    }

    private void store(Overview overview) {
        backlog = Objects.requireNonNullElse(overview.outboxBacklog(), 0L);
        lock = Objects.requireNonNullElse(overview.writeLock(), lock);
        counters = overview.requests().stream().collect(Collectors.toMap(Overview.Request::name, Function.identity()));
    }
}

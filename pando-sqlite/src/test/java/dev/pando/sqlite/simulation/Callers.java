package dev.pando.sqlite.simulation;

import dev.pando.Consistency;
import dev.pando.internal.service.TimedCall;
import dev.pando.service.Command;
import dev.pando.service.ServiceClient;
import dev.pando.sqlite.simulation.Ledger.Added;
import dev.pando.sqlite.simulation.Ledger.All;
import dev.pando.sqlite.simulation.Ledger.Behaviour;
import dev.pando.sqlite.simulation.Ledger.Gated;
import dev.pando.sqlite.simulation.Ledger.Hang;
import dev.pando.sqlite.simulation.Ledger.Last;
import dev.pando.sqlite.simulation.Ledger.Post;
import dev.pando.sqlite.simulation.Ledger.Release;
import dev.pando.sqlite.simulation.Ledger.Stall;
import dev.pando.testkit.world.SeededRandom;
import dev.pando.testkit.world.World;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Generates the calls to the two ledgers of one cluster, and records them for the oracles. */
final class Callers {
    private static final int MAX_BURST = 80;
    private static final long MAX_WAIT_NANOS = 1_000_000_000;

    final LedgerOracle transactional;
    final LedgerOracle ordinary;

    private final World world;
    private final SeededRandom random;
    private final LongSupplier ids;

    /** The latest commands with a request key, which any caller may retry. */
    private final List<Post> keyed = new ArrayList<>();

    /** @param session the member or client */
    record Route(Object session, Release release, ServiceClient transactional, ServiceClient ordinary) {}

    Callers(World world, SeededRandom random, LongSupplier ids, Evidence evidence) {
        this.world = world;
        this.random = random;
        this.ids = ids;
        this.transactional = new LedgerOracle(evidence);
        this.ordinary = new LedgerOracle(evidence);
    }

    /** Starts several calls that do not wait for each other. */
    CompletableFuture<?> burst(Route route) {
        int count = (int) random.skewed(1, random.happens(20) ? MAX_BURST : 5);
        return CompletableFuture.allOf(
                Stream.generate(() -> call(route)).limit(count).toArray(CompletableFuture<?>[]::new));
    }

    private CompletableFuture<?> call(Route route) {
        long id = ids.getAsLong();
        if (random.happens(6)) {
            return hang(route, id);
        }
        Post post = new Post(id, behaviour());
        return switch (random.nextInt(16)) {
            case 0, 1, 2 -> transactional.read(route.transactional().readAsync(new Last()));
            case 3, 4, 5 -> ordinary.write(route.session(), id, route.ordinary().submitAsync(post));
            case 6 -> submit(route, id, route.release() == Release.FIRST ? post : new Added(id));
            case 7 -> submit(route, id, route.release().hasMigration() ? new Gated(id) : post);
            case 8, 9, 10 -> submitWithKey(route, post);
            default -> submit(route, id, post);
        };
    }

    private CompletableFuture<?> hang(Route route, long id) {
        ServiceClient ledger = route.transactional();
        if (random.nextBoolean()) {
            return submit(route, id, new Hang(id));
        }
        CompletableFuture<?> query =
                random.nextBoolean() ? ledger.readAsync(new Stall()) : ledger.awaitAsync(new Stall(), any -> true);
        world.time().schedule(random.skewed(1, MAX_WAIT_NANOS), () -> query.cancel(false));
        return query.handle(transactional::stalled);
    }

    /** Lets some callers state a timeout, leave, or cancel their call. */
    private CompletableFuture<Line> mayGiveUp(CompletableFuture<Line> call) {
        if (random.happens(100) && call instanceof TimedCall timed) {
            long waitNanos = random.skewed(1, MAX_WAIT_NANOS);
            switch (random.nextInt(3)) {
                case 0 -> timed.limitTo(waitNanos);
                case 1 -> world.time().schedule(waitNanos, timed::giveUp);
                default -> world.time().schedule(waitNanos, () -> call.cancel(false));
            }
        }
        return call;
    }

    private Behaviour behaviour() {
        if (random.happens(8)) {
            return random.nextBoolean() ? Behaviour.TOO_SLOW : Behaviour.OVERSIZED;
        }
        return switch (random.nextInt(20)) {
            case 0 -> Behaviour.SLOW;
            case 1 -> Behaviour.SETS_DEADLINE;
            case 2, 3 -> Behaviour.DECLARED_ERROR;
            case 4, 5, 6 -> Behaviour.UNRELIABLE;
            default -> Behaviour.PLAIN;
        };
    }

    private CompletableFuture<Line> submit(Route route, long id, Command<Line> command) {
        return transactional.write(
                route.session(), id, mayGiveUp(route.transactional().submitAsync(command)));
    }

    private CompletableFuture<?> submitWithKey(Route route, Post fresh) {
        keyed.add(fresh);
        int age = (int) random.skewed(0, Math.min(keyed.size(), 10));
        Post post = keyed.get(keyed.size() - 1 - age);
        return transactional.write(
                route.session(),
                post.id(),
                mayGiveUp(route.transactional().withKey("key-" + post.id()).submitAsync(post)));
    }

    /** Waits for any pending deadline or migration, which must need no command, and then submits one. */
    CompletableFuture<?> probe(Route route, boolean isMigrationDue) {
        ServiceClient ledger = route.transactional();
        Predicate<List<Line>> isMigrated = lines -> lines.stream().anyMatch(line -> line.id() == Line.MIGRATION);
        long id = ids.getAsLong();
        return ledger.awaitAsync(new Last(), line -> line.dueMs() == 0)
                .thenCompose(line -> ledger.awaitAsync(new All(), lines -> !isMigrationDue || isMigrated.test(lines)))
                .thenCompose(lines ->
                        transactional.write(route.session(), id, ledger.submitAsync(new Post(id, Behaviour.PLAIN))));
    }

    void readState(Route route) {
        transactional.addState(route.transactional().readAsync(new All(), Consistency.LOCAL));
        ordinary.addState(route.ordinary().readAsync(new All(), Consistency.LOCAL));
    }
}

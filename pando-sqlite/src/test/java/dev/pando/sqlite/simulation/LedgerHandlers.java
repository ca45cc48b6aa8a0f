package dev.pando.sqlite.simulation;

import dev.pando.CommandContext;
import dev.pando.StateMachine;
import dev.pando.service.Agenda;
import dev.pando.service.Handlers;
import dev.pando.service.Outbox;
import dev.pando.service.ReadTransaction;
import dev.pando.service.TransactionalStore;
import dev.pando.service.store.EffectStore;
import dev.pando.service.store.StoreProvider;
import dev.pando.sqlite.simulation.Evidence.Goal;
import dev.pando.sqlite.simulation.Ledger.Added;
import dev.pando.sqlite.simulation.Ledger.All;
import dev.pando.sqlite.simulation.Ledger.Beat;
import dev.pando.sqlite.simulation.Ledger.Behaviour;
import dev.pando.sqlite.simulation.Ledger.Declined;
import dev.pando.sqlite.simulation.Ledger.Gated;
import dev.pando.sqlite.simulation.Ledger.Hang;
import dev.pando.sqlite.simulation.Ledger.Last;
import dev.pando.sqlite.simulation.Ledger.Place;
import dev.pando.sqlite.simulation.Ledger.Post;
import dev.pando.sqlite.simulation.Ledger.Receipt;
import dev.pando.sqlite.simulation.Ledger.Release;
import dev.pando.sqlite.simulation.Ledger.Remind;
import dev.pando.sqlite.simulation.Ledger.Stall;
import dev.pando.testkit.Violation;
import dev.pando.testkit.world.Dates;
import dev.pando.testkit.world.SeededRandom;
import dev.pando.testkit.world.SimulatedMachine;
import dev.pando.testkit.world.SimulatedThread;
import dev.pando.testkit.world.World;
import java.io.IOException;
import java.sql.Connection;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.UUID;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.ToLongFunction;

/** The handlers of one process. Their results, durations and failures differ from run to run. */
final class LedgerHandlers {
    private static final long MILLI = 1_000_000;
    private static final long TIMEOUT_NANOS = 300 * MILLI;
    private static final long MAX_HANG_NANOS = 10 * TIMEOUT_NANOS;

    /** With several messages in a round, the leadership can end between two of them. */
    private static final int RECEIPTS_PER_REMINDER = 4;

    private final World world;
    private final SimulatedMachine machine;
    private final int process;
    private final Release release;
    private final int maxEntryBytes;
    private final Evidence evidence;
    private final Consumer<Violation> onViolation;
    private final SeededRandom random;

    /** Whether this process is a leader, as far as it knows. */
    private final BooleanSupplier leads;

    private Outbox<Receipt> receipts = Ledger.RECEIPTS;

    LedgerHandlers(
            World world,
            SimulatedMachine machine,
            Release release,
            int maxEntryBytes,
            SeededRandom random,
            BooleanSupplier leads,
            Evidence evidence,
            Consumer<Violation> onViolation) {
        this.world = world;
        this.machine = machine;
        this.process = machine.processes();
        this.release = release;
        this.maxEntryBytes = maxEntryBytes;
        this.random = random;
        this.leads = leads;
        this.evidence = evidence;
        this.onViolation = onViolation;
    }

    Handlers<?, ?> on(Place place, BooleanSupplier disagrees) {
        EffectStore.Update<Lines> migration = release.hasMigration() ? this::migrate : null;
        return switch (place) {
            case MEMORY -> inMemory(new MemoryStore.Provider(machine, migration, evidence, disagrees));
            case SQLITE -> onSqlite(SqlLines.provider(world, migration));
            case TABLES -> onTables();
        };
    }

    private Handlers<?, ?> inMemory(StoreProvider<Lines, Lines> provider) {
        TransactionalStore<Lines, Lines> store = () -> provider;
        return withoutDeadlines(store, (Lines lines) -> lines, CommandContext::timeMs)
                .onDeadline(
                        lines -> dueMs(lines).orElse(StateMachine.NO_DEADLINE),
                        (lines, context) -> expire(lines, context.timeMs()));
    }

    private Handlers<?, ?> onSqlite(StoreProvider<Connection, Connection> provider) {
        TransactionalStore<Connection, Connection> store = () -> provider;
        receipts = Ledger.ORDERED_RECEIPTS;
        return withoutDeadlines(store, SqlLines::new, context -> trueDateMs())
                .onOutbox(receipts, this::deliver)
                .onDue(
                        db -> dueMs(new SqlLines(db)).map(Instant::ofEpochMilli),
                        (db, now) -> expire(new SqlLines(db), now.toEpochMilli()));
    }

    private Handlers<?, ?> onTables() {
        boolean isFirst = release == Release.FIRST;
        Function<ReadTransaction, Lines> lines = tx -> new TableLines(tx, isFirst, problem -> check(false, problem));
        return withoutDeadlines(TableLines.declared(isFirst), lines, context -> trueDateMs())
                .onOutbox(receipts, this::deliver)
                .onDue(TableLines.DUE, (tx, row) -> expire(lines.apply(tx), dateMs()));
    }

    private long dateMs() {
        return machine.date().toEpochMilli();
    }

    /** A deadline that counted from a date a day ahead would outlast the seed. */
    private long trueDateMs() {
        return Dates.START.plusNanos(world.nowNanos()).toEpochMilli();
    }

    /** @param clock returns the time from which a new deadline counts */
    private <W extends V, V> Handlers<W, V> withoutDeadlines(
            TransactionalStore<W, V> store, Function<V, Lines> lines, ToLongFunction<CommandContext> clock) {
        Handlers<W, V> handlers = release.service
                .transactional(store)
                .handlerTimeout(Duration.ofNanos(TIMEOUT_NANOS))
                .onCommand(
                        Post.class,
                        (state, post, context) -> post(lines.apply(state), post, clock.applyAsLong(context)))
                .onVoidCommand(Remind.class, (state, remind) -> remind(lines.apply(state), remind))
                .onVoidCommand(Beat.class, (state, beat) -> beat())
                .onCommand(Hang.class, (state, hang) -> hangInCommand(lines.apply(state), hang))
                .onQuery(Stall.class, (state, query) -> hang(Goal.QUERY_ABANDONED, /* mustEnd= */ false))
                .onQuery(Last.class, (state, query) -> lines.apply(state).last())
                .onQuery(All.class, (state, query) -> lines.apply(state).all());
        if (release != Release.FIRST) {
            handlers = handlers.onCommand(Added.class, (state, added) -> add(lines.apply(state), added.id()));
        }
        if (release.hasMigration()) {
            handlers = handlers.onCommand(Gated.class, (state, gated) -> gated(lines.apply(state), gated));
        }
        return handlers;
    }

    private Line post(Lines lines, Post post, long nowMs) throws Exception {
        evidence.ran(post.id());

        Line last = lines.last();
        boolean setsDeadline = post.behaviour() == Behaviour.SETS_DEADLINE && last.dueMs() == 0;
        long dueMs = setsDeadline ? nowMs + random.skewed(1, 5_000) : last.dueMs();
        Line line = lineAfter(last, post.id(), dueMs);
        if (post.behaviour() == Behaviour.OVERSIZED) {
            evidence.failed(line);
            lines.add(line, maxEntryBytes);
            return line;
        }

        lines.add(line, (int) random.skewed(0, 200));
        lines.agenda().ifPresent(agenda -> plan(agenda, line, nowMs));
        switch (post.behaviour()) {
            case SLOW -> delay(line, random.skewed(MILLI, TIMEOUT_NANOS));
            case TOO_SLOW -> delay(line, random.skewed(TIMEOUT_NANOS, 5 * TIMEOUT_NANOS));
            case DECLARED_ERROR -> {
                evidence.failedRuns.add(line.nonce());
                throw new Declined(last);
            }
            case UNRELIABLE -> {
                if (random.nextBoolean()) {
                    fail(line);
                }
            }
            default -> {}
        }
        return line;
    }

    /** Every fourth line gets a receipt, and a reminder that a later line may replace. */
    private void plan(Agenda agenda, Line line, long nowMs) {
        if (Evidence.hasReceipt(line)) {
            evidence.promised.add(line.nonce());
            agenda.send(receipts, new Receipt(line.position(), line.nonce()));
            agenda.schedule(
                    "reminder-" + line.position() % 3,
                    Instant.ofEpochMilli(nowMs + random.skewed(1, 2_000)),
                    new Remind(line.nonce()));
        }
    }

    private void remind(Lines lines, Remind remind) throws IOException {
        for (int i = 0; i < RECEIPTS_PER_REMINDER; i++) {
            lines.agenda().orElseThrow().send(receipts, new Receipt(-i, remind.nonce()));
        }
        if (random.happens(100)) {
            throw new IOException("A deliberate failure.");
        }
    }

    private void beat() {
        evidence.beats++;
        long errorMs = dateMs() - trueDateMs();
        evidence.reachedIf(errorMs > Duration.ofHours(1).toMillis(), Goal.JOB_RAN_WITH_WRONG_DATE);
    }

    private void deliver(UUID id, Receipt receipt) throws IOException {
        if (hasCrashed()) {
            throw new IOException("The member has crashed during an earlier delivery of this round.");
        }
        check(leads.getAsBoolean(), "a delivery of " + receipt + " has begun after the leadership");
        if (!evidence.delivered.containsKey(receipt)) {
            checkOrder(receipt);
        }
        UUID first = evidence.delivered.computeIfAbsent(receipt, any -> id);
        check(first.equals(id), receipt + " was sent twice, or has changed its id");
        check(!evidence.failedRuns.contains(receipt.nonce()), receipt + " comes from a run that has failed");
        evidence.reachedIf(receipt.position() == 0, Goal.SCHEDULED_COMMAND_APPLIED);
        if (random.happens(300)) {
            awaitReceiver();
        }
        if (random.happens(50)) {
            evidence.reached.add(Goal.DELIVERY_FAILED);
            throw new IOException("A deliberate failure.");
        }
        evidence.receiverOf(receipt).unaccepted.remove(receipt);
    }

    private void awaitReceiver() throws IOException {
        block(random.nextLong(MILLI, TIMEOUT_NANOS), () -> false);
        if (hasCrashed()) {
            throw new IOException("The member has crashed.");
        }
        evidence.reachedIf(!leads.getAsBoolean(), Goal.LEADERSHIP_ENDED_DURING_DELIVERY);
    }

    /** Checks a receipt's first attempt. The receipts of reminders have no position. */
    private void checkOrder(Receipt receipt) {
        Evidence.Receiver receiver = evidence.receiverOf(receipt);
        boolean mayOvertake = !receipts.equals(Ledger.ORDERED_RECEIPTS);
        check(mayOvertake || receiver.unaccepted.isEmpty(), receipt + " has overtaken " + receiver.unaccepted);
        receiver.unaccepted.add(receipt);
        if (receipt.position() > 0) {
            check(receipt.position() > receiver.lastAttemptedPosition, receipt + " follows a later receipt");
            receiver.lastAttemptedPosition = receipt.position();
        }
    }

    private Line hangInCommand(Lines lines, Hang hang) throws Exception {
        Line line = add(lines, hang.id());
        evidence.failed(line);
        return hang(Goal.COMMAND_ABANDONED, /* mustEnd= */ false, line);
    }

    private Line hang(Goal goal, boolean mustEnd) throws IOException {
        return hang(goal, mustEnd, Line.START);
    }

    /**
     * Ignores interrupts until the run is abandoned. It then returns a result that must be discarded, or never returns.
     *
     * @param mustEnd whether the thread must end at some time, because the seed waits for the handler's next run
     */
    private Line hang(Goal goal, boolean mustEnd, Line lateResult) throws IOException {
        SimulatedThread thread = SimulatedThread.current();
        thread.setUsesCpu(random.nextBoolean());
        world.block(MAX_HANG_NANOS, () -> {
            Thread.interrupted();
            return hasCrashed() || thread.isAbandoned();
        });
        if (!thread.isAbandoned()) {
            throw new IOException("The member has crashed, or was paused before it could abandon the run.");
        }
        evidence.reached.add(goal);
        if (mustEnd || random.nextBoolean()) {
            world.time().schedule(random.skewed(MILLI, 10 * TIMEOUT_NANOS), thread::end);
        }
        if (random.nextBoolean()) {
            thread.keepRunning();
        }
        return lateResult;
    }

    private Line lineAfter(Line last, long id, long dueMs) {
        Line line = last.next(id, nonce(), dueMs);
        evidence.created(line);
        return line;
    }

    /** The first release computes other values than the later ones. */
    private long nonce() {
        return release == Release.FIRST ? random.nextLong() | 1 : random.nextLong() << 1;
    }

    private Line add(Lines lines, long id) throws Exception {
        Line last = lines.last();
        Line line = lineAfter(last, id, last.dueMs());
        lines.add(line, 0);
        return line;
    }

    private Line gated(Lines lines, Gated gated) throws Exception {
        check(lines.all().stream().anyMatch(line -> line.id() == Line.MIGRATION), gated + " ran before its migration");
        return add(lines, gated.id());
    }

    private void migrate(Lines lines) throws Exception {
        Line line = add(lines, Line.MIGRATION);
        block(random.skewed(0, 5 * TIMEOUT_NANOS), () -> false);
        if (release == Release.BROKEN) {
            evidence.reached.add(Goal.MIGRATION_FAILED);
            fail(line);
        }
    }

    private static Optional<Long> dueMs(Lines lines) throws Exception {
        return Optional.of(lines.last().dueMs()).filter(dueMs -> dueMs != 0);
    }

    private void expire(Lines lines, long nowMs) throws Exception {
        Line last = lines.last();
        check(last.dueMs() != 0 && last.dueMs() <= nowMs, "the handler of deadlines ran early after " + last);
        Line line = lineAfter(last, Line.DEADLINE, 0);
        lines.add(line, 0);
        if (random.happens(30)) {
            evidence.failed(line);
            hang(Goal.DEADLINE_ABANDONED, /* mustEnd= */ true);
        }
        if (random.happens(100)) {
            evidence.reached.add(Goal.DEADLINE_FAILED);
            fail(line);
        }
    }

    private void fail(Line line) throws Exception {
        evidence.failed(line);
        switch (random.nextInt(3)) {
            case 0 -> throw new IllegalStateException("A deliberate failure.");
            case 1 -> throw new IOException("A deliberate failure.");
            default -> throw new StackOverflowError("A deliberate failure.");
        }
    }

    /** Half of the runs ignore the interrupt at their timeout. */
    private void delay(Line line, long nanos) {
        long timeoutAtNanos = machine.clockNanos() + TIMEOUT_NANOS;
        BooleanSupplier hasTimedOut = () -> machine.clockNanos() > timeoutAtNanos;
        evidence.blockedRuns.put(line, hasTimedOut);
        block(nanos, random.nextBoolean() ? hasTimedOut : () -> false);
        evidence.blockedRuns.remove(line);
        if (hasTimedOut.getAsBoolean()) {
            evidence.reached.add(Goal.HANDLER_TIMED_OUT);
            evidence.failed(line);
        }
    }

    /** Clears each interrupt at once, because all simulated members share the thread. */
    private void block(long nanos, BooleanSupplier obeysInterrupt) {
        world.block(nanos, () -> {
            boolean wasInterrupted = Thread.interrupted();
            return hasCrashed() || (wasInterrupted && obeysInterrupt.getAsBoolean());
        });
        evidence.reachedIf(hasCrashed(), Goal.CRASH_DURING_HANDLER);
    }

    private boolean hasCrashed() {
        return !machine.isUp() || machine.processes() != process;
    }

    /** Does not throw, because that would only fail the call. */
    private void check(boolean holds, String problem) {
        if (!holds) {
            onViolation.accept(new Violation("HandlerContext", "on " + machine + ", " + problem));
        }
    }
}
